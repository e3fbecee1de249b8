package synod.cli.node;

import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.HashMap;
import java.util.List;
import java.util.Locale;
import java.util.Map;
import java.util.Optional;
import java.util.Set;
import java.util.TreeSet;
import java.util.regex.Matcher;
import java.util.regex.Pattern;
import synod.cli.io.CommandFailedException;

/**
 * The flags of {@code etcd}, keyed by name without the leading dashes. As in etcd, the command line
 * overrides the environment, and a configuration file replaces both.
 */
final class EtcdFlags {
  /** Supported flags that take a value. */
  private static final Set<String> VALUES =
      Set.of(
          "name",
          "data-dir",
          "listen-client-urls",
          "listen-client-http-urls",
          "advertise-client-urls",
          "listen-peer-urls",
          "initial-advertise-peer-urls",
          "initial-cluster",
          "initial-cluster-token",
          "initial-cluster-state",
          "listen-metrics-urls",
          "cert-file",
          "key-file",
          "trusted-ca-file",
          "client-crl-file",
          "cipher-suites",
          "tls-min-version",
          "tls-max-version",
          "peer-cert-file",
          "peer-key-file",
          "peer-trusted-ca-file",
          "quota-backend-bytes",
          "auto-compaction-retention",
          "auto-compaction-mode",
          "max-txn-ops",
          "max-request-bytes",
          "auth-token-ttl",
          "heartbeat-interval",
          "election-timeout",
          "max-concurrent-streams",
          "experimental-watch-progress-notify-interval",
          "watch-progress-notify-interval",
          "log-level",
          "config-file");

  /** Supported boolean flags. */
  private static final Set<String> SWITCHES = Set.of("client-cert-auth");

  /**
   * Flags that are accepted without a warning, because Synod always behaves as they request or
   * because they only concern etcd's internals.
   */
  private static final Set<String> OBEYED =
      Set.of(
          "strict-reconfig-check",
          "peer-client-cert-auth",
          "pre-vote",
          "initial-election-tick-advance",
          "enable-grpc-gateway",
          "logger",
          "log-outputs");

  /** Flags that are ignored with a warning, as are flags that start with "experimental-". */
  private static final Set<String> WITHOUT_EFFECT =
      Set.of(
          "wal-dir",
          "snapshot-count",
          "max-snapshots",
          "max-wals",
          "backend-batch-interval",
          "backend-batch-limit",
          "backend-bbolt-freelist-type",
          "max-learners",
          "grpc-keepalive-min-time",
          "grpc-keepalive-interval",
          "grpc-keepalive-timeout",
          "socket-reuse-port",
          "socket-reuse-address",
          "enable-v2",
          "v2-deprecation",
          "cors",
          "host-whitelist",
          "auth-token",
          "bcrypt-cost",
          "enable-pprof",
          "metrics",
          "debug",
          "log-package-levels",
          "log-format",
          "enable-log-rotation",
          "log-rotation-config-json",
          "feature-gates",
          "corrupt-check-time",
          "compact-hash-check-time",
          "compaction-batch-limit",
          "compaction-sleep-interval",
          "downgrade-check-time",
          "snapshot-catchup-entries",
          "warning-apply-duration",
          "warning-unary-request-duration",
          "bootstrap-defrag-threshold-megabytes",
          "memory-mlock");

  /**
   * Maps each rejected flag to a suggested alternative. These flags are rejected because ignoring
   * them would cause incorrect behavior.
   */
  private static final Map<String, String> REFUSED =
      Map.ofEntries(
          Map.entry("auto-tls", "give certificates with --cert-file and --key-file"),
          Map.entry(
              "peer-auto-tls",
              "give certificates with --peer-cert-file, --peer-key-file and"
                  + " --peer-trusted-ca-file"),
          Map.entry(
              "client-cert-allowed-hostname", "only --trusted-ca-file limits who may connect"),
          Map.entry("peer-crl-file", "use a dedicated CA for the cluster"),
          Map.entry("peer-cert-allowed-cn", "use a dedicated CA for the cluster"),
          Map.entry("peer-cert-allowed-hostname", "use a dedicated CA for the cluster"),
          Map.entry("discovery", "name the members with --initial-cluster"),
          Map.entry("discovery-srv", "name the members with --initial-cluster"),
          Map.entry("force-new-cluster", "docs/operations.md shows how to restore a cluster"),
          Map.entry("proxy", "clients may connect to any member"));

  private static final Pattern FLAG =
      Pattern.compile("--?([a-z0-9][a-z0-9-]*)(?:=(.*))?", Pattern.DOTALL);

  /** A line of the configuration file: indentation, name and value. */
  private static final Pattern SETTING = Pattern.compile("( *)([A-Za-z0-9-]+):(?:\\s+(.*))?");

  private static final String ENVIRONMENT = "ETCD_";

  private final Map<String, String> given = new HashMap<>();
  private final Set<String> ignored = new TreeSet<>();

  private EtcdFlags() {}

  /**
   * @throws CommandFailedException if a flag is unknown, unsupported or malformed
   */
  static EtcdFlags read(List<String> arguments, Map<String, String> environment) {
    EtcdFlags flags = new EtcdFlags();
    flags.readArguments(arguments);
    environment.forEach(
        (variable, value) -> {
          if (variable.startsWith(ENVIRONMENT)) {
            String name =
                variable.substring(ENVIRONMENT.length()).toLowerCase(Locale.ROOT).replace('_', '-');
            // Skip environment variables that have the ETCD_ prefix but are not etcd flags.
            if (isKnown(name) && !flags.given.containsKey(name) && !value.isEmpty()) {
              flags.set(name, value);
            }
          }
        });
    Optional<String> file = flags.text("config-file");
    if (file.isPresent()) {
      flags.given.clear();
      flags.ignored.clear();
      flags.readFile(Path.of(file.get()));
    }
    return flags;
  }

  private void readArguments(List<String> arguments) {
    for (int i = 0; i < arguments.size(); i++) {
      Matcher flag = FLAG.matcher(arguments.get(i));
      if (!flag.matches()) {
        throw new CommandFailedException(
            "\"" + arguments.get(i) + "\" is not an etcd flag; --help lists them");
      }
      String name = flag.group(1);
      String value = flag.group(2);
      boolean takesNext =
          value == null
              && !SWITCHES.contains(name)
              && i + 1 < arguments.size()
              && !arguments.get(i + 1).startsWith("-");
      if (takesNext) {
        value = arguments.get(++i);
      }
      if (value == null && VALUES.contains(name)) {
        throw new CommandFailedException("--" + name + " needs a value");
      }
      set(name, value == null ? "true" : value);
    }
  }

  private static boolean isKnown(String name) {
    return VALUES.contains(name)
        || SWITCHES.contains(name)
        || OBEYED.contains(name)
        || WITHOUT_EFFECT.contains(name)
        || name.startsWith("experimental-")
        || REFUSED.containsKey(name);
  }

  private void set(String name, String value) {
    if (!isKnown(name)) {
      throw new CommandFailedException("etcd has no flag --" + name + "; --help lists them");
    }
    if (VALUES.contains(name) || SWITCHES.contains(name)) {
      given.put(name, value);
    } else if (REFUSED.containsKey(name)) {
      if (!value.isEmpty() && !value.equals("false") && !value.equals("off")) {
        throw new CommandFailedException(
            "--" + name + " isn't supported here: " + REFUSED.get(name));
      }
    } else if (!OBEYED.contains(name)) {
      ignored.add("--" + name);
    }
  }

  /**
   * Parses the subset of YAML that etcd's sample file uses: scalar settings and two nested groups.
   */
  private void readFile(Path file) {
    List<String> lines;
    try {
      lines = Files.readAllLines(file);
    } catch (IOException e) {
      throw new CommandFailedException("--config-file " + file + " can't be read: " + e, e);
    }
    String group = "";
    for (int i = 0; i < lines.size(); i++) {
      String line = lines.get(i).replaceFirst("(^|\\s)#.*", "").stripTrailing();
      if (line.isBlank() || line.equals("---")) {
        continue;
      }
      Matcher setting = SETTING.matcher(line);
      if (!setting.matches()) {
        throw new CommandFailedException(
            file + ":" + (i + 1) + ": must be a line like \"name: value\"");
      }
      String name = setting.group(2);
      String value = unquoted(setting.group(3) == null ? "" : setting.group(3).strip());
      if (setting.group(1).isEmpty()) {
        group = name.equals("peer-transport-security") ? "peer-" : "";
      }
      if (!name.endsWith("-transport-security") && !value.isEmpty()) {
        set(setting.group(1).isEmpty() ? name : group + name, value);
      }
    }
  }

  private static String unquoted(String value) {
    boolean isQuoted =
        value.length() > 1
            && (value.startsWith("'") || value.startsWith("\""))
            && value.endsWith(value.substring(0, 1));
    return isQuoted ? value.substring(1, value.length() - 1) : value;
  }

  /** Returns the sorted names of the flags that were specified but have no effect. */
  List<String> ignored() {
    return List.copyOf(ignored);
  }

  Optional<String> text(String name) {
    return Optional.ofNullable(given.get(name)).filter(value -> !value.isEmpty());
  }

  Optional<Path> file(String name) {
    return text(name).map(Path::of);
  }

  boolean isOn(String name) {
    return text(name).filter(value -> !value.equals("false")).isPresent();
  }

  Optional<Long> number(String name) {
    return text(name)
        .map(
            value -> {
              try {
                return Long.valueOf(value);
              } catch (NumberFormatException e) {
                throw new CommandFailedException(
                    "--" + name + ": " + value + " is not a number", e);
              }
            });
  }

  /** Returns the elements of a comma-separated flag. */
  List<String> list(String name) {
    return text(name).map(value -> List.of(value.strip().split("\\s*,\\s*"))).orElse(List.of());
  }
}
