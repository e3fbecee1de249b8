package synod.node.config;

import java.io.IOException;
import java.net.InetAddress;
import java.net.InetSocketAddress;
import java.net.NetworkInterface;
import java.net.ServerSocket;
import java.net.SocketException;
import java.time.Duration;
import java.util.Locale;
import java.util.Optional;
import java.util.function.Function;
import java.util.stream.Collectors;
import synod.logging.Log;
import synod.membership.Hosts;
import synod.membership.Member;
import synod.platform.concurrent.Causes;
import synod.platform.concurrent.Poll;

/** Checks whether a node can bind its addresses. */
public final class Addresses {
  private static final Log LOG = Log.of(Addresses.class);

  /** How long to wait for DNS. Exceeds the 10 s for which the JVM caches a failed lookup. */
  private static final Duration DNS_TIMEOUT = Duration.ofSeconds(30);

  private static final Duration DNS_POLL = Duration.ofMillis(500);

  private static final String LISTEN_HOST = "synod.listen.host";
  private static final String ALL_ADDRESSES = "0.0.0.0";

  private Addresses() {}

  /**
   * Chooses the address on which a starting node listens, and checks it with {@link #awaitFree}.
   * Blocks while the choice depends on a host name that does not resolve.
   *
   * @return the configuration with that address
   */
  public static NodeConfig choose(NodeConfig given, boolean servesHttp) {
    NodeConfig config = given;
    if (!given.usesEtcdFlags()) {
      awaitName(given.listening(), LISTEN_HOST);
      config = awaitReachable(given, Addresses::lookUp);
    }
    awaitFree(config, servesHttp);
    return config;
  }

  /** Fails early if a port is in use, which usually means that the node is already running. */
  public static void awaitFree(NodeConfig config, boolean servesHttp) {
    Member self = config.listening();
    if (config.usesEtcdFlags()) {
      // The client URLs have their own hosts, so the etcd command checks them.
      awaitName(self, "--listen-peer-urls");
      requireFree(self.name(), self.host(), self.peerPort(), "from --listen-peer-urls");
      return;
    }
    awaitName(self, LISTEN_HOST);
    String files = " in cluster.conf or in synod.listen";
    requireFree(self.name(), self.host(), self.peerPort(), "its host and peer-port" + files);
    if (servesHttp) {
      requireFree(self.name(), self.host(), self.clientPort(), "its host and client-port" + files);
    }
  }

  /**
   * Checks that the other members can reach the node, as far as their names resolve now.
   *
   * @throws ConfigurationException if the node's host is a loopback address or {@code localhost},
   *     although another member is on another machine
   */
  public static void requireReachable(NodeConfig config) {
    reachable(config, Addresses::lookUp);
  }

  /** Repeats {@link #reachable} until it has an answer, or the thread is interrupted. */
  static NodeConfig awaitReachable(
      NodeConfig config, Function<String, Optional<InetAddress>> resolve) {
    Optional<NodeConfig> chosen = reachable(config, resolve);
    while (chosen.isEmpty()) {
      LOG.warn(
          "waiting for these host names to resolve before it starts: {}. Its own name {} leads to a loopback address,"
              + " and without TLS and tokens it listens on all addresses only if a member is on another machine."
              + " To start at once, set {} to an IP address",
          config.nodes().stream()
              .map(Member::host)
              .distinct()
              .filter(host -> resolve.apply(host).isEmpty())
              .collect(Collectors.joining(", ")),
          config.self().host(),
          LISTEN_HOST);
      chosen =
          Poll.repeat(
              DNS_TIMEOUT,
              DNS_POLL,
              () -> {
                if (Thread.currentThread().isInterrupted()) {
                  throw new StartException(
                      config.self().name() + " was interrupted while it waited for host names");
                }
                return reachable(config, resolve);
              },
              Optional::isPresent);
    }
    return chosen.get();
  }

  /**
   * Returns a configuration with which members on other machines can reach the node. Debian's
   * installer maps a machine's own name to 127.0.1.1, so a node whose name leads to a loopback
   * address listens on all addresses if another member is on another machine. A {@code
   * synod.listen.host} that differs from the node's host is kept, since a proxy may forward to it.
   *
   * <p>A member whose name does not resolve may be anywhere. A node with TLS and tokens then
   * listens on all addresses, which exposes nothing unprotected. Any other node must not guess.
   *
   * @return empty if the answer depends on a name that does not resolve
   */
  static Optional<NodeConfig> reachable(
      NodeConfig config, Function<String, Optional<InetAddress>> resolve) {
    Member self = config.self();
    if (!config.listening().host().equals(self.host())) {
      return Optional.of(config);
    }
    Optional<InetAddress> own = resolve.apply(self.host());
    if (own.filter(InetAddress::isLoopbackAddress).isEmpty()) {
      return own.map(routable -> config);
    }
    boolean mayWiden = !SecurityReader.isLoopback(self.host());
    boolean isAnyUnknown = false;
    for (Member other : config.nodes()) {
      Optional<InetAddress> address = resolve.apply(other.host());
      isAnyUnknown |= address.isEmpty();
      if (address.filter(Addresses::isRemote).isPresent()) {
        if (!mayWiden) {
          throw unreachable(self, other);
        }
        return Optional.of(config.listeningOn(ALL_ADDRESSES));
      }
    }
    if (!isAnyUnknown || !mayWiden) {
      return Optional.of(config);
    }
    NodeConfig.Security security = config.security();
    return security.tls().isPresent() && security.tokens().isPresent()
        ? Optional.of(config.listeningOn(ALL_ADDRESSES))
        : Optional.empty();
  }

  private static ConfigurationException unreachable(Member self, Member remote) {
    return new ConfigurationException(
        ConfigProblem.of(
            ClusterReader.NODES,
            String.format(
                Locale.ROOT,
                "%s would listen only on the loopback address %s, which %s at %s cannot reach. Set its host to the address of this machine in the network",
                self.name(),
                self.host(),
                remote.name(),
                remote.host())));
  }

  private static boolean isRemote(InetAddress address) {
    try {
      return !address.isLoopbackAddress() && NetworkInterface.getByInetAddress(address) == null;
    } catch (SocketException noInterfaces) {
      return true; // No interface is known to have the address, as before the network is up.
    }
  }

  /**
   * Fails if an address cannot be bound. A host name that does not resolve yet passes the check.
   *
   * @param source where the operator has set the address
   */
  public static void requireFree(String node, String host, int port, String source) {
    Optional<String> why = isKnown(host) ? whyTaken(host, port) : Optional.empty();
    if (why.isPresent()) {
      throw new StartException(
          node
              + " cannot listen on "
              + Hosts.withPort(host, port)
              + ", "
              + source
              + ": "
              + why.get());
    }
  }

  /**
   * Waits until the host name resolves. Right after boot, a machine's own name may not resolve yet.
   */
  private static void awaitName(Member self, String setting) {
    if (isKnown(self.host())) {
      return;
    }
    LOG.warn("waiting for its host name {} to resolve before it starts", self.host());
    if (!Poll.until(DNS_TIMEOUT, DNS_POLL, () -> isKnown(self.host()))) {
      throw new StartException(
          self.name()
              + " cannot listen on "
              + self.host()
              + ": the host name does not resolve; "
              + setting
              + " can set another address, such as 0.0.0.0");
    }
  }

  /**
   * Returns the host to which a socket binds in order to listen on the given one. Java refuses
   * {@code ::} where IPv6 is off, whereas its {@code 0.0.0.0} includes IPv6 where that is on.
   */
  public static String bindable(String host) {
    return Hosts.bare(host).matches("[0:]*:[0:]*") ? ALL_ADDRESSES : host;
  }

  private static boolean isKnown(String host) {
    return lookUp(host).isPresent();
  }

  private static Optional<InetAddress> lookUp(String host) {
    return Optional.ofNullable(new InetSocketAddress(host, 0).getAddress());
  }

  /** Returns why this address cannot be bound, or empty if it can. */
  public static Optional<String> whyTaken(String host, int port) {
    try (ServerSocket socket = new ServerSocket()) {
      socket.setReuseAddress(true);
      socket.bind(new InetSocketAddress(InetAddress.getByName(bindable(host)), port));
      return Optional.empty();

    } catch (IOException e) {
      return Optional.of(Causes.message(e));
    }
  }
}
