package synod.cli.logs;

import java.net.HttpURLConnection;
import java.util.Arrays;
import java.util.HashMap;
import java.util.HashSet;
import java.util.LinkedHashSet;
import java.util.List;
import java.util.Map;
import java.util.Set;
import java.util.function.Predicate;
import java.util.stream.Stream;
import synod.api.http.io.HttpResponse;
import synod.model.Reason;
import synod.model.internal.Query;
import synod.model.request.Operation;
import synod.model.request.Outcome;
import synod.paxos.Role;
import synod.store.log.Descriptions;

/**
 * Selects the lines that show how Paxos overcomes failures: the failures, the restarts, the
 * elections, the quorum that chose each write, and the answer to each read. An event that several
 * lines report is shown once. It must see all lines, in order. Not thread-safe.
 */
final class StoryFilter implements Predicate<LogFile.Line> {
  /** A client repeats a refused read at other nodes, so only the final answer is of interest. */
  private static final List<String> REFUSALS =
      Stream.concat(
              Arrays.stream(Reason.values())
                  .map(reason -> Descriptions.of(new Outcome.Refused(reason, ""))),
              Stream.of(HttpResponse.describe(HttpURLConnection.HTTP_UNAVAILABLE)))
          .toList();

  /** What precedes the key in the description of a read. */
  private static final String READ = beforeKey(new byte[] {'?'});

  private static final int REMEMBERED_EVENTS = 10_000;

  private final Set<String> started = new HashSet<>();

  /** The roles whose next recovery follows a failure, each as its node's name and its label. */
  private final Set<List<String>> recovering = new HashSet<>();

  private final Set<LoggedEvent> reported = new LinkedHashSet<>();

  /** For each node, the members that it could not reach when it last said so. */
  private final Map<String, Set<String>> unreachableFrom = new HashMap<>();

  /** The members whose loss has been shown, and whose return has not. */
  private final Set<String> lost = new HashSet<>();

  private static String beforeKey(byte[] key) {
    String read = Descriptions.of(new Operation.LinearizableRead(new Query.Get(key)));
    return read.substring(0, read.lastIndexOf(Descriptions.key(key)));
  }

  @Override
  public boolean test(LogFile.Line line) {
    return LoggedEvent.of(line.message())
        .map(this::isShown)
        .orElseGet(() -> !Set.of("TRACE", "DEBUG", "INFO").contains(line.level()));
  }

  private boolean isShown(LoggedEvent event) {
    List<String> arguments = event.arguments();
    return switch (event.kind()) {
      case STARTING -> isRestart(event.node());
      case ROLE_RESTARTED -> {
        recovering.add(arguments.subList(0, 2));
        yield false;
      }
      case ROLE_UP -> recovering.remove(arguments.subList(0, 2));
      case REACHES_ALL -> isNews(event.node(), Set.of());
      case REACHES_ALL_EXCEPT -> isNews(event.node(), Set.of(arguments.get(1).split(", ")));
      case SKIPPED, WITHOUT_EFFECT, EPOCH_BEGAN, COUNTED -> isFirstReport(event.withoutNode());
      // These only repeat what the start has printed, or what the stopped acceptors have logged.
      case SERVES, SEES_HEALTH -> false;
      case ANSWERED ->
          arguments.get(1).startsWith(READ)
              && REFUSALS.stream().noneMatch(arguments.get(2)::startsWith);
      case STOPPED, ROLE_STOPPED, JOINED, JOINED_AKKA, REPAIRED -> true;
      case PREPARES, LEADS, STEPS_DOWN, CHOSEN, MISSED, SNAPSHOT_INSTALLED -> true;
    };
  }

  private boolean isFirstReport(LoggedEvent event) {
    if (reported.size() == REMEMBERED_EVENTS) {
      reported.remove(reported.iterator().next());
    }
    return reported.add(event);
  }

  /** Of the roles of a restarted node, only the acceptor shows what it remembers. */
  private boolean isRestart(String node) {
    unreachableFrom.remove(node);
    if (started.add(node)) {
      return false;
    }
    recovering.add(List.of(node, Role.ACCEPTOR.label()));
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
