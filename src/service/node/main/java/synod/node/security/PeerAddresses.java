package synod.node.security;

import static java.util.concurrent.CompletableFuture.completedFuture;

import java.net.InetAddress;
import java.net.Socket;
import java.security.cert.CertificateException;
import java.security.cert.X509Certificate;
import java.util.List;
import java.util.Optional;
import java.util.Set;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.CompletionException;
import java.util.function.Supplier;
import java.util.stream.Stream;
import javax.net.ssl.SSLEngine;
import javax.net.ssl.X509ExtendedTrustManager;
import synod.node.security.TlsSettings.AddressCheck;
import synod.platform.io.HostLookups;

/**
 * Compares a peer's certificate with the peer's address, after the CA has been checked. The host
 * that this node dials is compared during the handshake. The source of an incoming connection may
 * need name lookups, so {@link #checkSource} compares it after the handshake. Thread-safe.
 */
final class PeerAddresses extends X509ExtendedTrustManager {
  private final X509ExtendedTrustManager cas;
  private final AddressCheck check;

  PeerAddresses(X509ExtendedTrustManager cas, AddressCheck check) {
    this.cas = cas;
    this.check = check;
  }

  @Override
  public void checkServerTrusted(X509Certificate[] chain, String type, SSLEngine engine)
      throws CertificateException {
    cas.checkServerTrusted(chain, type, engine);
    String host = engine.getPeerHost();
    if (host != null && check != AddressCheck.OFF && !isValidFor(chain[0], host)) {
      throw new CertificateException(
          refusal(
              chain[0], host, "at which this node reaches it; add that host to the certificate"));
    }
  }

  @Override
  public void checkClientTrusted(X509Certificate[] chain, String type, SSLEngine engine)
      throws CertificateException {
    KnownAlgorithms.require(chain);
    cas.checkClientTrusted(chain, type, engine);
  }

  /**
   * Checks that a certificate may be used from an address. As in etcd, a certificate that names no
   * host may be used from any address.
   *
   * @param peerHosts the hosts to which this node has tried to connect
   * @return the reason for a refusal, or empty
   */
  static CompletableFuture<Optional<String>> checkSource(
      X509Certificate certificate, InetAddress source, Set<String> peerHosts)
      throws CertificateException {
    List<String> hosts = AllowedNames.hostsOf(certificate);
    String address = source.getHostAddress();
    CompletableFuture<Boolean> isValid =
        completedFuture(hosts.isEmpty() || isValidFor(certificate, address));
    // A wildcard cannot be resolved. The peers' hosts come before the reverse lookup, because Java
    // returns only one of an address's names, and a Kubernetes pod has one for each Service.
    for (String host : Stream.concat(peerHosts.stream(), hosts.stream()).toList()) {
      if (!host.startsWith("*") && isValidFor(certificate, host)) {
        isValid =
            or(isValid, () -> HostLookups.addressesOf(host).thenApply(all -> all.contains(source)));
      }
    }
    if (hosts.stream().anyMatch(host -> host.startsWith("*"))) {
      isValid =
          or(
              isValid,
              () -> HostLookups.nameOf(source).thenApply(name -> isNameOf(certificate, name)));
    }
    String refusal =
        refusal(
            certificate,
            address,
            "from which it connects; add that address to the certificate, or set"
                + " --peer-skip-client-san-verification (synod.security.tls.check-addresses = outgoing)");
    return isValid.thenApply(valid -> valid ? Optional.empty() : Optional.of(refusal));
  }

  /**
   * Starts the second test only if the first is negative. A failed lookup is a negative result,
   * because certificates often list names that only some machines can resolve.
   */
  private static CompletableFuture<Boolean> or(
      CompletableFuture<Boolean> first, Supplier<CompletableFuture<Boolean>> second) {
    return first.thenCompose(passed -> passed ? first : second.get().exceptionally(e -> false));
  }

  private static boolean isNameOf(X509Certificate certificate, String name) {
    try {
      return isValidFor(certificate, name);
    } catch (CertificateException e) {
      throw new CompletionException(e);
    }
  }

  private static boolean isValidFor(X509Certificate certificate, String host)
      throws CertificateException {
    return AllowedNames.isValidForAny(certificate, List.of(host));
  }

  private static String refusal(X509Certificate certificate, String host, String advice)
      throws CertificateException {
    return "the certificate of the peer "
        + certificate.getSubjectX500Principal()
        + " is valid for "
        + AllowedNames.hostsOf(certificate)
        + ", but not for "
        + host
        + ", "
        + advice;
  }

  @Override
  public void checkServerTrusted(X509Certificate[] chain, String type) throws CertificateException {
    cas.checkServerTrusted(chain, type);
  }

  @Override
  public void checkClientTrusted(X509Certificate[] chain, String type) throws CertificateException {
    KnownAlgorithms.require(chain);
    cas.checkClientTrusted(chain, type);
  }

  @Override
  public void checkServerTrusted(X509Certificate[] chain, String type, Socket socket)
      throws CertificateException {
    throw new CertificateException("connections between nodes use engines, not sockets");
  }

  @Override
  public void checkClientTrusted(X509Certificate[] chain, String type, Socket socket)
      throws CertificateException {
    throw new CertificateException("connections between nodes use engines, not sockets");
  }

  @Override
  public X509Certificate[] getAcceptedIssuers() {
    return cas.getAcceptedIssuers();
  }
}
