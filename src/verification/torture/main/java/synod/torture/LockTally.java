package synod.torture;

import java.util.ArrayList;
import java.util.Comparator;
import java.util.List;
import synod.teaching.workload.RunReport;

/** Checks that a lock had at most one holder at a time. Thread-safe. */
public final class LockTally {
  private final List<Term> terms = new ArrayList<>();
  private long lost;
  private long failed;

  /**
   * An interval during which a client is known to have held the lock.
   *
   * @param token the holder's fencing token
   * @param from a time after the lock was acquired, from {@link System#nanoTime}
   * @param until a time at which the holder still believed that it held the lock
   */
  record Term(String holder, long token, long from, long until) {}

  /** How often the lock was acquired, how often a holder lost it, and how many attempts failed. */
  record Counts(long acquired, long lost, long failed) {}

  synchronized void held(Term term, boolean isLost) {
    terms.add(term);
    lost += isLost ? 1 : 0;
  }

  synchronized void failed() {
    failed++;
  }

  public synchronized void addTo(RunReport report) {
    report.line(
        "lock: acquired %d times, lost %d times, %d attempts failed", terms.size(), lost, failed);
    report.field("lock", counts());
    problems().forEach(report::problem);
  }

  synchronized Counts counts() {
    return new Counts(terms.size(), lost, failed);
  }

  /** The violations of the lock's guarantees; empty if there are none. */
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
