package synod.node.config;

import java.io.IOException;
import java.net.InetAddress;
import java.net.InetSocketAddress;
import java.net.NetworkInterface;
import java.net.ServerSocket;
import java.net.SocketException;
import java.time.Duration;
import java.util.List;
import java.util.Locale;
import java.util.Optional;
import java.util.function.Function;
import synod.concurrent.Causes;
import synod.concurrent.Poll;
import synod.log.Log;
import synod.membership.Hosts;
import synod.membership.Member;

/** Checks whether a node can bind its addresses. */
public final class Addresses {
  private static final Log LOG = Log.of(Addresses.class);

  /** How long to wait for DNS. Exceeds the 10 s for which the JVM caches a failed lookup. */
  private static final Duration DNS_TIMEOUT = Duration.ofSeconds(30);

  private static final Duration DNS_POLL = Duration.ofMillis(500);

  private Addresses() {}

  /**
   * Chooses the address on which a starting node listens, and fails early if a port is in use,
   * which usually means that the node is already running.
   *
   * @return the configuration with that address
   */
  public static NodeConfig choose(NodeConfig given, boolean servesHttp) {
    if (given.usesEtcdFlags()) {
      // The client URLs have their own hosts, so the etcd command checks them.
      Member self = given.listening();
      awaitName(self, "--listen-peer-urls");
      requireFree(self.name(), self.host(), self.peerPort(), "from --listen-peer-urls");
      return given;
    }
    awaitName(given.listening(), "synod.listen.host");
    NodeConfig config = reachable(given);
    Member self = config.listening();
    String files = " in cluster.conf or in synod.listen";
    requireFree(self.name(), self.host(), self.peerPort(), "its host and peer-port" + files);
    if (servesHttp) {
      requireFree(self.name(), self.host(), self.clientPort(), "its host and client-port" + files);
    }
    return config;
  }

  /**
   * Returns a configuration with which members on other machines can reach the node. Debian's
   * installer maps a machine's own name to 127.0.1.1, so a node whose name leads to a loopback
   * address listens on all addresses. That exposes nothing unprotected, because a node with a host
   * name needs TLS and tokens anyway. A {@code synod.listen.host} that differs from the node's host
   * is kept, since a proxy may forward to it.
   *
   * @throws ConfigurationException if the node's host is a loopback address or {@code localhost},
   *     although another member is on another machine
   */
  public static NodeConfig reachable(NodeConfig config) {
    return reachable(
        config, host -> Optional.ofNullable(new InetSocketAddress(host, 0).getAddress()));
  }

  static NodeConfig reachable(NodeConfig config, Function<String, Optional<InetAddress>> resolve) {
    Member self = config.self();
    if (!config.listening().host().equals(self.host())
        || resolve.apply(self.host()).filter(InetAddress::isLoopbackAddress).isEmpty()) {
      return config;
    }
    Member remote =
        config.nodes().stream()
            .filter(other -> resolve.apply(other.host()).filter(Addresses::isRemote).isPresent())
            .findFirst()
            .orElse(null);
    if (remote == null) {
      return config;
    } else if (!SecurityReader.isLoopback(self.host())) {
      return config.listeningOn("0.0.0.0");
    }
    throw new ConfigurationException(
        List.of(
            String.format(
                Locale.ROOT,
                "synod.cluster.nodes: %s would listen only on the loopback address %s, which %s at %s cannot reach. Set its host to the address of this machine in the network",
                self.name(),
                self.host(),
                remote.name(),
                remote.host())));
  }

  private static boolean isRemote(InetAddress address) {
    try {
      return !address.isLoopbackAddress() && NetworkInterface.getByInetAddress(address) == null;
    } catch (SocketException unknown) {
      return false;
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
    return Hosts.bare(host).matches("[0:]*:[0:]*") ? "0.0.0.0" : host;
  }

  private static boolean isKnown(String host) {
    return !new InetSocketAddress(host, 0).isUnresolved();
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
