package synod.cli.logs;

import java.util.HashSet;
import java.util.LinkedHashSet;
import java.util.Set;
import java.util.function.Predicate;
import java.util.regex.Matcher;
import java.util.regex.Pattern;

/**
 * Selects the lines that show how Paxos overcomes failures: the failures, the restarts, the
 * elections, and the quorum that chose each write. It must see all lines, in order. Not
 * thread-safe.
 */
final class StoryFilter implements Predicate<LogFile.Line> {
  private static final Pattern EVENT =
      Pattern.compile(
          "\\S+ (\\w+ is (stopped by chaos|brought back)|has stopped|can reach all members except|is repaired|has joined the cluster"
              + "|prepares ballot|leads at ballot|steps down|learns that|epoch \\d+ begins|has installed a snapshot)");
  private static final Pattern START =
      Pattern.compile("(\\S+) (is starting|\\w+ is restarted by its supervisor)");
  private static final Pattern RECOVERY = Pattern.compile("(\\S+) \\w+ is up");
  private static final Pattern NO_EFFECT = Pattern.compile("\\S+ ((skips|evaluates) .*)");

  /**
   * These lines only repeat what the start has printed, or what the stopped acceptors have logged.
   */
  private static final Pattern REPETITION = Pattern.compile("\\S+ (serves at|sees that) ");

  private static final int REMEMBERED_WRITES = 10_000;

  private final Set<String> started = new HashSet<>();
  private final Set<String> restarted = new HashSet<>();

  /** Every learner reports a chosen write that had no effect, but one report is enough. */
  private final Set<String> reported = new LinkedHashSet<>();

  @Override
  public boolean test(LogFile.Line line) {
    Matcher start = START.matcher(line.message());
    Matcher recovery = RECOVERY.matcher(line.message());
    Matcher noEffect = NO_EFFECT.matcher(line.message());
    if (start.lookingAt()) {
      if (!started.add(start.group(1)) || !start.group(2).equals("is starting")) {
        restarted.add(start.group(1));
      }
      return restarted.contains(start.group(1));
    } else if (recovery.lookingAt()) {
      return restarted.contains(recovery.group(1));
    } else if (noEffect.matches()) {
      if (reported.size() == REMEMBERED_WRITES) {
        reported.remove(reported.iterator().next());
      }
      return reported.add(noEffect.group(1));
    } else if (REPETITION.matcher(line.message()).lookingAt()) {
      return false;
    }
    return !Set.of("TRACE", "DEBUG", "INFO").contains(line.level())
        || EVENT.matcher(line.message()).lookingAt();
  }
}
