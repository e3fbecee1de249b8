package synod.checker;

import static java.util.Objects.requireNonNull;

import java.util.List;
import java.util.Objects;
import java.util.Optional;
import org.jspecify.annotations.Nullable;
import synod.checker.history.Bytes;
import synod.checker.history.Invocation;
import synod.checker.history.Invocation.Condition;
import synod.checker.history.ObservedKey;
import synod.checker.history.OperationHistory;
import synod.checker.history.Response;
import synod.checker.search.Interval;
import synod.checker.search.Model;

/**
 * Model of one key in a store with etcd's revisions. Conditional puts and deletes report the
 * revision that they created, and reads report the value's mod revision. A key's revisions strictly
 * increase. Deleting an absent key or failing a condition creates no revision.
 */
final class KeyModel implements Model<KeyState, KeyModel.Op> {
  /**
   * An operation with its outcome.
   *
   * @param outcome null if unknown
   */
  record Op(Invocation operation, @Nullable Response outcome) {
    static Op of(OperationHistory.Entry entry) {
      return new Op(entry.operation(), entry.open() ? null : entry.outcome());
    }

    /** The value that the operation observed (for a write, the previous value); null if none. */
    @Nullable ObservedKey seen() {
      if (outcome instanceof Response.Read read) {
        return read.seen();
      }
      return outcome instanceof Response.Applied applied ? applied.previous() : null;
    }
  }

  @Override
  public KeyState initial() {
    return KeyState.INITIAL;
  }

  @Override
  public boolean open(Op op) {
    return op.outcome() == null;
  }

  @Override
  public @Nullable KeyState step(KeyState state, Op op) {
    if (op.outcome() == null) {
      return effect(state, op.operation());
    }
    if (op.outcome() instanceof Response.Applied applied) {
      return applied(state, op.operation(), applied);
    }
    if (op.outcome() instanceof Response.NotFound) {
      return state.absent() ? state : null;
    }
    if (op.outcome() instanceof Response.ConditionFailed failed) {
      return failed(state, op.operation().condition(), failed.modRevision());
    }
    if (op.outcome() instanceof Response.Read read) {
      return narrow(state, read.seen());
    }
    throw new IllegalArgumentException("not a step: " + op);
  }

  /** Returns the state after a write with an unknown outcome, assuming that it took effect. */
  private static @Nullable KeyState effect(KeyState state, Invocation operation) {
    KeyState before = holding(state, operation.condition());
    if (before == null) {
      return null;
    }
    if (operation instanceof Invocation.Put put) {
      return before.changed(put.value());
    }
    return before.absent() ? null : before.changed(null);
  }

  private static @Nullable KeyState applied(
      KeyState state, Invocation operation, Response.Applied applied) {
    KeyState before = holding(state, operation.condition());
    if (before != null && applied.previous() != null) {
      before = narrow(before, applied.previous());
    }
    if (before == null) {
      return null;
    }
    if (operation instanceof Invocation.Put put) {
      return before.changedAt(applied.revision(), put.value());
    }
    return before.absent() ? null : before.changedAt(applied.revision(), null);
  }

  /** Narrows the key's possible states to those in which the condition holds. */
  private static @Nullable KeyState holding(KeyState state, Condition condition) {
    return switch (condition.kind()) {
      case NONE -> state;
      case ABSENT -> state.absent() ? state : null;
      case PRESENT -> state.absent() ? null : state;
      case MOD_REVISION -> state.at(condition.revision());
    };
  }

  /**
   * Narrows the key's possible states to those in which the condition fails and the key has the
   * reported mod revision.
   */
  private static @Nullable KeyState failed(KeyState state, Condition condition, long reported) {
    KeyState failing =
        switch (condition.kind()) {
          case NONE -> null;
          case ABSENT -> state.absent() ? null : state;
          case PRESENT -> state.absent() ? state : null;
          case MOD_REVISION -> state.notAt(condition.revision());
        };
    if (failing == null || reported == Response.UNREPORTED) {
      return failing;
    }
    return reported == 0 ? (failing.absent() ? failing : null) : failing.at(reported);
  }

  private static @Nullable KeyState narrow(KeyState state, ObservedKey seen) {
    if (seen.value() == null) {
      return state.absent() ? state : null;
    }
    if (!Objects.equals(seen.value(), state.value())) {
      return null;
    }
    return seen.modRevision() == Response.UNREPORTED ? state : state.at(seen.modRevision());
  }

  @Override
  public boolean observes(Op op) {
    return op.outcome() instanceof Response.Read
        || op.outcome() instanceof Response.NotFound
        || op.outcome() instanceof Response.ConditionFailed;
  }

  @Override
  public @Nullable Op withoutOutcome(Op op) {
    return observes(op) ? null : new Op(op.operation(), null);
  }

  @Override
  public boolean covers(KeyState a, KeyState b) {
    return a.covers(b);
  }

  /**
   * Returns whether the operation reports a revision that is older than the key's current revision.
   * Revisions never decrease, so such an operation cannot be linearized in this state or any later
   * one.
   */
  @Override
  public boolean lost(KeyState state, Op op) {
    if (op.outcome() instanceof Response.Applied applied) {
      Condition condition = op.operation().condition();
      return applied.revision() <= state.lowest()
          || condition.kind() == Condition.Kind.MOD_REVISION
              && condition.revision() < state.lowest()
          || applied.previous() != null && past(state, applied.previous().modRevision());
    }
    if (op.outcome() instanceof Response.Read read) {
      return past(state, read.seen().modRevision());
    }
    return op.outcome() instanceof Response.ConditionFailed failed
        && past(state, failed.modRevision());
  }

  private static boolean past(KeyState state, long revision) {
    return revision > 0
        && (revision < state.lowest() || state.absent() && revision == state.lowest());
  }

  @Override
  public Object shape(KeyState state) {
    return Objects.requireNonNullElse(state.value(), KeyState.INITIAL);
  }

  @Override
  public List<Interval<Op>> prepare(KeyState initial, List<Interval<Op>> operations) {
    return new UnknownPutResolver(initial, operations).applyTo(operations);
  }

  /**
   * Returns the operations that must follow an acknowledged write. These are the operations called
   * after the write returned, the changes with a higher revision, and the reads that saw the
   * write's revision or a later one. Operations with an unknown outcome may also follow the write.
   * All other operations precede the write or change nothing, so they can be omitted.
   */
  @Override
  public Optional<Continuation<KeyState, Op>> after(
      Interval<Op> first, List<Interval<Op>> operations) {
    if (!(first.operation().outcome() instanceof Response.Applied applied)) {
      return Optional.empty();
    }
    Bytes value = first.operation().operation() instanceof Invocation.Put put ? put.value() : null;
    KeyState state = requireNonNull(KeyState.INITIAL.changedAt(applied.revision(), value));
    List<Interval<Op>> later =
        operations.stream()
            .filter(each -> each != first && isAfter(each, first, applied.revision()))
            .toList();
    return Optional.of(new Continuation<>(state, later));
  }

  private static boolean isAfter(Interval<Op> each, Interval<Op> first, long revision) {
    Response outcome = each.operation().outcome();
    return outcome == null
        || each.call() > first.end()
        || outcome instanceof Response.Applied applied && applied.revision() > revision
        || outcome instanceof Response.Read read && read.seen().modRevision() >= revision;
  }

  @Override
  public boolean blind(Op op) {
    return op.outcome() == null && op.operation().condition().equals(Condition.NONE);
  }
}
