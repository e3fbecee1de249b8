package synod.paxos.proposer;

import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.NavigableMap;
import java.util.Set;
import java.util.TreeMap;
import java.util.TreeSet;
import synod.paxos.Ballot;
import synod.paxos.Effect;
import synod.paxos.Entry;
import synod.paxos.Invariant;
import synod.paxos.Message;
import synod.paxos.Quorums;
import synod.paxos.Role;
import synod.paxos.ValueInspector;

/**
 * Collects the promises for one ballot ("Paxos Made Simple" §2.2, phase 1), for all slots from the
 * first unchosen slot on (§3).
 *
 * <p>A promise covers all slots at once, but the accepted entries that it reports may form a long
 * log. They are therefore reported, and proposed again, piece by piece. Only one part of each
 * acceptor's promise is in memory at a time, and a value that several acceptors report is stored
 * once. Only promises for this ballot count, and only one per acceptor and piece.
 */
final class Phase1 {
  private final Ballot ballot;
  private final Quorums quorums;
  private final ValueInspector values;

  /**
   * The first slot of the log piece being collected. Invariant: never decreases. Nothing has been
   * proposed at this ballot for this slot or later ones, so all reported entries have lower
   * ballots.
   */
  private long first;

  /**
   * The first slot that acceptors are asked to report. This slot is above {@code first} only while
   * the current piece of the log is being extended to determine whether the epoch ends in that
   * piece.
   */
  private long from;

  /**
   * For each acceptor that has promised this ballot, the exclusive end of the slot range that it
   * has reported. The range starts at {@code from}. The value is {@link Long#MAX_VALUE} if the
   * acceptor has no more entries.
   */
  private final Map<String, Long> reported = new TreeMap<>();

  /** The senders of the promises in {@code reported}. */
  private final Tally promises = new Tally();

  /**
   * The highest trim point in the promises. Every lower slot is chosen, and may be missing from the
   * promises.
   */
  private long trimmedBelow;

  /** See {@link Proposer#guard}. */
  private long guardedUpTo;

  /** For each slot, the reported entry with the highest ballot (§2.2, P2c). */
  private TreeMap<Long, Entry> highest = new TreeMap<>();

  /**
   * A phase-1 quorum's report on consecutive slots.
   *
   * @param from the first slot; every slot between the previous piece and this one is chosen
   * @param upTo the last slot; below {@code from} if the piece is empty
   * @param entries the values that must be re-proposed, by slot; slots missing here get no-ops
   * @param isLast whether no later slot can have been chosen
   */
  record Piece(long from, long upTo, NavigableMap<Long, Entry> entries, boolean isLast) {}

  Phase1(Ballot ballot, long from, Quorums quorums, ValueInspector values) {
    this.ballot = ballot;
    this.first = from;
    this.from = from;
    this.quorums = quorums;
    this.values = values;
  }

  Ballot ballot() {
    return ballot;
  }

  /** Sets the slot up to which no piece may have a gap. */
  void guard(long upTo) {
    guardedUpTo = upTo;
  }

  /** Whether a phase-1 quorum has reported the current piece of the log. */
  boolean isComplete() {
    return reportedByAQuorum() > 0;
  }

  /** The acceptors that have reported the current piece of the log. */
  Set<String> promisedBy() {
    return Set.copyOf(reported.keySet());
  }

  /**
   * Returns prepare messages for the acceptors that have not reported the current piece of the log,
   * or have done so only provisionally.
   */
  List<Effect.Send> prepares() {
    List<Effect.Send> prepares = new ArrayList<>();
    for (String acceptor : quorums.acceptors()) {
      if (!promises.isFinal(acceptor)) {
        prepares.add(new Effect.Send(acceptor, Role.ACCEPTOR, new Message.Prepare(ballot, from)));
      }
    }
    return prepares;
  }

  /**
   * Records one part of an acceptor's promise.
   *
   * @return whether the current piece was extended, in which case new {@link #prepares} must be
   *     sent
   */
  boolean promise(Voter voter, Message.Promise promise) {
    String acceptor = voter.name();
    if (!quorums.acceptors().contains(acceptor)
        || promises.isFinal(acceptor)
        || !promise.ballot().equals(ballot)
        || promise.from() != from) {
      return false;
    }
    promises.add(voter);
    reported.put(acceptor, promise.next() == 0 ? Long.MAX_VALUE : promise.next());
    trimmedBelow = Math.max(trimmedBelow, promise.trimmedBelow());
    for (Entry entry : promise.entries()) {
      Invariant.check(entry.ballot().isBelow(ballot), "a promise for %s reports %s", ballot, entry);
      highest.merge(
          entry.slot(), entry, (old, now) -> now.ballot().isAbove(old.ballot()) ? now : old);
    }
    return isComplete() && growIfInDoubt();
  }

  /**
   * Extends the current piece of the log if it contains an epoch-ending value, because the later
   * entries determine whether that value takes effect. The extension is small. If the value takes
   * effect, it is followed only by slots that earlier leaders left in flight. Otherwise, a later
   * leader continued past the value, and its entries begin no further away than those in-flight
   * slots could reach.
   */
  private boolean growIfInDoubt() {
    long end = reportedByAQuorum();
    if (end == Long.MAX_VALUE || endOfEpoch(reportedBelow(end)) == 0) {
      return false;
    }
    highest.tailMap(end, true).clear();
    reported.clear();
    promises.clear();
    from = end;
    return true;
  }

  /** The reported entries in the current piece of the log, excluding slots known to be chosen. */
  private NavigableMap<Long, Entry> reportedBelow(long end) {
    long start = Math.max(first, trimmedBelow);
    return new TreeMap<>(highest.subMap(start, Math.max(start, end)));
  }

  /**
   * Removes the entries that must not be proposed again, and returns the slot of the value that
   * ends the epoch, or 0 if there is none.
   *
   * <p>An epoch-ending value takes effect only if no later slot was reported with a higher ballot.
   * Such a report means that a later leader learned in phase 1 that the value was not chosen, and
   * continued past it. If the value takes effect, no later slot can be chosen in this epoch.
   */
  private long endOfEpoch(NavigableMap<Long, Entry> entries) {
    long last = 0;
    Ballot highestAfter = Ballot.NONE;
    for (Entry entry : List.copyOf(entries.descendingMap().values())) {
      if (!values.endsEpoch(entry.value(), ballot.epoch())) {
        highestAfter = highestAfter.isBelow(entry.ballot()) ? entry.ballot() : highestAfter;
      } else if (entry.ballot().isBelow(highestAfter)) {
        entries.remove(entry.slot());
      } else {
        highestAfter = entry.ballot();
        last = entry.slot();
        entries.tailMap(last, false).clear();
      }
    }
    return last;
  }

  /**
   * Returns the current piece of the log, which must be complete, and advances to the next piece.
   */
  Piece take() {
    long end = reportedByAQuorum();
    Invariant.check(end > 0, "no quorum has reported slot %d", from);
    boolean isLast = end == Long.MAX_VALUE;
    long start = Math.max(first, trimmedBelow);
    NavigableMap<Long, Entry> entries = reportedBelow(end);
    long reportedUpTo = entries.isEmpty() ? start - 1 : entries.lastKey();
    long lastOfEpoch = endOfEpoch(entries);
    Invariant.check(isLast || lastOfEpoch == 0, "slot %d may end the epoch", lastOfEpoch);
    long upTo = !isLast ? end - 1 : lastOfEpoch > 0 ? lastOfEpoch : reportedUpTo;
    first = Math.max(start, upTo + 1);
    from = first;
    reported.clear();
    promises.clear();
    highest = new TreeMap<>();
    return new Piece(start, Math.max(start - 1, upTo), entries, isLast);
  }

  /**
   * Returns the exclusive end of the slots that a phase-1 quorum has reported for the current
   * piece, or 0 if there is no such quorum yet.
   */
  private long reportedByAQuorum() {
    for (long end : new TreeSet<>(reported.values()).descendingSet()) {
      Set<String> reachingEnd =
          promises.counted(
              voter ->
                  reported.getOrDefault(voter.name(), 0L) >= end
                      && !lacksVotes(Math.max(voter.chosenElsewhere(), guardedUpTo), end));
      if (quorums.isPhase1(reachingEnd)) {
        return end;
      }
    }
    return 0;
  }

  /**
   * Whether the reports below {@code end} have no value for a slot of this epoch that is known to
   * be chosen. An acceptor must then have lost its vote, or a higher ballot has chosen the slot.
   */
  private boolean lacksVotes(long chosenUpTo, long end) {
    long start = Math.max(first, trimmedBelow);
    long last = Math.min(chosenUpTo, end - 1);
    if (last < start) {
      return false;
    }
    NavigableMap<Long, Entry> entries = reportedBelow(end);
    long lastOfEpoch = endOfEpoch(entries);
    if (lastOfEpoch > 0) {
      last = Math.min(last, lastOfEpoch);
    }
    return entries.headMap(last, true).size() <= last - start;
  }
}
