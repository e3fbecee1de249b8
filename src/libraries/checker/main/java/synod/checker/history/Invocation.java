package synod.checker.history;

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

  /**
   * The condition of a write. If the condition does not hold, the write changes nothing.
   *
   * @param revision the required mod revision, at least 1, for {@link Kind#MOD_REVISION}; otherwise
   *     0
   */
  record Condition(Kind kind, long revision) {
    public static final Condition NONE = new Condition(Kind.NONE, 0);
    public static final Condition ABSENT = new Condition(Kind.ABSENT, 0);
    public static final Condition PRESENT = new Condition(Kind.PRESENT, 0);

    /** What the condition requires of the key. */
    public enum Kind {
      NONE,
      ABSENT,
      PRESENT,
      MOD_REVISION
    }

    public Condition {
      if (kind == Kind.MOD_REVISION && revision < 1) {
        throw new IllegalArgumentException("not a revision: " + revision);
      }
    }

    public static Condition modRevision(long revision) {
      return new Condition(Kind.MOD_REVISION, revision);
    }

    @Override
    public String toString() {
      return switch (kind) {
        case NONE -> "";
        case ABSENT -> " if absent";
        case PRESENT -> " if present";
        case MOD_REVISION -> " if at revision " + revision;
      };
    }
  }
}
