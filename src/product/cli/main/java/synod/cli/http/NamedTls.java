package synod.cli.http;

import java.security.SecureRandom;
import javax.net.ssl.KeyManager;
import javax.net.ssl.SSLContext;
import javax.net.ssl.SSLContextSpi;
import javax.net.ssl.SSLEngine;
import javax.net.ssl.SSLParameters;
import javax.net.ssl.SSLServerSocketFactory;
import javax.net.ssl.SSLSessionContext;
import javax.net.ssl.SSLSocketFactory;
import javax.net.ssl.TrustManager;

/**
 * Makes the JDK's HTTP client verify a host name although its URLs have IP addresses. Setting only
 * the server name of the handshake would not be enough, because the JDK then also accepts a
 * certificate that is valid for the address alone.
 */
final class NamedTls extends SSLContextSpi {
  private final SSLContext context;
  private final String name;

  private NamedTls(SSLContext context, String name) {
    this.context = context;
    this.name = name;
  }

  /** Returns a context whose engines take every server for the named host. */
  static SSLContext of(SSLContext context, String name) {
    return new SSLContext(
        new NamedTls(context, name), context.getProvider(), context.getProtocol()) {};
  }

  @Override
  protected SSLEngine engineCreateSSLEngine(String address, int port) {
    return context.createSSLEngine(name, port);
  }

  @Override
  protected SSLEngine engineCreateSSLEngine() {
    return context.createSSLEngine(name, -1);
  }

  /** The HTTP client applies these parameters to each engine, including their server names. */
  @Override
  protected SSLParameters engineGetDefaultSSLParameters() {
    SSLEngine engine = engineCreateSSLEngine();
    engine.setUseClientMode(true);
    return engine.getSSLParameters();
  }

  @Override
  protected SSLParameters engineGetSupportedSSLParameters() {
    return engineGetDefaultSSLParameters();
  }

  @Override
  protected SSLSessionContext engineGetClientSessionContext() {
    return context.getClientSessionContext();
  }

  @Override
  protected SSLSessionContext engineGetServerSessionContext() {
    return context.getServerSessionContext();
  }

  @Override
  protected void engineInit(KeyManager[] keys, TrustManager[] trust, SecureRandom random) {
    throw new UnsupportedOperationException("the context is already initialized");
  }

  @Override
  protected SSLSocketFactory engineGetSocketFactory() {
    throw new UnsupportedOperationException("the HTTP client uses engines, not sockets");
  }

  @Override
  protected SSLServerSocketFactory engineGetServerSocketFactory() {
    throw new UnsupportedOperationException("the HTTP client uses engines, not sockets");
  }
}
