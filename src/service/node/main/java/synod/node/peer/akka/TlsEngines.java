package synod.node.peer.akka;

import akka.actor.setup.ActorSystemSetup;
import akka.remote.artery.tcp.SSLEngineProvider;
import akka.remote.artery.tcp.SSLEngineProviderSetup;
import javax.net.ssl.SSLEngine;
import javax.net.ssl.SSLException;
import javax.net.ssl.SSLSession;
import scala.Option;
import synod.logging.Log;
import synod.node.security.Tls;
import synod.platform.concurrent.Causes;

/**
 * Provides Akka's TLS engines for peer connections, and verifies the peer's certificate. Akka may
 * call this class on the node's loop, so it never reads a file: it uses the contents that the node
 * has loaded last. Thread-safe.
 */
final class TlsEngines implements SSLEngineProvider {
  /** An unauthenticated client can connect many times per second, so the limit is low. */
  private final Log refusals = Log.limited(TlsEngines.class, 1);

  private final Tls tls;

  TlsEngines(Tls ofPeerPort) {
    tls = ofPeerPort.forAnotherPort();
  }

  /** Adds these engines to the setup of an actor system. */
  static ActorSystemSetup addTo(ActorSystemSetup setup, Tls ofPeerPort) {
    return setup.and(SSLEngineProviderSetup.create(system -> new TlsEngines(ofPeerPort)));
  }

  /**
   * Akka does not reveal from where a peer connects. The peer port checks that address instead, and
   * a role accepts a message from Akka only with a ticket that was issued there.
   */
  @Override
  public SSLEngine createServerSSLEngine(String hostname, int port) {
    return tls.acceptingEngine(this::refused);
  }

  private void refused(Throwable reason) {
    refusals.warn(
        "a connection to the akka-port is closed, because TLS failed: {}. Only the other nodes should reach this port",
        Causes.printable(reason));
  }

  @Override
  public SSLEngine createClientSSLEngine(String hostname, int port) {
    return tls.engine(hostname, port, true);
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
}
