package synod.net;

import io.netty.handler.ssl.ApplicationProtocolConfig;
import io.netty.handler.ssl.ClientAuth;
import io.netty.handler.ssl.OpenSsl;
import io.netty.handler.ssl.OpenSslContextOption;
import io.netty.handler.ssl.SslContext;
import io.netty.handler.ssl.SslContextBuilder;
import io.netty.handler.ssl.SslProvider;
import java.io.UncheckedIOException;
import java.security.PublicKey;
import java.security.cert.X509Certificate;
import java.security.interfaces.ECPublicKey;
import java.util.List;
import java.util.Optional;
import java.util.regex.Pattern;
import java.util.stream.Stream;
import javax.net.ssl.SSLException;
import synod.logging.Log;
import synod.node.security.ClientTls;
import synod.platform.concurrent.Causes;
import synod.platform.io.AnyKeyUsage;
import synod.platform.io.OwnCertificate;

/**
 * Supplies Netty's TLS context for the current certificate, CAs and revocation lists of a client
 * port. It uses BoringSSL, whose handshakes take a fraction of the JDK's time and need no warm-up,
 * unless that library cannot be loaded or cannot follow the settings. Not thread-safe.
 *
 * <p>All clients get the same provider, and none of them can change it. It follows from the node's
 * settings and files, so a renewal changes it only if the new files need another one.
 */
final class TlsContexts {
  private static final Log LOG = Log.of(TlsContexts.class);

  /**
   * Maximum number of sessions that are kept for clients that do not use session tickets. A session
   * retains up to 32 KiB of server names from its hello, and the JDK would keep 20,480 sessions.
   */
  private static final int CACHED_SESSIONS = 64;

  /** The JDK's limit on a certificate chain, which BoringSSL gets too. */
  private static final int MAX_CHAIN_BYTES = 32 << 10;

  /** BoringSSL always enables these cipher suites of TLS 1.3. */
  private static final List<String> TLS_13_SUITES =
      List.of("TLS_AES_128_GCM_SHA256", "TLS_AES_256_GCM_SHA384", "TLS_CHACHA20_POLY1305_SHA256");

  /**
   * BoringSSL's errors for a certificate that only the JDK accepts. Netty reports them only as part
   * of a message. A client whose kind of key is not offered sends an alert, or no certificate.
   */
  private static final Pattern UNSUPPORTED_CERTIFICATE =
      Pattern.compile(
          "KEY_USAGE_BIT_INCORRECT|ALERT_HANDSHAKE_FAILURE|PEER_DID_NOT_RETURN_A_CERTIFICATE");

  private record Built(OwnCertificate own, Object trustVersion, SslContext context) {}

  private final ClientTls settings;
  private final boolean offersHttp2;
  private Built latest;

  TlsContexts(ClientTls settings, boolean offersHttp2) {
    this.settings = settings;
    this.offersHttp2 = offersHttp2;
    latest = build();
  }

  /** Returns the context for a new connection. */
  SslContext current() {
    if (!latest.own().equals(settings.own())
        || !latest.trustVersion().equals(settings.trustVersion())) {
      latest = build();
    }
    return latest.context();
  }

  /** Returns advice for a handshake that may have failed only because the provider is BoringSSL. */
  static Optional<String> advice(Throwable failure) {
    return UNSUPPORTED_CERTIFICATE.matcher(Causes.message(failure)).find()
        ? Optional.of(
            "If the client has a certificate without the key usage digitalSignature, or with a key other than RSA, P-256 or P-384, restart the node with the JVM flag -Dio.netty.handler.ssl.noOpenSsl=true, for example in SYNOD_JAVA_OPTS. The JDK's slower TLS accepts such certificates")
        : Optional.empty();
  }

  private Built build() {
    OwnCertificate own = settings.own();
    Object trustVersion = settings.trustVersion();
    Optional<String> obstacle = whyNotBoringSsl(own);
    obstacle.ifPresent(
        why -> LOG.info("TLS for clients uses the JDK, which is slower than BoringSSL: {}", why));
    return new Built(
        own, trustVersion, build(own, obstacle.isEmpty() ? SslProvider.OPENSSL : SslProvider.JDK));
  }

  private SslContext build(OwnCertificate own, SslProvider provider) {
    ClientTls.Policy policy = settings.policy();
    SslContextBuilder builder =
        SslContextBuilder.forServer(own.key(), own.chain())
            .sslProvider(provider)
            // The key passes through a key store, and the default type would encrypt it slowly.
            .keyStoreType("JKS")
            .trustManager(settings)
            // A certificate that is not required can still identify a user.
            .clientAuth(
                policy.requiresCertificate()
                    ? ClientAuth.REQUIRE
                    : settings.hasCa() ? ClientAuth.OPTIONAL : ClientAuth.NONE)
            .protocols(policy.protocols())
            .ciphers(policy.cipherSuites().isEmpty() ? null : policy.cipherSuites())
            .sessionCacheSize(CACHED_SESSIONS)
            .option(OpenSslContextOption.MAX_CERTIFICATE_LIST_BYTES, MAX_CHAIN_BYTES);
    if (offersHttp2) {
      builder.applicationProtocolConfig(
          new ApplicationProtocolConfig(
              ApplicationProtocolConfig.Protocol.ALPN,
              ApplicationProtocolConfig.SelectorFailureBehavior.NO_ADVERTISE,
              ApplicationProtocolConfig.SelectedListenerFailureBehavior.ACCEPT,
              "h2",
              "http/1.1",
              "http/1.0"));
    }
    try {
      return builder.build();
    } catch (SSLException e) {
      throw new UncheckedIOException(own + " cannot be used for TLS: " + Causes.message(e), e);
    }
  }

  private Optional<String> whyNotBoringSsl(OwnCertificate own) {
    if (!OpenSsl.isAvailable()) {
      return Optional.of("its library is not loaded (" + OpenSsl.unavailabilityCause() + ")");
    }
    List<String> suites = settings.policy().cipherSuites();
    boolean restrictsTls13 =
        settings.policy().protocols().contains("TLSv1.3") && !suites.containsAll(TLS_13_SUITES);
    if (!suites.isEmpty()
        && (restrictsTls13 || !suites.stream().allMatch(OpenSsl::isCipherSuiteAvailable))) {
      return Optional.of("it does not support this list of cipher suites");
    }
    if (AnyKeyUsage.isNeededBy(own.chain().get(0))) {
      // The certificates of the clients were probably made in the same way.
      return Optional.of("the key usage of " + own + " lacks digitalSignature");
    }
    // The CAs are the only evidence of the kinds of keys that clients have.
    return Stream.concat(own.chain().stream(), Stream.of(settings.getAcceptedIssuers()))
            .map(X509Certificate::getPublicKey)
            .allMatch(TlsContexts::isCommon)
        ? Optional.empty()
        : Optional.of("it supports only RSA, P-256 and P-384 keys");
  }

  private static boolean isCommon(PublicKey key) {
    return key instanceof ECPublicKey curve
        ? curve.getParams().getCurve().getField().getFieldSize() <= 384
        : key.getAlgorithm().equals("RSA");
  }
}
