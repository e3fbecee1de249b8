package synod.paxos.proposer;

import java.util.ArrayDeque;
import java.util.ArrayList;
import java.util.Deque;
import java.util.HashSet;
import java.util.List;
import java.util.NavigableMap;
import java.util.Set;
import java.util.TreeMap;
import java.util.TreeSet;
import java.util.function.Function;
import org.jspecify.annotations.Nullable;
import synod.paxos.Ballot;
import synod.paxos.Effect;
import synod.paxos.Entry;
import synod.paxos.Invariant;
import synod.paxos.Message;
import synod.paxos.PaxosSettings;
import synod.paxos.Quorums;
import synod.paxos.Role;
import synod.paxos.ValueInspector;

/**
 * Proposes a leader's values and counts the votes ("Paxos Made Simple" §2.2, phase 2, and §3). It
 * first proposes again the entries that the promises reported and fills gaps with no-ops, then
 * proposes batches of submissions. The number of slots in flight is bounded.
 *
 * <p>Invariant: at most one value is ever proposed for a slot at this ballot.
 */
final class Phase2 {
  /**
   * The size in bytes at which the submission queue is full. Further submissions are dropped, and
   * their gateways retry them. A queue that is not full accepts a submission of any size. Each
   * gateway limits its bytes in flight, which normally keeps the queue much shorter.
   */
  static final long MAX_QUEUED_BYTES = 16L << 20;

  /**
   * Maximum number of recovered slots that are re-proposed concurrently after an election; {@link
   * #RECOVERY_BYTES} also limits their total size. Recovered slots cannot be batched, and no client
   * is served until they are chosen.
   */
  static final int RECOVERY_WINDOW = PaxosSettings.CAUGHT_UP_SLOTS;

  static final long RECOVERY_BYTES = 1L << 20;

  private final Ballot ballot;
  private final long from;

  private final Quorums quorums;

  private final PaxosSettings settings;
  private final ProposerTimeouts timeouts;
  private final Function<List<byte[]>, byte[]> assemble;
  private final ValueInspector values;

  /**
   * Recovered entries that have not been re-proposed yet. Holds at most one {@link Phase1.Piece}.
   */
  private final NavigableMap<Long, Entry> recovered;

  /** The last slot that phase 1 has recovered so far. */
  private long recoverUpTo;

  /** Whether the promises contain no entries above {@code recoverUpTo}. */
  private boolean isAllReported;

  private final Deque<Submission> queue = new ArrayDeque<>();
  private long queuedBytes;

  /**
   * The submissions that are queued or in flight. They are tracked so that a retry is not proposed
   * in a second slot.
   */
  private final Set<Key> present = new HashSet<>();

  /** Invariant: every slot in [from, nextSlot) that is not in this map is chosen at this ballot. */
  private final TreeMap<Long, InFlight> inFlight = new TreeMap<>();

  /** The total size of the values in flight. */
  private long bytesInFlight;

  /**
   * The next slot to propose. Invariant: no value has been proposed at this ballot for this slot or
   * any later slot.
   */
  private long nextSlot;

  /**
   * The slot of the value that ends the epoch; 0 if none has been proposed. Invariant: nothing is
   * proposed after it, so only the next configuration decides the later slots.
   */
  private long lastOfEpoch;

  private record Key(String gateway, long incarnation, long id) {}

  private record Submission(Key key, byte[] commands) {}

  private static final class InFlight {
    private final byte[] value;
    private final List<Key> keys;

    /** Whether a promise reported the value. Otherwise no earlier ballot has chosen the slot. */
    private final boolean wasReported;

    private final long startedAt;
    private final Tally votes = new Tally();
    private long interval;
    private long repeatAt;

    InFlight(byte[] value, List<Key> keys, boolean wasReported, long now, long interval) {
      this.value = value;
      this.keys = keys;
      this.wasReported = wasReported;
      this.startedAt = now;
      this.interval = interval;
      this.repeatAt = now + interval;
    }
  }

  /**
   * A slot that became chosen with the latest vote.
   *
   * @param gateways the nodes whose gateways submitted its commands; none if it was recovered
   */
  record ChosenSlot(
      long slot, byte[] value, Set<String> votes, Set<String> gateways, long startedAt) {}

  /**
   * @param first the first piece of the log recovered by phase 1
   */
  Phase2(
      Ballot ballot,
      Phase1.Piece first,
      Quorums quorums,
      PaxosSettings settings,
      ProposerTimeouts timeouts,
      Function<List<byte[]>, byte[]> assemble,
      ValueInspector values) {
    this.ballot = ballot;
    this.from = first.from();
    this.quorums = quorums;
    this.settings = settings;
    this.timeouts = timeouts;
    this.assemble = assemble;
    this.values = values;
    this.recovered = first.entries();
    this.recoverUpTo = first.upTo();
    this.isAllReported = first.isLast();
    this.nextSlot = from;
  }

  /** Whether all entries recovered so far have been re-proposed and phase 1 has more to recover. */
  boolean wantsNextPiece() {
    return !isAllReported && nextSlot > recoverUpTo;
  }

  /** Adds the next piece of the recovered log, which must directly follow the current piece. */
  void recover(Phase1.Piece next) {
    Invariant.check(next.from() == recoverUpTo + 1, "slot %d after %d", next.from(), recoverUpTo);
    recovered.putAll(next.entries());
    recoverUpTo = next.upTo();
    isAllReported = next.isLast();
  }

  long from() {
    return from;
  }

  Quorums quorums() {
    return quorums;
  }

  long recoverUpTo() {
    return recoverUpTo;
  }

  boolean isInFlight(long slot) {
    return inFlight.containsKey(slot);
  }

  /** Returns the highest slot up to which all slots are chosen. */
  long chosenUpTo() {
    return (inFlight.isEmpty() ? nextSlot : inFlight.firstKey()) - 1;
  }

  /**
   * Whether every slot reported in the promises is chosen. Reads must not be served before recovery
   * is complete.
   */
  boolean isRecovered() {
    return isAllReported && chosenUpTo() >= recoverUpTo;
  }

  /**
   * Whether every slot of the epoch is chosen. The next configuration may then have a leader that
   * this epoch's acceptors do not know of, so this leader must not serve any more reads.
   */
  boolean isEpochOver() {
    return lastOfEpoch > 0 && chosenUpTo() == lastOfEpoch;
  }

  /**
   * Whether this leader regards a slot of its epoch as free although all slots up to the given one
   * are chosen. A higher ballot has then chosen the slot, or phase 1 relied on a lost vote.
   */
  boolean isUnawareOf(long chosenElsewhere) {
    long lastToRecover = Math.min(chosenElsewhere, recoverUpTo);
    return (isAllReported && Math.max(nextSlot, recoverUpTo + 1) <= chosenElsewhere && !endsEpoch())
        || recovered.headMap(lastToRecover, true).size() <= lastToRecover - nextSlot
        || inFlight.headMap(chosenElsewhere, true).values().stream()
            .anyMatch(proposal -> !proposal.wasReported);
  }

  /** Whether this leader has proposed the value that ends the epoch, or is about to recover it. */
  private boolean endsEpoch() {
    return lastOfEpoch > 0
        || (!recovered.isEmpty()
            && values.endsEpoch(recovered.lastEntry().getValue().value(), ballot.epoch()));
  }

  void submit(String gateway, Message.Submit submit) {
    Key key = new Key(gateway, submit.incarnation(), submit.id());
    if (queuedBytes < MAX_QUEUED_BYTES && present.add(key)) {
      queue.add(new Submission(key, submit.commands()));
      queuedBytes += submit.commands().length;
    }
  }

  int submissionsQueued() {
    return queue.size();
  }

  int slotsInFlight() {
    return inFlight.size();
  }

  boolean canPropose() {
    return hasRoom() && (nextSlot <= recoverUpTo || (isAllReported && !queue.isEmpty()));
  }

  private boolean hasRoom() {
    if (lastOfEpoch > 0) {
      return false;
    }
    boolean recovers =
        nextSlot <= recoverUpTo
            && inFlight.size() < RECOVERY_WINDOW
            && bytesInFlight < RECOVERY_BYTES;
    return recovers || inFlight.size() < settings.pipelineDepth();
  }

  /**
   * Fills the pipeline, first with recovered entries and then with queued submissions, one batch
   * per slot.
   */
  List<Effect.Send> propose(long now) {
    List<Effect.Send> effects = new ArrayList<>();
    while (hasRoom()) {
      if (nextSlot <= recoverUpTo) {
        Entry entry = recovered.remove(nextSlot);
        byte[] value = entry == null ? Entry.NO_OP : entry.value();
        propose(value, List.of(), entry != null, now, effects);
      } else if (!isAllReported || queue.isEmpty()) {
        break;
      } else if (values.needPrimaryOrder() && mayHaveEarlierValueAfter(nextSlot)) {
        propose(Entry.NO_OP, List.of(), false, now, effects);
      } else {
        proposeBatch(now, effects);
      }
    }
    return effects;
  }

  /**
   * Whether an earlier leader's value could still be chosen after the given slot. A leader proposes
   * new values at most one pipeline depth beyond a chosen slot, and the promises report every slot
   * in which an earlier leader's value can still be chosen. This check assumes that no earlier
   * leader used a greater pipeline depth than this leader.
   */
  private boolean mayHaveEarlierValueAfter(long slot) {
    return slot < recoverUpTo + settings.pipelineDepth();
  }

  private void proposeBatch(long now, List<Effect.Send> effects) {
    List<byte[]> batch = new ArrayList<>();
    List<Key> keys = new ArrayList<>();
    long bytes = 0;
    while (!queue.isEmpty()
        && (batch.isEmpty()
            || bytes + queue.peek().commands().length <= settings.maxBatchBytes())) {
      Submission submission = queue.remove();
      bytes += submission.commands().length;
      batch.add(submission.commands());
      keys.add(submission.key());
    }
    queuedBytes -= bytes;
    propose(assemble.apply(batch), keys, false, now, effects);
  }

  private void propose(
      byte[] value, List<Key> keys, boolean wasReported, long now, List<Effect.Send> effects) {
    Invariant.check(
        lastOfEpoch == 0, "slot %d is after slot %d, which ends the epoch", nextSlot, lastOfEpoch);
    long slot = nextSlot++;
    if (values.endsEpoch(value, ballot.epoch())) {
      lastOfEpoch = slot;
    }
    bytesInFlight += value.length;
    long interval = timeouts.retransmitInterval() * TimeoutBackoff.factor(value);
    inFlight.put(slot, new InFlight(value, keys, wasReported, now, interval));
    for (String acceptor : quorums.acceptors()) {
      effects.add(accept(acceptor, slot, value));
    }
  }

  /**
   * Counts a vote, and returns the slot if the vote completed its quorum; otherwise returns null.
   */
  @Nullable ChosenSlot vote(Voter acceptor, long slot) {
    InFlight proposal = inFlight.get(slot);
    if (proposal == null) {
      return null;
    }
    proposal.votes.add(acceptor);
    Set<String> votes = proposal.votes.counted();
    if (!quorums.isPhase2(votes)) {
      return null;
    }
    inFlight.remove(slot);
    bytesInFlight -= proposal.value.length;
    proposal.keys.forEach(present::remove);
    Set<String> gateways = new TreeSet<>();
    proposal.keys.forEach(key -> gateways.add(key.gateway()));
    return new ChosenSlot(slot, proposal.value, Set.copyOf(votes), gateways, proposal.startedAt);
  }

  /**
   * Resends timed-out accept requests to the acceptors that have not voted, or have voted only
   * provisionally.
   */
  List<Effect> repeat(long now) {
    List<Effect> effects = new ArrayList<>();
    long longest = settings.retransmitInterval().toNanos() * PaxosSettings.MAX_BACKOFF;
    inFlight.forEach(
        (slot, proposal) -> {
          if (now >= proposal.repeatAt) {
            proposal.interval =
                Math.min(2 * proposal.interval, longest * TimeoutBackoff.factor(proposal.value));
            proposal.repeatAt = now + proposal.interval;
            for (String acceptor : quorums.acceptors()) {
              if (!proposal.votes.isFinal(acceptor)) {
                effects.add(accept(acceptor, slot, proposal.value));
              }
            }
          }
        });
    return effects;
  }

  /** When {@link #repeat} is due; {@link Long#MAX_VALUE} if nothing is in flight. */
  long repeatAt() {
    return inFlight.values().stream()
        .mapToLong(proposal -> proposal.repeatAt)
        .min()
        .orElse(Long.MAX_VALUE);
  }

  private Effect.Send accept(String acceptor, long slot, byte[] value) {
    return new Effect.Send(acceptor, Role.ACCEPTOR, new Message.Accept(ballot, slot, value));
  }
}
