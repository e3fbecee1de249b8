package synod.checker;

import java.util.List;
import java.util.Locale;

/**
 * The checker's verdict on a history.
 *
 * @param explanation a human-readable text: the violation with the operations that prove it, or why
 *     the check is undecided; empty if the history is correct
 * @param operations the number of operations checked
 * @param open the number of operations with an unknown outcome
 * @param keys the number of keys
 * @param steps the number of model steps needed
 * @param notes remarks, such as a truncated last line
 */
public record Verdict(
    Status status,
    String explanation,
    int operations,
    long open,
    int keys,
    long steps,
    List<String> notes) {
  /** The possible results of a check. */
  public enum Status {
    /** The history is linearizable, and its revisions and stale reads are correct. */
    OK,
    /** The history is not linearizable, or a revision or stale read is wrong. */
    VIOLATION,
    /** The search budget was exhausted before the checker could decide. */
    UNDECIDED
  }

  public Verdict {
    notes = List.copyOf(notes);
  }

  public boolean ok() {
    return status == Status.OK;
  }

  /** Returns a one-line summary. */
  public String summary() {
    String what =
        switch (status) {
          case OK -> "linearizable";
          case VIOLATION -> "NOT linearizable";
          case UNDECIDED -> "UNDECIDED";
        };
    return String.format(
        Locale.ROOT,
        "%s: %,d operations on %,d %s, %,d of unknown outcome, %,d steps",
        what,
        operations,
        keys,
        keys == 1 ? "key" : "keys",
        open,
        steps);
  }

  /** Returns the summary, followed by the explanation and the notes. */
  @Override
  public String toString() {
    StringBuilder text = new StringBuilder(summary());
    if (!explanation.isEmpty()) {
      text.append('\n').append(explanation);
    }
    notes.forEach(note -> text.append("\nnote: ").append(note));
    return text.toString();
  }
}
