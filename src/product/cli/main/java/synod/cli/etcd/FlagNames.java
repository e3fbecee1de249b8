package synod.cli.etcd;

import static java.util.Map.entry;

import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.regex.Matcher;
import java.util.regex.Pattern;
import java.util.stream.Stream;
import synod.node.config.ConfigurationException;

/**
 * Replaces the paths of settings in a message with the flags from which they were derived. A
 * setting that the operator has given as a system property instead keeps its path.
 */
public final class FlagNames {
  /** The path of a setting, which may contain the index of a list's element. */
  private static final Pattern SETTING =
      Pattern.compile("(?<![\\w./-])synod(\\.[a-z][a-z-]*(\\[\\d+])?)+");

  /** The origin of a derived setting, even if its flag comes from a variable or a file. */
  private static final Pattern ORIGIN = Pattern.compile(" \\(command line(: \\d+)?\\)");

  /** The flags of each setting. The first flag that is given counts, or else the last. */
  private static final Map<String, String> FLAGS =
      Map.ofEntries(
          entry("cluster.nodes", "initial-cluster initial-advertise-peer-urls"),
          entry("cluster.nodes.name", "initial-cluster name"),
          entry(
              "cluster.nodes.host", "initial-cluster initial-advertise-peer-urls listen-peer-urls"),
          entry(
              "cluster.nodes.peer-port",
              "initial-cluster initial-advertise-peer-urls listen-peer-urls"),
          entry("cluster.nodes.client-port", "listen-client-urls"),
          entry("cluster.seed-nodes", "initial-cluster name"),
          entry("data-directory", "data-dir"),
          entry("listen", "listen-peer-urls"),
          entry("listen.host", "listen-peer-urls"),
          entry("listen.peer-port", "listen-peer-urls"),
          entry("timing.heartbeat-interval", "heartbeat-interval"),
          entry("timing.election-timeout-min", "election-timeout"),
          entry("limits.max-request-bytes", "max-request-bytes"),
          entry("backup.directory", "backup-dir"),
          entry("backup.interval", "backup-interval"),
          entry("backup.keep", "backup-keep"),
          entry("security.client-tls.min-version", "tls-min-version"),
          entry("security.client-tls.max-version", "tls-max-version"),
          entry("security.client-tls.cipher-suites", "cipher-suites"),
          entry(
              "security.client-tls", "cert-file key-file trusted-ca-file client-crl-file auto-tls"),
          entry(
              "security.tls",
              "peer-cert-file peer-key-file peer-trusted-ca-file peer-client-cert-file"
                  + " peer-client-key-file peer-crl-file peer-auto-tls"));

  private final EtcdFlags flags;

  public FlagNames(EtcdFlags flags) {
    this.flags = flags;
  }

  /** Returns the same problems in terms of flags. */
  public ConfigurationException in(ConfigurationException refusal) {
    return new ConfigurationException(
        refusal.problems().stream().map(this::in).distinct().toList());
  }

  /** Returns a problem or a warning in terms of flags. */
  public String in(String message) {
    return SETTING
        .matcher(ORIGIN.matcher(message).replaceAll(""))
        .replaceAll(
            path -> Matcher.quoteReplacement(flag(path.group(), message).orElse(path.group())));
  }

  private Optional<String> flag(String path, String message) {
    String names = FLAGS.get(path.substring("synod.".length()).replaceAll("\\[\\d+]", ""));
    if (names == null) {
      return Optional.empty();
    }
    List<String> all = List.of(names.split(" "));
    List<String> given = all.stream().filter(name -> flags.text(name).isPresent()).toList();
    // A problem of a group of settings begins with the file that it concerns.
    Stream<String> ofFile =
        given.stream()
            .filter(name -> message.startsWith(path + ": " + flags.text(name).orElseThrow() + ":"));
    return Stream.concat(ofFile, given.stream())
        .findFirst()
        .or(() -> isProperty(path) ? Optional.empty() : Optional.of(all.getLast()))
        .map(name -> "--" + name);
  }

  private static boolean isProperty(String path) {
    return System.getProperties().stringPropertyNames().stream()
        .anyMatch(property -> property.startsWith(path));
  }
}
