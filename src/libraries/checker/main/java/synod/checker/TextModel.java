package synod.checker;

import org.jspecify.annotations.Nullable;
import synod.checker.search.Model;

/**
 * Model of a single register in Jepsen's logs, or of a single key of the map in Porcupine's logs.
 */
record TextModel(String initial) implements Model<String, TextModel.Op> {
  enum Kind {
    READ,
    WRITE,
    APPEND,
    CAS,
    FAILED_CAS
  }

  /**
   * An operation with its outcome.
   *
   * @param expected the value that a read returned or that a compare-and-set requires; otherwise
   *     null
   * @param value the value to write or append; null for a read
   * @param open whether the outcome is unknown
   * @param text the operation's description for reports; for a write, it excludes the outcome
   */
  record Op(
      Kind kind, @Nullable String expected, @Nullable String value, boolean open, String text) {
    @Override
    public String toString() {
      return kind == Kind.READ || kind == Kind.FAILED_CAS
          ? text
          : text + (open ? " -> unknown" : " -> ok");
    }
  }

  @Override
  public boolean open(Op op) {
    return op.open();
  }

  @Override
  public @Nullable String step(String state, Op op) {
    String after =
        switch (op.kind()) {
          case READ -> state.equals(op.expected()) ? state : null;
          case WRITE -> op.value();
          case APPEND -> state + op.value();
          case CAS -> state.equals(op.expected()) ? op.value() : null;
          case FAILED_CAS -> state.equals(op.expected()) ? null : state;
        };
    return op.open() && state.equals(after) ? null : after;
  }

  @Override
  public boolean observes(Op op) {
    return op.kind() == Kind.READ || op.kind() == Kind.FAILED_CAS;
  }

  @Override
  public @Nullable Op withoutOutcome(Op op) {
    return observes(op) ? null : new Op(op.kind(), op.expected(), op.value(), true, op.text());
  }

  @Override
  public boolean blind(Op op) {
    return op.kind() == Kind.WRITE;
  }
}
