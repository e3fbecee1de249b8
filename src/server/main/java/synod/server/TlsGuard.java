package synod.server;

import io.netty.channel.Channel;
import io.netty.channel.ChannelHandlerContext;
import io.vertx.core.Handler;
import io.vertx.core.http.ClientAuth;
import io.vertx.core.http.HttpConnection;
import io.vertx.core.http.HttpServer;
import io.vertx.core.http.HttpServerOptions;
import io.vertx.core.http.HttpServerRequest;
import io.vertx.core.http.impl.HttpServerConnection;
import io.vertx.core.net.JdkSSLEngineOptions;
import io.vertx.core.net.KeyCertOptions;
import io.vertx.core.net.TrustOptions;
import java.security.cert.Certificate;
import java.security.cert.CertificateException;
import java.security.cert.X509Certificate;
import java.util.Arrays;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import javax.net.ssl.SSLPeerUnverifiedException;
import javax.net.ssl.SSLSession;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;
import synod.node.security.ClientTls;

/**
 * Applies {@link ClientTls} to a server, and disconnects clients whose certificates are no longer
 * trusted. The handshake alone is not sufficient: a resumed session skips the certificate check,
 * and a connection may stay open for months. Confined to the event loop.
 */
public final class TlsGuard {
  private static final Logger LOG = LoggerFactory.getLogger(TlsGuard.class);

  /** Interval between checks of connections that send no requests, such as watch connections. */
  private static final long CHECK_EVERY_MILLIS = 1_000;

  /**
   * The last successful check of a connection. Renegotiation can replace the connection's TLS
   * session.
   */
  private record Checked(SSLSession session, Object trustVersion) {}

  private final ClientTls tls;
  private final Map<HttpConnection, Checked> checked = new HashMap<>();

  private TlsGuard(ClientTls tls) {
    this.tls = tls;
  }

  /**
   * Creates a server that does not listen yet. May be called from any thread.
   *
   * @param options with {@link ClientAuth#REQUEST} if clients may present an optional certificate
   * @param tls empty for a server without TLS
   */
  public static HttpServer server(
      EventLoop loop,
      HttpServerOptions options,
      Optional<ClientTls> tls,
      Handler<HttpServerRequest> requests) {
    tls.ifPresent(settings -> apply(settings, options));
    HttpServer server = loop.vertx().createHttpServer(options);
    if (tls.isEmpty() || options.getClientAuth() == ClientAuth.NONE) {
      return server.requestHandler(requests);
    }
    TlsGuard guard = new TlsGuard(tls.get());
    loop.vertx().setPeriodic(CHECK_EVERY_MILLIS, timer -> loop.execute(guard::checkAll));
    return server.requestHandler(
        request -> {
          if (guard.admits(request.connection())) {
            requests.handle(request);
          }
        });
  }

  private static void apply(ClientTls tls, HttpServerOptions options) {
    options
        .setSsl(true)
        .setEnabledSecureTransportProtocols(tls.policy().protocols())
        .setKeyCertOptions(KeyCertOptions.wrap(tls.keys()))
        .setTrustOptions(TrustOptions.wrap(tls))
        // A burst of handshakes, for example after a restart, must not delay other clients.
        .setSslEngineOptions(new JdkSSLEngineOptions().setUseWorkerThread(true));
    tls.policy().cipherSuites().forEach(options::addEnabledCipherSuite);
    if (tls.policy().requiresCertificate()) {
      options.setClientAuth(ClientAuth.REQUIRED);
    } else if (!tls.hasCa()) {
      options.setClientAuth(ClientAuth.NONE);
    }
  }

  private void checkAll() {
    List.copyOf(checked.keySet()).forEach(this::admits);
  }

  /** Returns whether the connection may be used, and closes the connection if not. */
  private boolean admits(HttpConnection connection) {
    Checked now = new Checked(connection.sslSession(), tls.trustVersion());
    Checked before = checked.get(connection);
    if (now.session == null) {
      return false; // The connection is closed already.
    }
    if (before != null
        && before.session == now.session
        && before.trustVersion.equals(now.trustVersion)) {
      return true;
    }
    Channel channel = ((HttpServerConnection) connection).channelHandlerContext().channel();
    try {
      Certificate[] chain = now.session.getPeerCertificates();
      tls.checkClientTrusted(
          Arrays.copyOf(chain, chain.length, X509Certificate[].class), "UNKNOWN");
    } catch (SSLPeerUnverifiedException e) {
      // The handshake has already refused a client that lacks a required certificate.
    } catch (CertificateException e) {
      if (before != null) {
        LOG.info("closed the connection from {}: {}", channel.remoteAddress(), e.getMessage());
      }
      // Close the channel directly, because Vert.x would let open calls finish first.
      Optional.ofNullable(channel.pipeline().firstContext())
          .ifPresent(ChannelHandlerContext::close);
      return false;
    }
    if (checked.put(connection, now) == null) {
      channel.closeFuture().addListener(closed -> checked.remove(connection));
    }
    return true;
  }
}
