package synod.node.config;

import com.typesafe.config.Config;
import com.typesafe.config.ConfigFactory;
import java.util.HashMap;
import java.util.Map;
import java.util.Optional;
import java.util.regex.Pattern;
import java.util.stream.Stream;
import synod.logging.Log;
import synod.membership.Hosts;
import synod.membership.Member;
import synod.paxos.Role;

/** Reads the transport and Akka's port, and derives the settings of the node's actor system. */
public final class AkkaSettings {
  /** The setting that chooses how Paxos messages travel: {@code akka} or {@code direct}. */
  public static final String TRANSPORT = "synod.transport";

  private static final Log LOG = Log.of(AkkaSettings.class);
  private static final String LISTEN_PORT = "synod.listen.akka-port";
  private static final String CANONICAL = "akka.remote.artery.canonical";
  private static final String BIND = "akka.remote.artery.bind";
  private static final String ROLES = "akka.cluster.roles";
  private static final String PROVIDER = "akka.actor.provider";
  static final String DRAIN_TIMEOUT =
      "akka.coordinated-shutdown.phases.before-service-unbind.timeout";

  private AkkaSettings() {}

  /** Whether a configuration chooses the transport {@code akka}. */
  public static boolean usesAkka(Config config) {
    return config.getString(TRANSPORT).equals("akka");
  }

  /** Whether an actor system with this configuration has an {@code akka-port} other than 0. */
  public static boolean hasFixedPort(Config akka) {
    return akka.getInt(CANONICAL + ".port") != 0;
  }

  /** Reports invalid settings, and settings of Akka that are fixed. */
  static void check(Settings settings, Config config) {
    settings.text(TRANSPORT, Pattern.compile("akka|direct"), "akka or direct");
    settings.integer(LISTEN_PORT, 0, 65535);
    AkkaOverrides.check(settings, config);
  }

  /**
   * @param akkaPort the node's advertised Akka port; 0 for any free port
   */
  static Config derive(Config config, NodeConfig node, int akkaPort) {
    Map<String, Object> derived = new HashMap<>();
    derived.put(DRAIN_TIMEOUT, node.timing().drainTime().plus(NodeConfig.SHUTDOWN_STEP_TIMEOUT));
    derived.put(PROVIDER, usesAkka(config) ? "cluster" : "local");
    if (usesAkka(config)) {
      Member self = node.self();
      int listenPort = config.getInt(LISTEN_PORT);
      derived.put(CANONICAL + ".hostname", Hosts.bracketed(self.host()));
      derived.put(CANONICAL + ".port", akkaPort);
      derived.put(BIND + ".port", listenPort == 0 ? akkaPort : listenPort);
      derived.put(ROLES, self.roles().stream().map(Role::label).sorted().toList());
      derived.put(ConfigReader.FINGERPRINT, node.fingerprint());
    }
    return ConfigFactory.parseMap(derived, "derived from synod").withFallback(config);
  }

  /**
   * Returns the settings for one start of a node that uses Akka. If Akka's port is taken, the node
   * uses a free port, because Akka must never prevent a start.
   *
   * @param akka from {@link ConfigReader#akkaConfig}
   * @param role a further role of this member of the Akka cluster
   */
  public static Config forStart(Config akka, NodeConfig node, String role) {
    Map<String, Object> changed = new HashMap<>();
    changed.put(ROLES, Stream.concat(akka.getStringList(ROLES).stream(), Stream.of(role)).toList());
    String host = Addresses.bindable(node.listening().host());
    changed.put(BIND + ".hostname", host);
    int port = akka.getInt(BIND + ".port");
    Optional<String> taken = Addresses.whyTaken(host, port);
    if (taken.isPresent()) {
      LOG.warn(
          "Akka cannot listen on {}, its akka-port, and uses a free port instead: {}",
          Hosts.withPort(host, port),
          taken.get());
      changed.put(CANONICAL + ".port", 0);
      changed.put(BIND + ".port", 0);
    }
    return ConfigFactory.parseMap(changed, "derived from synod").withFallback(akka);
  }
}
