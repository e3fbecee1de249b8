package synod.paxos.learner;

import synod.paxos.DurableRecord;

/**
 * The range of consecutive slots for which a log contains chosen values. Neither bound ever
 * decreases.
 *
 * @param upTo the last slot; {@code from - 1} if the range is empty
 */
public record ChosenRange(long from, long upTo) {
  /** The range of an empty log. */
  public static final ChosenRange NONE = new ChosenRange(1, 0);

  public boolean isEmpty() {
    return upTo < from;
  }

  /** Whether the log holds all slots from {@code first} to {@code last}. */
  public boolean covers(long first, long last) {
    return from <= first && last <= upTo;
  }

  /** Returns the range that results from writing the given record to the log. */
  public ChosenRange after(DurableRecord record) {
    return switch (record) {
      case DurableRecord.Chosen chosen -> with(chosen.from(), chosen.upTo());
      case DurableRecord.Learned learned -> with(learned.slot(), learned.slot());
      case DurableRecord.ChosenTrimmed trimmed ->
          new ChosenRange(Math.max(from, trimmed.below()), Math.max(upTo, trimmed.below() - 1));
      case DurableRecord.Promised _,
          DurableRecord.Accepted _,
          DurableRecord.Trimmed _,
          DurableRecord.Round _ ->
          this;
    };
  }

  /**
   * Returns the highest chosen slot whose value may be missing from the acceptor's votes. Nothing
   * is known about the slots before this range, which a snapshot may have replaced.
   *
   * @param lastLearned the slot of the last {@link DurableRecord.Learned} record in the log
   */
  public long learnedUpTo(long lastLearned) {
    return Math.max(lastLearned, from - 1);
  }

  /**
   * Returns this range extended by the given slots, or a new range if there is a gap before them. A
   * learner skips slots only if its durable state already includes them, either because it
   * installed a snapshot or because a crash truncated the log.
   */
  public ChosenRange with(long first, long last) {
    return new ChosenRange(first > upTo + 1 ? first : from, Math.max(upTo, last));
  }
}
