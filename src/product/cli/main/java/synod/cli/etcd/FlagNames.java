package synod.cli.etcd;

import static java.util.Map.entry;

import java.nio.file.Path;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.stream.Stream;
import org.jspecify.annotations.Nullable;
import synod.node.config.ConfigProblem;
import synod.node.config.ConfigurationException;

/**
 * Words a problem with the flags from which its settings were derived. A setting that the operator
 * has given as a system property instead keeps its path.
 */
public final class FlagNames {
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
    return new ConfigurationException(refusal.details().stream().map(this::in).distinct().toList());
  }

  /** Returns a problem or a warning in terms of flags. */
  public String in(ConfigProblem problem) {
    // A derived setting has this origin even if its flag comes from a variable or a file.
    return (problem.isFromCommandLine() ? problem.withoutOrigin() : problem)
        .message(path -> flag(path, problem.file()).orElse(path));
  }

  /**
   * @param file chooses among the flags of a group of settings
   */
  private Optional<String> flag(String path, @Nullable Path file) {
    String names = FLAGS.get(path.replaceAll("^synod\\.|\\[\\d+]", ""));
    if (names == null) {
      return Optional.empty();
    }
    List<String> all = List.of(names.split(" "));
    List<String> given = all.stream().filter(name -> flags.text(name).isPresent()).toList();
    Stream<String> ofFile =
        given.stream()
            .filter(name -> file != null && flags.text(name).orElseThrow().equals(file.toString()));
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
