package synod.cli.logs;

import java.util.HashMap;
import java.util.HashSet;
import java.util.LinkedHashSet;
import java.util.Map;
import java.util.Set;
import java.util.function.Predicate;
import java.util.regex.Matcher;
import java.util.regex.Pattern;

/**
 * Selects the lines that show how Paxos overcomes failures: the failures, the restarts, the
 * elections, the quorum that chose each write, and the answer to each read. An event that several
 * lines report is shown once. It must see all lines, in order. Not thread-safe.
 */
final class StoryFilter implements Predicate<LogFile.Line> {
  private static final Pattern EVENT =
      Pattern.compile(
          "\\S+ (\\w+ is stopped by chaos|has stopped|is repaired|has joined the (Akka )?cluster"
              + "|acceptor has missed"
              + "|prepares ballot|leads at ballot|steps down|learns that|has installed a snapshot)");

  /** A client repeats a refused read at other nodes, so only the final answer is of interest. */
  private static final Pattern READ =
      Pattern.compile("\\S+ answers GET (?!.* with (a refusal|status 503))");

  private static final Pattern START = Pattern.compile("(\\S+) is starting");
  private static final Pattern RESTART =
      Pattern.compile("(\\S+ \\w+) is restarted by its supervisor");
  private static final Pattern RECOVERY = Pattern.compile("(\\S+ \\w+) is up");
  private static final Pattern REACH =
      Pattern.compile("(\\S+) can reach all members(?: except (.*))?");

  /**
   * Several nodes report these events: a chosen write that had no effect, a new epoch, and counted
   * votes.
   */
  private static final Pattern COMMON =
      Pattern.compile(
          "\\S+ ((skips|evaluates|epoch \\d+ begins,) .*|learns that .* the votes itself)");

  /**
   * These lines only repeat what the start has printed, or what the stopped acceptors have logged.
   */
  private static final Pattern REPETITION = Pattern.compile("\\S+ (serves at|sees that) ");

  private static final int REMEMBERED_EVENTS = 10_000;

  private final Set<String> started = new HashSet<>();

  /** The roles whose next recovery follows a failure, such as "n1 acceptor". */
  private final Set<String> recovering = new HashSet<>();

  private final Set<String> reported = new LinkedHashSet<>();

  /** For each node, the members that it could not reach when it last said so. */
  private final Map<String, Set<String>> unreachableFrom = new HashMap<>();

  /** The members whose loss has been shown, and whose return has not. */
  private final Set<String> lost = new HashSet<>();

  @Override
  public boolean test(LogFile.Line line) {
    Matcher start = START.matcher(line.message());
    Matcher restart = RESTART.matcher(line.message());
    Matcher recovery = RECOVERY.matcher(line.message());
    Matcher reach = REACH.matcher(line.message());
    Matcher common = COMMON.matcher(line.message());
    if (start.lookingAt()) {
      return isRestart(start.group(1));
    } else if (restart.lookingAt()) {
      recovering.add(restart.group(1));
      return false;
    } else if (recovery.lookingAt()) {
      return recovering.remove(recovery.group(1));
    } else if (reach.matches()) {
      String others = reach.group(2);
      return isNews(reach.group(1), others == null ? Set.of() : Set.of(others.split(", ")));
    } else if (common.matches()) {
      if (reported.size() == REMEMBERED_EVENTS) {
        reported.remove(reported.iterator().next());
      }
      return reported.add(common.group(1));
    } else if (REPETITION.matcher(line.message()).lookingAt()) {
      return false;
    }
    return !Set.of("TRACE", "DEBUG", "INFO").contains(line.level())
        || READ.matcher(line.message()).lookingAt()
        || EVENT.matcher(line.message()).lookingAt();
  }

  /** Of the roles of a restarted node, only the acceptor shows what it remembers. */
  private boolean isRestart(String node) {
    unreachableFrom.remove(node);
    if (started.add(node)) {
      return false;
    }
    recovering.add(node + " acceptor");
    return true;
  }

  /** Whether a node is the first to report that a member is lost, or is reachable again. */
  private boolean isNews(String node, Set<String> unreachable) {
    Set<String> before = unreachableFrom.getOrDefault(node, Set.of());
    unreachableFrom.put(node, unreachable);
    boolean isNews = false;
    for (String member : unreachable) {
      isNews |= !before.contains(member) && lost.add(member);
    }
    for (String member : before) {
      isNews |= !unreachable.contains(member) && lost.remove(member);
    }
    return isNews;
  }
}
