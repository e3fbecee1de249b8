package synod.simulation.explore.world;

import java.util.ArrayDeque;
import java.util.ArrayList;
import java.util.Deque;
import java.util.List;
import synod.paxos.Ballot;
import synod.paxos.DurableRecord;
import synod.paxos.Effect;
import synod.paxos.Entry;
import synod.paxos.acceptor.MemoryAcceptorLog;

/**
 * A role in the model checker: a production protocol core with its disk and its writes in flight.
 * Each input is processed in one step. Every step checks two local invariants: the disk's state
 * never regresses, and no message is sent before the write that it depends on is durable.
 */
public abstract class LocalRole {
  private static final String NEVER_BACK = "the disk never goes back";

  final World world;
  final Mutant mutant;
  final Messages messages;
  MemoryAcceptorLog disk = new MemoryAcceptorLog();

  private final Deque<Effect.Persist> writing = new ArrayDeque<>();
  private Outcome outcome = new Outcome();

  /** The effects of a step that other roles can observe. */
  public static final class Outcome {
    /** The receiver of each message, as an index among the acceptors or proposers. */
    final List<Integer> receivers = new ArrayList<>();

    final List<Integer> sent = new ArrayList<>();

    /** The votes that became durable in this step. */
    final List<Integer> votes = new ArrayList<>();

    /** The values that a proposer reports as chosen; see {@link #claim}. */
    final List<Integer> claims = new ArrayList<>();

    /** Encodes a slot and the id of its value as a single integer. */
    static int claim(long slot, int value) {
      return value << 4 | (int) slot;
    }

    public static int slotOf(int claim) {
      return claim & 15;
    }

    public static int valueOf(int claim) {
      return claim >> 4;
    }
  }

  LocalRole(World world, Mutant mutant, Messages messages) {
    this.world = world;
    this.mutant = mutant;
    this.messages = messages;
  }

  /** Starts the role from the state on its disk. */
  abstract void begin();

  /** Delivers a message or starts a campaign. */
  abstract void act(int input);

  /**
   * Performs the follow-up work that, in production, the enclosing actor performs after each call
   * to the core.
   */
  void proceed() {}

  abstract void persisted(long id);

  abstract void release(Effect.Deferrable effect, Outcome to);

  abstract List<Object> state();

  /**
   * Returns the rank (position in ballot order) of a proposer's current ballot or of an acceptor's
   * durable promise, or -1 if there is no such ballot.
   */
  abstract int rank();

  abstract boolean isPreparing();

  final Outcome take(int input) {
    outcome = new Outcome();
    if (input == Input.COMPLETE) {
      complete();
    } else if (input == Input.CRASH) {
      restart();
    } else {
      act(input);
    }
    proceed();
    while (!world.has(World.Option.SLOW_WRITES) && isWriting()) {
      complete();
      proceed();
    }
    return outcome;
  }

  final void restart() {
    writing.clear();
    begin();
  }

  /** Encodes the state that determines all future behavior of the role. */
  final byte[] encoded() {
    long firstWrite = isWriting() ? writing.peek().id() : 0;
    return Encoder.encode(firstWrite, state(), disk, writing);
  }

  final boolean isWriting() {
    return !writing.isEmpty();
  }

  final void execute(List<Effect> decided) {
    for (Effect effect : mutant.effects(decided)) {
      if (effect instanceof Effect.Deferrable now) {
        release(now, outcome);
      } else if (effect instanceof Effect.Persist write && !isCopy(write)) {
        writing.add(write);
        finishEmptyWrites();
      }
    }
  }

  /**
   * Whether the given write would only resend the messages of a write in flight. Such writes are
   * dropped to keep the number of states finite.
   */
  private boolean isCopy(Effect.Persist write) {
    return write.records().isEmpty()
        && write.release().stream()
            .filter(Effect.Send.class::isInstance)
            .allMatch(send -> writing.stream().anyMatch(known -> known.release().contains(send)));
  }

  private void complete() {
    write(writing.peek().records());
    finish();
    finishEmptyWrites();
  }

  /** Completes the empty writes that were only waiting for earlier writes. */
  private void finishEmptyWrites() {
    while (isWriting() && writing.peek().records().isEmpty()) {
      finish();
    }
  }

  private void finish() {
    Effect.Persist done = writing.remove();
    persisted(done.id());
    done.release().forEach(effect -> release(effect, outcome));
  }

  private void write(List<DurableRecord> records) {
    for (DurableRecord record : records) {
      checkGoesUp(record, records);
    }
    disk.write(records);
    for (DurableRecord record : records) {
      if (record instanceof DurableRecord.Accepted accepted) {
        outcome.votes.add(messages.vote(accepted.entry()));
      }
    }
  }

  private void checkGoesUp(DurableRecord record, List<DurableRecord> together) {
    boolean up = true;
    if (record instanceof DurableRecord.Promised promised) {
      up = promised.ballot().isAbove(disk.promised());
    } else if (record instanceof DurableRecord.Round round) {
      up = round.round() > disk.round();
    } else if (record instanceof DurableRecord.Accepted accepted) {
      Entry entry = accepted.entry();
      require(
          !entry.ballot().isBelow(disk.promised()),
          "an acceptor never votes below its promise",
          "it has promised %s, and accepts %s in slot %d",
          disk.promised(),
          entry.ballot(),
          entry.slot());
      Ballot held = disk.entry(entry.slot()).map(Entry::ballot).orElse(Ballot.NONE);
      boolean promisedToo =
          disk.promised().equals(entry.ballot())
              || together.contains(new DurableRecord.Promised(entry.ballot()));
      up = held.isBelow(entry.ballot()) && promisedToo;
    }
    require(up, NEVER_BACK, "it holds promise %s and writes %s", disk.promised(), record);
  }

  final void require(boolean holds, String rule, String format, Object... arguments) {
    if (!holds && !world.has(World.Option.HARM_ONLY)) {
      throw new RuleBroken(rule, format, arguments);
    }
  }
}
