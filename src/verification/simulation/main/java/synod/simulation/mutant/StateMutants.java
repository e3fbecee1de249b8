package synod.simulation.mutant;

import java.util.ArrayList;
import java.util.List;
import java.util.function.Function;
import synod.model.internal.Command;
import synod.model.internal.KvLimits;
import synod.model.internal.Result;
import synod.model.internal.SessionId;
import synod.simulation.node.Mutant;
import synod.simulation.node.SimNode;
import synod.store.backend.OrderedStore;
import synod.store.log.BatchCodec;
import synod.store.log.EntryCodec;
import synod.store.log.LogClock;
import synod.store.log.SessionCommand;
import synod.testsupport.ForwardingStore;

/** Classic bugs in applying the log to a state machine with client sessions, one class each. */
final class StateMutants {
  private StateMutants() {}

  /** Every retry of a command is applied as a new command. */
  static final class AppliesRetries implements Mutant {
    @Override
    public byte[] toApply(SimNode node, long slot, byte[] value) {
      if (EntryCodec.isNoOp(value)) {
        return value;
      }
      EntryCodec.Contents contents = EntryCodec.decode(value);
      List<byte[]> batches = new ArrayList<>();
      long sequence = slot * 10_000;
      for (BatchCodec.Batch batch : contents.batches()) {
        List<SessionCommand> renumbered = new ArrayList<>();
        for (SessionCommand sent : batch.commands()) {
          sequence++;
          renumbered.add(
              sent.command() instanceof Command.OpenSession
                  ? sent
                  : new SessionCommand(
                      sent.tag(), sent.session(), sequence, sequence - 1, sent.command()));
        }
        batches.add(BatchCodec.encode(batch.incarnation(), batch.gateway(), renumbered));
      }
      return EntryCodec.encode(
          contents.timestampMillis(), contents.author(), contents.position(), batches);
    }
  }

  /** The retry of a command whose session has expired is applied as a new command. */
  static final class AppliesExpired implements Mutant {

    @Override
    public byte[] toApply(SimNode node, long slot, byte[] value) {
      if (EntryCodec.isNoOp(value)) {
        return value;
      }
      EntryCodec.Contents contents = EntryCodec.decode(value);
      List<byte[]> batches = new ArrayList<>();
      int commands = 0;
      for (BatchCodec.Batch batch : contents.batches()) {
        List<SessionCommand> changed = new ArrayList<>();
        for (SessionCommand sent : batch.commands()) {
          if (isExpired(node, sent)) {
            // A new session stands in for the expired one.
            Command open = new Command.OpenSession(KvLimits.MAX_TTL_MILLIS, ORIGIN);
            changed.add(new SessionCommand(0, null, 0, 0, open));
            changed.add(
                new SessionCommand(
                    sent.tag(), new SessionId(slot, commands++), 1, 0, sent.command()));
          } else {
            changed.add(sent);
          }
          commands++;
        }
        batches.add(BatchCodec.encode(batch.incarnation(), batch.gateway(), changed));
      }

      return EntryCodec.encode(
          contents.timestampMillis(), contents.author(), contents.position(), batches);
    }

    private static boolean isExpired(SimNode node, SessionCommand sent) {
      if (sent.session() == null) {
        return false;
      }
      // A learner that replays its log has not been published yet.
      return node.learner()
          .flatMap(learner -> learner.machine().lookup(sent.session(), sent.sequence()))
          .filter(Result.SessionExpired.class::isInstance)
          .isPresent();
    }
  }

  /**
   * The number of the last applied slot is written after the state changes, instead of atomically
   * with them.
   */
  static final class CommitsAppliedSlotSeparately implements Mutant {
    @Override
    public OrderedStore store(SimNode node, OrderedStore store) {
      return new ForwardingStore(store) {
        @Override
        public void commit(List<Change> changes) {
          store.commit(changes.stream().filter(change -> !isState(change)).toList());
          store.commit(changes.stream().filter(CommitsAppliedSlotSeparately::isState).toList());
        }
      };
    }

    /**
     * Whether the change affects the record that stores the applied slot. No other key has that
     * record's prefix.
     */
    private static boolean isState(OrderedStore.Change change) {
      return change.key()[0] == 'm';
    }
  }

  /**
   * Each step of a log entry is committed separately, so a crash can leave the entry partly
   * applied.
   */
  static final class CommitsEachStep implements Mutant {
    @Override
    public OrderedStore store(SimNode node, OrderedStore store) {
      return new ForwardingStore(store) {
        @Override
        public void stage(List<Change> changes) {
          store.commit(changes);
        }
      };
    }
  }

  /**
   * Views read the live store instead of a snapshot, so a compaction can delete data that they
   * still need.
   */
  static final class ViewsWithoutSnapshots implements Mutant {
    @Override
    public OrderedStore store(SimNode node, OrderedStore store) {
      return new ForwardingStore(store) {
        @Override
        public Snapshot snapshot() {
          return new Snapshot() {
            @Override
            public byte[] get(byte[] key) {
              return store.get(key);
            }

            @Override
            public Cursor scan(byte[] from, byte[] to) {
              return store.scan(from, to);
            }

            @Override
            public void close() {}
          };
        }
      };
    }
  }

  /**
   * One node has a lower transaction size limit than the other nodes, and enforces the limit when
   * it applies the log.
   */
  static final class AppliesItsOwnLimit implements Mutant {
    private static final int MAX_STEPS = 3;

    @Override
    public byte[] toApply(SimNode node, long slot, byte[] value) {
      if (EntryCodec.isNoOp(value) || !node.name().equals(node.sim().swarm().acceptors().get(0))) {
        return value;
      }
      EntryCodec.Contents contents = EntryCodec.decode(value);
      List<byte[]> batches = new ArrayList<>();
      for (BatchCodec.Batch batch : contents.batches()) {
        List<SessionCommand> limited = batch.commands().stream().map(this::limited).toList();
        batches.add(BatchCodec.encode(batch.incarnation(), batch.gateway(), limited));
      }
      return EntryCodec.encode(
          contents.timestampMillis(), contents.author(), contents.position(), batches);
    }

    private SessionCommand limited(SessionCommand sent) {
      return sent.command() instanceof Command.Transact transact
              && transact.transaction().size() > MAX_STEPS
          ? new SessionCommand(
              sent.tag(),
              sent.session(),
              sent.sequence(),
              sent.acknowledged(),
              new Command.KeepAlive())
          : sent;
    }
  }

  /** The leader stamps entries with its wall-clock time. */
  static final class FollowsAWallClock implements Mutant {
    @Override
    public Function<List<byte[]>, byte[]> clock(
        SimNode node, Function<List<byte[]>, byte[]> measured) {
      return batches -> EntryCodec.encode(node.wallMillis(), batches);
    }
  }

  /** The leader's clock keeps advancing log time during stalls, when no entry can be chosen. */
  static final class CountsStalls implements Mutant {
    @Override
    public Function<List<byte[]>, byte[]> clock(
        SimNode node, Function<List<byte[]>, byte[]> measured) {
      return new LogClock(node::logTime, node::leases, () -> 0, node::now, 0)::entry;
    }
  }

  /** A new leader's log time runs at full speed, however many leases have to be renewed. */
  static final class StartsAtFullSpeed implements Mutant {
    @Override
    public int leases(SimNode node) {
      return 0;
    }
  }

  /** Each node expires sessions by its own clock instead of by log time. */
  static final class AppliesByItsOwnClock implements Mutant {
    @Override
    public byte[] toApply(SimNode node, long slot, byte[] value) {
      if (EntryCodec.isNoOp(value)) {
        return value;
      }
      List<byte[]> batches = new ArrayList<>();
      for (BatchCodec.Batch batch : EntryCodec.decode(value).batches()) {
        batches.add(BatchCodec.encode(batch.incarnation(), batch.gateway(), batch.commands()));
      }
      return EntryCodec.encode(node.wallMillis(), EntryCodec.decode(value).author(), 0, batches);
    }
  }
}
