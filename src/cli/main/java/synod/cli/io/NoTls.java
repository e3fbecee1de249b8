package synod.cli.io;

import java.security.KeyManagementException;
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
 * A stub TLS context for plain HTTP. Java's HTTP client always requires a context, and the default
 * context loads all trusted CAs, which takes a fifth of a short command's run time.
 */
final class NoTls extends SSLContextSpi {
  static SSLContext context() {
    return new SSLContext(new NoTls(), null, "none") {};
  }

  private NoTls() {}

  @Override
  protected SSLParameters engineGetDefaultSSLParameters() {
    return new SSLParameters();
  }

  private static UnsupportedOperationException unused() {
    return new UnsupportedOperationException("this client is for plain HTTP");
  }

  @Override
  protected void engineInit(KeyManager[] keys, TrustManager[] trust, SecureRandom random)
      throws KeyManagementException {
    throw unused();
  }

  @Override
  protected SSLSocketFactory engineGetSocketFactory() {
    throw unused();
  }

  @Override
  protected SSLServerSocketFactory engineGetServerSocketFactory() {
    throw unused();
  }

  @Override
  protected SSLEngine engineCreateSSLEngine() {
    throw unused();
  }

  @Override
  protected SSLEngine engineCreateSSLEngine(String host, int port) {
    throw unused();
  }

  @Override
  protected SSLSessionContext engineGetServerSessionContext() {
    throw unused();
  }

  @Override
  protected SSLSessionContext engineGetClientSessionContext() {
    throw unused();
  }
}
