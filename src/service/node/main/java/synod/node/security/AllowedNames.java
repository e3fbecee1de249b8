package synod.node.security;

import io.netty.util.NetUtil;
import java.security.cert.CertificateException;
import java.security.cert.X509Certificate;
import java.util.Arrays;
import java.util.Collection;
import java.util.Collections;
import java.util.List;
import java.util.Locale;
import java.util.stream.Stream;
import javax.naming.NamingException;
import javax.naming.directory.Attribute;
import javax.naming.ldap.LdapName;
import javax.naming.ldap.Rdn;

/**
 * Restricts which certificates issued by a trusted CA are accepted. An empty list allows any name.
 *
 * @param commonNames the subject's last common name must be one of these
 * @param hosts the certificate must be valid for one of these host names or IP addresses
 */
public record AllowedNames(List<String> commonNames, List<String> hosts) {
  /** Accepts every certificate. */
  public static final AllowedNames ANY = new AllowedNames(List.of(), List.of());

  /** Types of subject alternative names (RFC 5280). */
  private static final int DNS_NAME = 2;

  private static final int IP_ADDRESS = 7;

  void check(X509Certificate certificate) throws CertificateException {
    String subject = certificate.getSubjectX500Principal().getName();
    if (!commonNames.isEmpty() && !commonNames.contains(commonName(certificate))) {
      throw new CertificateException(
          "the common name of " + subject + " is not one of " + commonNames);
    }
    if (!hosts.isEmpty() && !isValidForAny(certificate, hosts)) {
      throw new CertificateException(
          "the certificate of " + subject + " is not valid for any of " + hosts);
    }
  }

  /**
   * Returns the common name of a certificate's subject; empty if it is missing or ambiguous. As in
   * etcd, only the last of several common names counts.
   */
  public static String commonName(X509Certificate certificate) {
    try {
      String last = "";
      for (Rdn part : new LdapName(certificate.getSubjectX500Principal().getName()).getRdns()) {
        Attribute names = part.toAttributes().get("CN");
        if (names != null) {
          last = names.size() == 1 && names.get() instanceof String name ? name : "";
        }
      }
      return last;
    } catch (NamingException e) {
      return "";
    }
  }

  /** Requires that two certificates have a common name or a DNS name in common. */
  static void requireSharedName(X509Certificate peer, X509Certificate own)
      throws CertificateException {
    if (Collections.disjoint(namesOf(peer), namesOf(own))) {
      throw new CertificateException(
          "none of the peer's names "
              + namesOf(peer)
              + " is among this node's, "
              + namesOf(own)
              + "; add one DNS name to all node certificates, or set synod.security.tls.peers = ca");
    }
  }

  private static List<String> namesOf(X509Certificate certificate) throws CertificateException {
    Stream<String> dnsNames =
        alternativeNames(certificate)
            .filter(name -> name.get(0).equals(DNS_NAME))
            .map(name -> name.get(1).toString());
    return Stream.concat(Stream.of(commonName(certificate)), dnsNames)
        .filter(name -> !name.isEmpty())
        .toList();
  }

  /** The host names and IP addresses for which a certificate was issued. */
  static List<String> hostsOf(X509Certificate certificate) throws CertificateException {
    return alternativeNames(certificate)
        .filter(name -> name.get(0).equals(DNS_NAME) || name.get(0).equals(IP_ADDRESS))
        .map(name -> name.get(1).toString())
        .toList();
  }

  static boolean isValidForAny(X509Certificate certificate, List<String> hosts)
      throws CertificateException {
    return alternativeNames(certificate).anyMatch(name -> matches(name, hosts));
  }

  private static Stream<List<?>> alternativeNames(X509Certificate certificate)
      throws CertificateException {
    Collection<List<?>> names = certificate.getSubjectAlternativeNames();
    return names == null ? Stream.empty() : names.stream();
  }

  private static boolean matches(List<?> alternativeName, List<String> hosts) {
    String name = alternativeName.get(1).toString().toLowerCase(Locale.ROOT);
    return switch ((Integer) alternativeName.get(0)) {
      case DNS_NAME ->
          hosts.stream()
              .map(host -> host.toLowerCase(Locale.ROOT).replaceFirst("\\.$", ""))
              .anyMatch(host -> name.equals(host) || name.equals(host.replaceFirst("^[^.]+", "*")));
      case IP_ADDRESS ->
          hosts.stream()
              .map(NetUtil::createByteArrayFromIpAddressString)
              .anyMatch(ip -> Arrays.equals(ip, NetUtil.createByteArrayFromIpAddressString(name)));
      default -> false;
    };
  }
}
