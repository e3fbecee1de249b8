package synod.node.config;

import static java.util.Map.entry;

import com.typesafe.config.Config;
import com.typesafe.config.ConfigValue;
import java.util.List;
import java.util.Map;
import java.util.stream.Stream;

/**
 * Decides which settings of a node's actor system a user may change. The safety of a node depends
 * on many of them, so all are fixed except the few that are listed here. Any other given value
 * never reaches Akka, and is refused by name.
 */
final class AkkaOverrides {
  /** The sections that Akka reads. */
  private static final List<String> SECTIONS =
      List.of(
          "akka",
          "synod.loop-dispatcher",
          "synod.remoting-dispatcher",
          "synod.selector-dispatcher",
          "synod.storage-dispatcher",
          "synod.readers");

  private static final List<String> THREAD_COUNTS =
      List.of(
          "akka.actor.default-dispatcher.thread-pool-executor.core-pool-size-max",
          "synod.storage-dispatcher.thread-pool-executor.fixed-pool-size",
          "synod.readers.short-reads.thread-pool-executor.fixed-pool-size",
          "synod.readers.long-reads.thread-pool-executor.fixed-pool-size");

  private static final List<String> INTERVALS =
      List.of(
          "akka.cluster.gossip-interval",
          "akka.cluster.leader-actions-interval",
          "akka.cluster.typed.receptionist.distributed-data.gossip-interval",
          "akka.cluster.failure-detector.heartbeat-interval",
          "akka.cluster.failure-detector.acceptable-heartbeat-pause");

  /** {@link ProcessSettings} warns about the log level, which can only hide lines. */
  static final List<String> TUNABLE =
      Stream.of(THREAD_COUNTS, INTERVALS, List.of("akka.loglevel")).flatMap(List::stream).toList();

  /** What to do instead, by the start of a fixed setting's path. */
  private static final Map<String, String> ADVICE =
      Map.ofEntries(
          entry("akka.remote.artery.bind.", "use synod.listen"),
          entry(
              "akka.remote.artery.canonical.hostname",
              "set the node's host in synod.cluster.nodes"),
          entry(
              "akka.remote.artery.canonical.port",
              "set the node's akka-port in synod.cluster.nodes"),
          entry("akka.remote.artery.ssl.", "use synod.security.tls"),
          entry("akka.cluster.seed-nodes", "name the nodes in synod.cluster.seed-nodes"),
          entry("akka.cluster.roles", "set the node's roles in synod.cluster.nodes"),
          entry("akka.actor.provider", "use " + AkkaSettings.TRANSPORT),
          entry(AkkaSettings.DRAIN_TIMEOUT, "use synod.timing.drain-time"));

  private static final String REMOVE =
      "remove it; application.conf lists the settings of Akka that you can change";

  /** The section that keeps the refused values, for commands that check the configuration. */
  private static final String REFUSED = "synod-refused";

  private static final int MAX_THREADS = 1024;

  private AkkaOverrides() {}

  /**
   * Returns the configuration with Synod's own values for all fixed settings.
   *
   * @param given the user's settings over the defaults, resolved
   * @param own only the defaults, resolved
   */
  static Config confined(Config given, Config own) {
    Config confined = given;
    for (String section : SECTIONS) {
      confined = confined.withValue(section, own.getValue(section));
      for (Map.Entry<String, ConfigValue> setting : given.withOnlyPath(section).entrySet()) {
        String path = setting.getKey();
        ConfigValue value = setting.getValue();
        if (TUNABLE.contains(path)) {
          confined = confined.withValue(path, value);
        } else if (!isDefault(own, path, value)) {
          confined = confined.withValue(REFUSED + "." + path, value);
        }
      }
    }
    return confined;
  }

  /** A given value counts even if it equals the default, which Synod may replace later. */
  private static boolean isDefault(Config own, String path, ConfigValue value) {
    return own.hasPath(path)
        && own.getValue(path).equals(value)
        && own.getValue(path).origin().equals(value.origin());
  }

  /** Reports the values that {@link #confined} has removed, and invalid values of the others. */
  static void check(Settings settings, Config config) {
    THREAD_COUNTS.stream()
        .filter(settings::has)
        .forEach(at -> settings.integer(at, 1, MAX_THREADS));
    INTERVALS.stream().filter(settings::has).forEach(settings::duration);
    if (config.hasPath(REFUSED)) {
      config.getConfig(REFUSED).entrySet().stream()
          .sorted(Map.Entry.comparingByKey())
          .forEach(
              each ->
                  settings.problem(
                      each.getKey(),
                      "is not configurable: " + advice(each.getKey()),
                      each.getValue().origin()));
    }
  }

  private static String advice(String path) {
    return ADVICE.entrySet().stream()
        .filter(each -> path.startsWith(each.getKey()))
        .map(Map.Entry::getValue)
        .findFirst()
        .orElse(REMOVE);
  }
}
