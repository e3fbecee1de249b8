package synod.storage.log;

import java.util.ArrayList;
import java.util.List;
import synod.paxos.Ballot;
import synod.paxos.DurableRecord;
import synod.paxos.Entry;
import synod.paxos.Invariant;
import synod.paxos.learner.ChosenRange;

/**
 * The state that results from a log's records, excluding the values.
 *
 * @param lastSlot the highest slot ever accepted, 0 if there is none
 * @param lastLearned the highest slot with a learned value, 0 if there is none
 * @param chosen the slots that the learner can read
 */
record WalMetadata(
    Ballot promised,
    long round,
    long lastSlot,
    long lastLearned,
    long trimmedBelow,
    ChosenRange chosen) {

  /** The state of an empty log. */
  static final WalMetadata NONE = new WalMetadata(Ballot.NONE, 0, 0, 0, 1, ChosenRange.NONE);

  /**
   * Returns the state after these records, which are written atomically.
   *
   * @throws synod.paxos.InvariantViolation if the promise, round or trim point would decrease, or
   *     if an entry is accepted at a ballot other than the promise or below the trim point
   */
  WalMetadata after(List<DurableRecord> records) {
    Ballot nextPromised = promised;
    long nextRound = round;
    long nextLast = lastSlot;
    long nextLearned = lastLearned;
    long nextTrimmed = trimmedBelow;

    Ballot highestAccepted = Ballot.NONE;
    ChosenRange nextChosen = chosen;
    for (DurableRecord record : records) {
      nextChosen = nextChosen.after(record);
      switch (record) {
        case DurableRecord.Promised promise -> {
          requireNotBelow(promise.ballot(), nextPromised, "promised");
          nextPromised = promise.ballot();
        }
        case DurableRecord.Accepted accepted -> {
          Entry entry = accepted.entry();
          requireNotBelow(entry.ballot(), nextPromised, "accepted");
          highestAccepted =
              entry.ballot().isAbove(highestAccepted) ? entry.ballot() : highestAccepted;
          nextLast = Math.max(nextLast, entry.slot());
          Invariant.check(
              entry.slot() >= nextTrimmed,
              "slot %d accepted, below the trim point %d",
              entry.slot(),
              nextTrimmed);
        }
        case DurableRecord.Learned learned -> nextLearned = Math.max(nextLearned, learned.slot());
        case DurableRecord.Trimmed trim -> {
          Invariant.check(
              trim.below() >= nextTrimmed, "trimmed at %d after %d", trim.below(), nextTrimmed);
          nextTrimmed = trim.below();
        }
        case DurableRecord.Round used -> {
          Invariant.check(
              used.round() >= nextRound, "round %d written after %d", used.round(), nextRound);
          nextRound = used.round();
        }
        case DurableRecord.Chosen _, DurableRecord.ChosenTrimmed _ -> {}
      }
    }
    Invariant.check(
        !highestAccepted.isAbove(nextPromised),
        "accepted at %s, above the promise of %s",
        highestAccepted,
        nextPromised);
    return new WalMetadata(nextPromised, nextRound, nextLast, nextLearned, nextTrimmed, nextChosen);
  }

  long learnedUpTo() {
    return chosen.learnedUpTo(lastLearned);
  }

  private static void requireNotBelow(Ballot ballot, Ballot promised, String what) {
    Invariant.check(
        !ballot.isBelow(promised), "%s %s, below the promise of %s", what, ballot, promised);
  }

  /**
   * Returns records that recreate this state from {@link #NONE}, except for the last slots. A file
   * is deleted only if its values lie before {@link #chosen}, so {@link #learnedUpTo} survives.
   */
  List<DurableRecord> records() {
    List<DurableRecord> records = new ArrayList<>();
    records.add(new DurableRecord.Promised(promised));
    records.add(new DurableRecord.Round(round));
    records.add(new DurableRecord.Trimmed(trimmedBelow));
    if (!chosen.equals(ChosenRange.NONE)) {
      records.add(new DurableRecord.ChosenTrimmed(chosen.from(), false));
      records.add(new DurableRecord.Chosen(chosen.from(), chosen.upTo()));
    }
    return records;
  }
}
