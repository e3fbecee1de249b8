package synod.lab.torture;

import java.util.ArrayList;
import java.util.Comparator;
import java.util.List;
import java.util.Locale;

/** Judges whether a lock had one holder at a time. Thread-safe. */
final class LockTally {
  private final List<Term> terms = new ArrayList<>();
  private long lost;
  private long failed;

  /**
   * A time in which somebody had the lock for certain.
   *
   * @param token his fencing token
   * @param from a moment after he got it, as {@link System#nanoTime}
   * @param until a moment at which he still had it, by his own knowledge
   */
  record Term(String holder, long token, long from, long until) {}

  /**
   * @param acquired how often somebody got the lock
   * @param lost how often its holder couldn't keep it
   * @param failed how often nobody could say whose it is
   */
  record Counts(long acquired, long lost, long failed) {
    /** For people. */
    String line() {
      return String.format(
          Locale.ROOT,
          "lock: %d times acquired, %d times lost, %d tries failed",
          acquired,
          lost,
          failed);
    }
  }

  synchronized void held(Term term, boolean isLost) {
    terms.add(term);
    lost += isLost ? 1 : 0;
  }

  synchronized void failed() {
    failed++;
  }

  synchronized Counts counts() {
    return new Counts(terms.size(), lost, failed);
  }

  /** Whatever breaks the lock's promises; empty if nothing does. */
  synchronized List<String> problems() {
    List<String> problems = new ArrayList<>();
    Term last = null;
    for (Term next : terms.stream().sorted(Comparator.comparingLong(Term::from)).toList()) {
      if (last != null && next.from() - last.until() <= 0) {
        problems.add(
            "%s and %s had the lock at once, with the tokens %d and %d"
                .formatted(last.holder(), next.holder(), last.token(), next.token()));
      }
      if (last != null && next.token() <= last.token()) {
        problems.add(
            "%s got the lock with the token %d, after %s with %d"
                .formatted(next.holder(), next.token(), last.holder(), last.token()));
      }
      last = next;
    }
    return problems;
  }
}
