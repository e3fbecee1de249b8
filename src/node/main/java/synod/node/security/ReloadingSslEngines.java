package synod.node.security;

import akka.actor.ActorSystem;
import akka.remote.artery.tcp.SSLEngineProvider;
import java.io.IOException;
import java.time.Duration;
import javax.net.ssl.SSLEngine;
import javax.net.ssl.SSLException;
import javax.net.ssl.SSLSession;
import scala.Option;
import synod.concurrent.Causes;
import synod.log.Log;

/**
 * Provides Akka's TLS engines for peer connections, and verifies the peer's certificate. The TLS
 * files are reloaded when a connection is opened, at most every 10 seconds. If the new files are
 * invalid, the previous contents stay in use; Akka's own provider would refuse all connections.
 * Akka instantiates this class by reflection.
 */
public final class ReloadingSslEngines implements SSLEngineProvider {
  private static final Log LOG = Log.of(ReloadingSslEngines.class);
  private static final long READ_EVERY_NANOS = Duration.ofSeconds(10).toNanos();

  /** A stranger can connect many times per second, so the limit is low. */
  private final Log refusals = Log.limited(ReloadingSslEngines.class, 1);

  private final Tls tls;
  private volatile long readAt = System.nanoTime();

  public ReloadingSslEngines(ActorSystem system) throws IOException {
    this(TlsSettings.ofAkka(system.settings().config()));
  }

  ReloadingSslEngines(TlsSettings settings) throws IOException {
    tls = new Tls(settings);
  }

  /**
   * Akka does not reveal from where a peer connects. The peer port checks that address instead, and
   * a role accepts a message from Akka only with a ticket that was issued there.
   */
  @Override
  public SSLEngine createServerSSLEngine(String hostname, int port) {
    return latest().acceptingEngine(this::refused);
  }

  private void refused(Throwable reason) {
    refusals.warn(
        "a connection to the akka-port is closed, because TLS failed: {}. Only the other nodes should reach this port",
        Causes.printable(reason));
  }

  @Override
  public SSLEngine createClientSSLEngine(String hostname, int port) {
    return latest().engine(hostname, port, true);
  }

  @Override
  public Option<Throwable> verifyClientSession(String hostname, SSLSession session) {
    return problemWith(session);
  }

  @Override
  public Option<Throwable> verifyServerSession(String hostname, SSLSession session) {
    Option<Throwable> problem = problemWith(session);
    if (problem.isDefined()) {
      refused(problem.get());
    }
    return problem;
  }

  private Option<Throwable> problemWith(SSLSession session) {
    try {
      tls.check(session);
      return Option.empty();
    } catch (SSLException e) {
      return Option.apply(e);
    }
  }

  private Tls latest() {
    long now = System.nanoTime();
    if (now - readAt > READ_EVERY_NANOS) {
      readAt = now;
      try {
        tls.renew();
      } catch (IOException e) {
        // The node's periodic reload reports this error to the operator.
        LOG.debug("the TLS files are invalid, so the previous files stay in use", e);
      }
    }
    return tls;
  }
}
