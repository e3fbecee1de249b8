package synod.simulation.mutant;

import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.function.BiConsumer;
import synod.paxos.Message;
import synod.paxos.Quorums;
import synod.paxos.Role;
import synod.simulation.node.Mutant;
import synod.simulation.node.SimNode;
import synod.store.backend.MemoryStore;
import synod.store.backend.OrderedStore.Change;
import synod.store.backend.StoreKeys;
import synod.store.backend.StoreReader.Cursor;

/** Classic bugs in snapshots and log trimming, one class each. */
final class SnapshotMutants {
  private SnapshotMutants() {}

  /** A proposer ignores the trim points in promises, so trimmed slots look unused. */
  static final class FillsWhatWasTrimmed implements Mutant {
    @Override
    public void deliver(
        SimNode node, Role role, String from, Message message, BiConsumer<String, Message> core) {
      if (message instanceof Message.Promise promise) {
        core.accept(
            from,
            new Message.Promise(
                promise.ballot(), promise.from(), promise.entries(), promise.next(), 1));
      } else {
        core.accept(from, message);
      }
    }
  }

  /** A failed snapshot is not taken again until further entries make one due. */
  static final class ForgetsAFailedSnapshot implements Mutant {
    @Override
    public boolean hidesFailedSnapshots() {
      return true;
    }
  }

  /** Snapshots omit the sessions. */
  static final class LeavesSessionsOut implements Mutant {
    @Override
    public MemoryStore snapshotTaken(MemoryStore state) {
      List<Change> deletions = new ArrayList<>();
      try (Cursor sessions =
          state.scan(StoreKeys.start(StoreKeys.SESSIONS), StoreKeys.end(StoreKeys.SESSIONS))) {
        while (sessions.next()) {
          deletions.add(new Change(sessions.key(), null));
        }
      }
      state.commit(deletions);
      return state;
    }
  }

  /** Acceptors trim one slot too many: the first slot after the snapshot. */
  static final class TrimsOneTooMany implements Mutant {
    @Override
    public void deliver(
        SimNode node, Role role, String from, Message message, BiConsumer<String, Message> core) {
      if (message instanceof Message.Durable durable) {
        core.accept(from, new Message.Durable(durable.slot() + 1, durable.epoch()));
      } else {
        core.accept(from, message);
      }
    }
  }

  /** Acceptors trim slots as soon as a single learner has stored them. */
  static final class TrimsWhatOneHolds implements Mutant {
    @Override
    public Quorums quorums(SimNode node, Quorums configured) {
      return new Quorums(configured.acceptors(), configured.phase1(), configured.phase2()) {
        @Override
        public long reachedByBlocking(Map<String, Long> values) {
          return values.values().stream().mapToLong(Long::longValue).max().orElse(0);
        }
      };
    }
  }

  /** Learners on nodes without an acceptor are counted when deciding how far to trim the log. */
  static final class CountsLearnersAlone implements Mutant {
    @Override
    public boolean sendsAnyway(Message message) {
      return message instanceof Message.Durable;
    }

    @Override
    public void deliver(
        SimNode node, Role role, String from, Message message, BiConsumer<String, Message> core) {
      List<String> acceptors = node.sim().swarm().acceptors();
      boolean counts = message instanceof Message.Durable && !acceptors.contains(from);
      core.accept(counts ? acceptors.get(acceptors.size() - 1) : from, message);
    }
  }

  /** A snapshot is installed without updating the applied slot. */
  static final class InstallsWithoutTheSlot implements Mutant {
    private static final byte[] STATE = {'m', 's', 't', 'a', 't', 'e'};

    @Override
    public void installing(MemoryStore present, MemoryStore state) {
      state.commit(List.of(new Change(STATE, present.get(STATE))));
    }
  }
}
