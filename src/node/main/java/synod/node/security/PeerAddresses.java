package synod.node.security;

import java.net.InetAddress;
import java.net.Socket;
import java.net.UnknownHostException;
import java.security.cert.CertificateException;
import java.security.cert.X509Certificate;
import java.util.List;
import java.util.Set;
import java.util.stream.Stream;
import javax.net.ssl.SSLEngine;
import javax.net.ssl.X509ExtendedTrustManager;
import synod.node.security.TlsSettings.AddressCheck;

/**
 * Compares a peer's certificate with the peer's address, after the CA has been checked. The
 * comparison may query DNS. It is therefore part of the handshake's delegated tasks, which do not
 * run on the node's loop. An engine without a peer host is exempt: see {@link
 * ReloadingSslEngines#createServerSSLEngine}. Thread-safe.
 */
final class PeerAddresses extends X509ExtendedTrustManager {
  private final X509ExtendedTrustManager cas;
  private final AddressCheck check;

  /** The hosts to which this node has tried to connect. */
  private final Set<String> peerHosts;

  PeerAddresses(X509ExtendedTrustManager cas, AddressCheck check, Set<String> peerHosts) {
    this.peerHosts = peerHosts;
    this.cas = cas;
    this.check = check;
  }

  @Override
  public void checkServerTrusted(X509Certificate[] chain, String type, SSLEngine engine)
      throws CertificateException {
    cas.checkServerTrusted(chain, type, engine);
    String host = engine.getPeerHost();
    if (host != null && check != AddressCheck.OFF && !isValidFor(chain[0], host)) {
      throw refusal(
          chain[0], host, "at which this node reaches it; add that host to the certificate");
    }
  }

  @Override
  public void checkClientTrusted(X509Certificate[] chain, String type, SSLEngine engine)
      throws CertificateException {
    KnownAlgorithms.require(chain);
    cas.checkClientTrusted(chain, type, engine);
    String address = engine.getPeerHost();
    if (address != null && check == AddressCheck.BOTH && !mayConnectFrom(chain[0], address)) {
      throw refusal(
          chain[0],
          address,
          "from which it connects; add that address to the certificate, or set"
              + " --peer-skip-client-san-verification (synod.security.tls.check-addresses = outgoing)");
    }
  }

  private static boolean isValidFor(X509Certificate certificate, String host)
      throws CertificateException {
    return AllowedNames.isValidForAny(certificate, List.of(host));
  }

  /** As in etcd, a certificate that names no host may be used from any address. */
  private boolean mayConnectFrom(X509Certificate certificate, String address)
      throws CertificateException {
    List<String> hosts = AllowedNames.hostsOf(certificate);
    if (hosts.isEmpty() || isValidFor(certificate, address)) {
      return true;
    }
    InetAddress source = resolve(address).get(0);
    // A wildcard cannot be resolved. The peers' hosts come before the reverse lookup, because Java
    // returns only one of an address's names, and a Kubernetes pod has one for each Service.
    for (String host : Stream.concat(peerHosts.stream(), hosts.stream()).toList()) {
      if (!host.startsWith("*")
          && isValidFor(certificate, host)
          && resolve(host).contains(source)) {
        return true;
      }
    }
    return hosts.stream().anyMatch(host -> host.startsWith("*"))
        && isValidFor(certificate, source.getCanonicalHostName());
  }

  private static List<InetAddress> resolve(String host) {
    try {
      return List.of(InetAddress.getAllByName(host));
    } catch (UnknownHostException e) {
      // Certificates often list names that only some machines can resolve.
      return List.of();
    }
  }

  private static CertificateException refusal(
      X509Certificate certificate, String host, String advice) throws CertificateException {
    return new CertificateException(
        "the certificate of the peer "
            + certificate.getSubjectX500Principal()
            + " is valid for "
            + AllowedNames.hostsOf(certificate)
            + ", but not for "
            + host
            + ", "
            + advice);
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
