package synod.checker.history;

import java.util.Objects;
import org.jspecify.annotations.Nullable;

/**
 * The response that a client received for an operation. Revisions are store revisions and start at
 * 1.
 */
public sealed interface Response {
  /** Marks a revision that the response didn't include. */
  long UNREPORTED = -1;

  /** Returns whether this response is a valid outcome for the given operation's type. */
  default boolean fits(Invocation operation) {
    return true;
  }

  /**
   * The write was applied.
   *
   * @param revision the revision that it created
   * @param previous the key's previous state; null if not requested
   */
  record Applied(long revision, @Nullable ObservedKey previous) implements Response {
    public Applied {
      if (revision < 1) {
        throw new IllegalArgumentException("not a revision: " + revision);
      }
    }

    public Applied(long revision) {
      this(revision, null);
    }

    @Override
    public boolean fits(Invocation operation) {
      return operation instanceof Invocation.Put || operation instanceof Invocation.Delete;
    }

    @Override
    public String toString() {
      return "applied at revision " + revision + (previous == null ? "" : ", before: " + previous);
    }
  }

  /** The key to delete didn't exist. */
  record NotFound() implements Response {
    @Override
    public boolean fits(Invocation operation) {
      return operation instanceof Invocation.Delete;
    }

    @Override
    public String toString() {
      return "nothing to delete";
    }
  }

  /**
   * The write's condition did not hold, so the write changed nothing.
   *
   * @param modRevision the key's mod revision, 0 if the key was absent, or {@link #UNREPORTED}
   */
  record ConditionFailed(long modRevision) implements Response {
    public ConditionFailed {
      if (modRevision < UNREPORTED) {
        throw new IllegalArgumentException("not a revision: " + modRevision);
      }
    }

    @Override
    public boolean fits(Invocation operation) {
      return !operation.condition().equals(Invocation.Condition.NONE);
    }

    @Override
    public String toString() {
      if (modRevision == UNREPORTED) {
        return "condition failed";
      }
      return "condition failed: "
          + (modRevision == 0 ? "absent" : "it is at revision " + modRevision);
    }
  }

  /**
   * The response to a read.
   *
   * @param storeRevision the store revision at which the read was served, or {@link #UNREPORTED}
   */
  record Read(ObservedKey seen, long storeRevision) implements Response {
    public Read {
      Objects.requireNonNull(seen, "seen");
      if (storeRevision < UNREPORTED) {
        throw new IllegalArgumentException("not a revision: " + storeRevision);
      }
    }

    public Read(ObservedKey seen) {
      this(seen, UNREPORTED);
    }

    @Override
    public boolean fits(Invocation operation) {
      return operation instanceof Invocation.Get || operation instanceof Invocation.StaleGet;
    }

    @Override
    public String toString() {
      return seen + (storeRevision == UNREPORTED ? "" : " (store at " + storeRevision + ")");
    }
  }

  /** The operation had no effect and never will. */
  record Refused(String reason) implements Response {
    public Refused {
      Objects.requireNonNull(reason, "reason");
    }

    @Override
    public String toString() {
      return "refused: " + reason;
    }
  }

  /**
   * The outcome is unknown: a write may take effect at any later time or never, and a read's result
   * is lost.
   */
  record Unknown(String reason) implements Response {
    public Unknown {
      Objects.requireNonNull(reason, "reason");
    }

    @Override
    public String toString() {
      return "unknown: " + reason;
    }
  }
}
