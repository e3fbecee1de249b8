package synod.node.security;

import akka.actor.ActorSystem;
import akka.remote.artery.tcp.SSLEngineProvider;
import java.io.IOException;
import java.time.Duration;
import javax.net.ssl.SSLEngine;
import javax.net.ssl.SSLSession;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;
import scala.Option;

/**
 * TLS between nodes. Reads the files again when a connection is made, every few seconds at most;
 * files that can't be used leave the ones before in use, where Akka's own provider would refuse all
 * connections. Checks that both certificates have a name in common. Made by Akka, by name.
 */
public final class ReloadingSslEngines implements SSLEngineProvider {
  private static final Logger LOG = LoggerFactory.getLogger(ReloadingSslEngines.class);
  private static final long READ_EVERY_NANOS = Duration.ofSeconds(10).toNanos();

  private final Tls tls;
  private volatile long readAt = System.nanoTime();

  public ReloadingSslEngines(ActorSystem system) throws IOException {
    tls = Tls.ofAkkaSettings(system.settings().config());
  }

  @Override
  public SSLEngine createServerSSLEngine(String hostname, int port) {
    return latest().engine(hostname, port, false);
  }

  @Override
  public SSLEngine createClientSSLEngine(String hostname, int port) {
    return latest().engine(hostname, port, true);
  }

  @Override
  public Option<Throwable> verifyClientSession(String hostname, SSLSession session) {
    return tls.problemWith(session);
  }

  @Override
  public Option<Throwable> verifyServerSession(String hostname, SSLSession session) {
    return tls.problemWith(session);
  }

  private Tls latest() {
    long now = System.nanoTime();
    if (now - readAt > READ_EVERY_NANOS) {
      readAt = now;
      try {
        tls.renew();
      } catch (IOException e) {
        // The node's Renewal says it where people see it.
        LOG.debug("the files for TLS can't be used, those read before stay in use", e);
      }
    }
    return tls;
  }
}
