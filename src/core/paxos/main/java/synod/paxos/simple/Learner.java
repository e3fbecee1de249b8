package synod.paxos.simple;

import java.util.Arrays;
import java.util.Map;
import java.util.NavigableMap;
import java.util.Optional;
import java.util.TreeMap;
import synod.paxos.Ballot;
import synod.paxos.Entry;
import synod.paxos.Invariant;
import synod.paxos.Message;

/**
 * The learner of "Paxos Made Simple" §2.3. The leader counts the votes and announces which slots
 * are chosen. The announcement has no values, because most learners already have them from the
 * acceptor on their own node. The learner returns each chosen value once, in slot order (§3).
 */
public final class Learner {
  /** A value for a slot. Unless it is known to be chosen, it is only one acceptor's vote. */
  public record Heard(Entry entry, boolean isChosen) {}

  private final Map<Long, Heard> heard;

  /** For each ballot, the latest announcement of its leader. */
  private final NavigableMap<Ballot, Message.Chosen> announcements = new TreeMap<>();

  private long applied;

  /**
   * @param applied the last slot that the state machine has applied, or 0
   * @param heard an empty map for the values of later slots. To limit its memory, the caller may
   *     drop values from it, as if their messages had been lost
   */
  public Learner(long applied, Map<Long, Heard> heard) {
    this.applied = applied;
    this.heard = heard;
  }

  /** The slot of the last value that {@link #next} has returned. */
  public long applied() {
    return applied;
  }

  /** Records an acceptor's vote. Only the highest ballot in a slot is worth keeping. */
  public void accepted(Entry vote) {
    Heard known = heard.get(vote.slot());
    boolean isNews =
        known == null || (!known.isChosen() && vote.ballot().isAbove(known.entry().ballot()));
    if (isNews && vote.slot() > applied) {
      heard.put(vote.slot(), new Heard(vote, false));
    }
  }

  /** §2.3: Records which slots a leader has announced as chosen. */
  public void announced(Message.Chosen slots) {
    if (slots.upTo() > applied && slots.upTo() >= slots.from()) {
      announcements.merge(slots.ballot(), slots, (old, now) -> now.upTo() > old.upTo() ? now : old);
    }
  }

  /**
   * §2.3: Records a value that the leader or another learner knows to be chosen. Only one value can
   * be chosen (P2), so its ballot does not matter.
   */
  public void chosen(Entry entry) {
    Heard known = heard.get(entry.slot());
    if (known != null && known.isChosen()) {
      Invariant.check(
          Arrays.equals(known.entry().value(), entry.value()),
          "two values chosen at slot %d",
          entry.slot());
    } else if (entry.slot() > applied) {
      heard.put(entry.slot(), new Heard(entry, true));
    }
  }

  /**
   * §3: Returns the next value for the state machine, if it is known. A later slot waits for it,
   * even if that slot is already chosen.
   */
  public Optional<Entry> next() {
    Heard value = heard.get(applied + 1);
    if (value == null || !(value.isChosen() || holdsChosenValue(value.entry()))) {
      return Optional.empty();
    }
    heard.remove(++applied);
    announcements.values().removeIf(slots -> slots.upTo() <= applied);
    return Optional.of(value.entry());
  }

  /**
   * §2.2, P2b: If a slot is chosen at some ballot, every proposal with that ballot or a higher one
   * has the chosen value. A vote with a lower ballot may have another value.
   */
  private boolean holdsChosenValue(Entry vote) {
    for (Message.Chosen slots : announcements.headMap(vote.ballot(), true).values()) {
      if (slots.from() <= vote.slot() && vote.slot() <= slots.upTo()) {
        return true;
      }
    }
    return false;
  }
}
