package synod.lab.sandbox;

import java.util.List;
import java.util.Locale;

/** The rules of "Paxos Made Simple" that the sandbox can break. */
enum Rule {
  MEMORY(
      "An acceptor remembers what it promised and accepted, also when it restarts (\"Paxos Made Simple\" §2.5).",
      "An acceptor that restarts has forgotten everything.",
      "Whoever wants to lead asks a majority what it has accepted. An acceptor that has forgotten says"
          + " \"nothing\", and then nobody in that majority may know of the write any more."),
  PROMISE(
      "An acceptor accepts nothing below the ballot that it has promised (\"Paxos Made Simple\" §2.2, P1a).",
      "An acceptor forgets its promise as soon as an older leader asks it to accept something.",
      "The new leader has asked what was accepted, and relies on the answer. If an older leader can still"
          + " have something accepted afterwards, the new one doesn't know of it and overwrites it."),
  VALUE(
      "A new leader proposes again what the promises report: the value of the highest ballot (\"Paxos Made Simple\" §2.2, P2c).",
      "A new leader doesn't look at what the promises report.",
      "What a majority has accepted is decided. The promises are the new leader's only way to hear of it;"
          + " if it proposes a value of its own in that slot, it overwrites a decision."),
  MAJORITY(
      "A quorum is a majority, so that any two have an acceptor in common (\"Paxos Made Simple\" §2.2).",
      "One acceptor is enough for a quorum.",
      "The acceptor that two quorums have in common tells the next leader what is decided. Without one the"
          + " next leader asks others than those who know.");

  private final String text;
  private final String broken;
  private final String why;

  /**
   * @param broken what happens instead
   * @param why how a write gets lost by that
   */
  Rule(String text, String broken, String why) {
    this.text = text;
    this.broken = broken;
    this.why = why;
  }

  /**
   * @throws IllegalArgumentException if no rule has this name
   */
  static Rule named(String name) {
    for (Rule rule : values()) {
      if (rule.toString().equals(name)) {
        return rule;
      }
    }
    throw new IllegalArgumentException(name + " is no rule; take one of " + List.of(values()));
  }

  String text() {
    return text;
  }

  String broken() {
    return broken;
  }

  String why() {
    return why;
  }

  /** The name on the command line. */
  @Override
  public String toString() {
    return name().toLowerCase(Locale.ROOT);
  }
}
