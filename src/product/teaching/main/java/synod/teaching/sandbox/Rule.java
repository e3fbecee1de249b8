package synod.teaching.sandbox;

import java.util.List;
import java.util.Locale;

/** The rules of "Paxos Made Simple" that the sandbox can break. */
enum Rule {
  MEMORY(
      "An acceptor remembers what it promised and accepted, also when it restarts (\"Paxos Made Simple\" §2.5).",
      "An acceptor that restarts has forgotten everything.",
      "A new leader asks a majority what it has accepted. An acceptor that has forgotten says"
          + " \"nothing\", and then nobody in that majority may still know about the write."),
  PROMISE(
      "An acceptor accepts nothing below the ballot that it has promised (\"Paxos Made Simple\" §2.2, P1a).",
      "An acceptor forgets its promise as soon as an older leader asks it to accept something.",
      "The new leader has asked what was accepted, and relies on the answer. If an older leader can still"
          + " get a value accepted afterwards, the new leader doesn't know about it and overwrites it."),
  VALUE(
      "A new leader re-proposes the value with the highest ballot that the promises report (\"Paxos Made Simple\" §2.2, P2c).",
      "A new leader ignores the values that the promises report.",
      "A value that a majority has accepted is chosen. The promises are the new leader's only way to learn of it;"
          + " if it proposes its own value in that slot, it overwrites the chosen one."),
  MAJORITY(
      "A quorum is a majority, so that any two have an acceptor in common (\"Paxos Made Simple\" §2.2).",
      "One acceptor is enough for a quorum.",
      "The acceptor that two quorums have in common reports the chosen value to the next leader. Without it, the"
          + " next leader may ask only acceptors that never saw the value.");

  final String text;

  /** What happens when the rule is broken. */
  final String broken;

  /** How breaking the rule causes a write to be lost. */
  final String why;

  Rule(String text, String broken, String why) {
    this.text = text;
    this.broken = broken;
    this.why = why;
  }

  /** Returns the rule with this name, or throws an {@link IllegalArgumentException}. */
  static Rule named(String name) {
    for (Rule rule : values()) {
      if (rule.toString().equals(name)) {
        return rule;
      }
    }
    throw new IllegalArgumentException(name + " is not a rule; choose one of " + List.of(values()));
  }

  /** The name on the command line. */
  @Override
  public String toString() {
    return name().toLowerCase(Locale.ROOT);
  }
}
