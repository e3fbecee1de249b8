package synod.node.peer.akka;

import akka.remote.artery.tcp.SSLEngineProvider;
import synod.node.security.Tls;

/** Gives the tests of certificates access to the TLS engines of Akka's port. */
public final class AkkaPort {
  private AkkaPort() {}

  public static SSLEngineProvider engines(Tls ofPeerPort) {
    return new TlsEngines(ofPeerPort);
  }
}
