package synod.model.request;

import java.util.List;
import synod.model.Reason;
import synod.model.internal.Query;
import synod.model.internal.ReadPart;
import synod.model.internal.Result;

/** The outcome of a request. */
public sealed interface Outcome {
  /**
   * The command was chosen and applied.
   *
   * @param slot the log slot of the attempt that produced this reply
   * @param reads the data that a transaction's steps read; empty for other commands
   */
  record Written(Result result, long slot, List<ReadPart> reads) implements Outcome {
    public Written {
      reads = List.copyOf(reads);
    }

    public Written(Result result, long slot) {
      this(result, slot, List.of());
    }

    /** Returns a copy of this outcome with different reads. */
    public Written with(List<ReadPart> parts) {
      return new Written(result, slot, parts);
    }
  }

  /**
   * A transaction was applied, and further replies to the same request follow. The client adds
   * these parts to the final {@link Written} outcome, so an application never receives this type.
   */
  record Partial(List<ReadPart> reads) implements Outcome {
    public Partial {
      reads = List.copyOf(reads);
    }
  }

  /**
   * The query was answered.
   *
   * @param appliedSlot the last slot applied in the state that was read
   */
  record Answered(Query.Answer answer, long appliedSlot) implements Outcome {}

  /** The request was not applied and never will be. */
  record Refused(Reason reason, String detail) implements Outcome {}

  /** The write may have been applied, or may still be applied later. */
  record Unknown(String detail) implements Outcome {
    /** Another node may have the previous value, but no retry returns it after a compaction. */
    public static final Unknown PREVIOUS_LOST =
        new Unknown("the write was applied, but this node could not read its previous value");
  }
}
