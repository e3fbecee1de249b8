package synod.node.config;

import java.io.IOException;
import java.net.InetAddress;
import java.net.InetSocketAddress;
import java.net.ServerSocket;
import java.net.UnknownHostException;
import java.time.Duration;
import java.util.Optional;
import java.util.concurrent.locks.LockSupport;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/** Checks whether a node can listen at its addresses. */
public final class Addresses {
  private static final Logger LOG = LoggerFactory.getLogger(Addresses.class);

  /** Java itself caches for 10 s that a name is unknown. */
  private static final Duration NAME_PATIENCE = Duration.ofSeconds(30);

  private static final Duration NAME_POLL = Duration.ofMillis(500);

  private Addresses() {}

  /** Detects the most common mistake, a node that runs already, before anything is started. */
  public static void check(NodeConfig.Node self, boolean servesHttp) {
    awaitName(self);
    whyTaken(self.host(), self.akkaPort())
        .ifPresent(why -> refuse(self, "akka-port", self.akkaPort(), why));
    if (servesHttp) {
      whyTaken(self.host(), self.httpPort())
          .ifPresent(why -> refuse(self, "http-port", self.httpPort(), why));
    }
  }

  private static void refuse(NodeConfig.Node self, String setting, int port, String why) {
    throw new StartException(
        self.name()
            + " can't listen on "
            + Hosts.withPort(self.host(), port)
            + ", its host and "
            + setting
            + " in cluster.conf or in synod.listen: "
            + why);
  }

  /**
   * Waits until the host's name can be resolved: right after a machine has started, its own name
   * may not be known yet.
   */
  private static void awaitName(NodeConfig.Node self) {
    long deadline = System.nanoTime() + NAME_PATIENCE.toNanos();
    for (boolean said = false; !isKnown(self.host()); said = true) {
      if (System.nanoTime() - deadline > 0) {
        throw new StartException(
            self.name()
                + " can't listen on "
                + self.host()
                + ": no name server knows this host, nor does this machine; synod.listen.host may"
                + " name another, as 0.0.0.0");
      }
      if (!said) {
        LOG.warn("waits until its host {} is known, and serves nobody until then", self.host());
      }
      LockSupport.parkNanos(NAME_POLL.toNanos());
    }
  }

  private static boolean isKnown(String host) {
    return !new InetSocketAddress(host, 0).isUnresolved();
  }

  /** The reason why this address can't be listened on; empty if it can. */
  public static Optional<String> whyTaken(String host, int port) {
    try (ServerSocket socket = new ServerSocket()) {
      socket.setReuseAddress(true);
      socket.bind(new InetSocketAddress(InetAddress.getByName(host), port));
      return Optional.empty();
    } catch (UnknownHostException e) {
      return Optional.of("unknown host");
    } catch (IOException e) {
      return Optional.of(e.getMessage());
    }
  }
}
