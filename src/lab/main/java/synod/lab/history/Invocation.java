package synod.lab.history;

import java.util.Objects;

/** An operation on one key, as a client invoked it. */
public sealed interface Invocation {
  Bytes key();

  /** The condition of a write; none for reads. */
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
   * @param minRevision the minimum revision of the store that was read; 0 for any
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
    /** No condition. */
    Condition NONE = new None();

    /** Only if the key doesn't exist. */
    Condition ABSENT = new Absent();

    /** Only if the key exists. */
    Condition PRESENT = new Present();

    /** Only if the key's mod revision is this one. */
    static Condition modRevision(long revision) {
      return new ModRevision(revision);
    }

    /** No condition. */
    record None() implements Condition {
      @Override
      public String toString() {
        return "";
      }
    }

    /** Only if the key doesn't exist. */
    record Absent() implements Condition {
      @Override
      public String toString() {
        return " if absent";
      }
    }

    /** Only if the key exists. */
    record Present() implements Condition {
      @Override
      public String toString() {
        return " if present";
      }
    }

    /** Only if the key's mod revision is this one, which is at least 1. */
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
