package synod.lab.history;

import java.util.Objects;

/** An operation on one key, as a client invoked it. */
public sealed interface Invocation {
  Bytes key();

  /** Returns the condition of a write. Reads have no condition. */
  default Condition condition() {
    return Condition.NONE;
  }

  /** Sets the key's value if the condition holds. */
  record Put(Bytes key, Bytes value, Condition condition) implements Invocation {
    public Put {
      Objects.requireNonNull(key, "key");
      Objects.requireNonNull(value, "value");
      Objects.requireNonNull(condition, "condition");
    }

    @Override
    public String toString() {
      return "put " + value + condition;
    }
  }

  /** Deletes the key if the condition holds. */
  record Delete(Bytes key, Condition condition) implements Invocation {
    public Delete {
      Objects.requireNonNull(key, "key");
      Objects.requireNonNull(condition, "condition");
    }

    @Override
    public String toString() {
      return "delete" + condition;
    }
  }

  /** A linearizable read. */
  record Get(Bytes key) implements Invocation {
    public Get {
      Objects.requireNonNull(key, "key");
    }

    @Override
    public String toString() {
      return "get";
    }
  }

  /**
   * A read that may see an earlier state.
   *
   * @param minRevision the oldest store revision that the read may see; 0 for no limit
   */
  record StaleGet(Bytes key, long minRevision) implements Invocation {
    public StaleGet {
      Objects.requireNonNull(key, "key");
      if (minRevision < 0) {
        throw new IllegalArgumentException("negative minRevision " + minRevision);
      }
    }

    @Override
    public String toString() {
      return minRevision == 0 ? "stale get" : "stale get from revision " + minRevision;
    }
  }

  /** Condition of a write. If it doesn't hold, the write changes nothing. */
  sealed interface Condition {
    /** The write is unconditional. */
    Condition NONE = new None();

    /** Requires that the key does not exist. */
    Condition ABSENT = new Absent();

    /** Requires that the key exists. */
    Condition PRESENT = new Present();

    /** Returns a condition that requires the key to have the given mod revision. */
    static Condition modRevision(long revision) {
      return new ModRevision(revision);
    }

    /** The write is unconditional. */
    record None() implements Condition {
      @Override
      public String toString() {
        return "";
      }
    }

    /** Requires that the key does not exist. */
    record Absent() implements Condition {
      @Override
      public String toString() {
        return " if absent";
      }
    }

    /** Requires that the key exists. */
    record Present() implements Condition {
      @Override
      public String toString() {
        return " if present";
      }
    }

    /** Requires that the key has the given mod revision, which must be at least 1. */
    record ModRevision(long revision) implements Condition {
      public ModRevision {
        if (revision < 1) {
          throw new IllegalArgumentException("not a revision: " + revision);
        }
      }

      @Override
      public String toString() {
        return " if at revision " + revision;
      }
    }
  }
}
