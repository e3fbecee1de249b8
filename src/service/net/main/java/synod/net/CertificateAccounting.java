package synod.net;

import java.security.cert.Certificate;
import java.util.IdentityHashMap;
import java.util.LinkedHashSet;
import java.util.List;
import java.util.Map;
import java.util.Set;
import org.jspecify.annotations.Nullable;

/**
 * Decides which connection is charged for a certificate that follows a client's own in its chain. A
 * client can append any certificates to a valid chain, and its session keeps them. The JDK shares
 * the objects of equal certificates, so a real intermediate CA must be charged only once. Confined
 * to the event loop.
 *
 * <p>Invariant: each certificate object is charged to exactly one of its holders, the oldest.
 */
final class CertificateAccounting<H> {
  private final Map<Certificate, Set<H>> holders = new IdentityHashMap<>();

  void add(Certificate certificate, H holder) {
    holders.computeIfAbsent(certificate, unused -> new LinkedHashSet<>()).add(holder);
  }

  /** Returns the holder that is charged for a certificate, or null if nobody holds it. */
  @Nullable H payer(Certificate certificate) {
    Set<H> all = holders.get(certificate);
    return all == null ? null : all.iterator().next();
  }

  void remove(List<Certificate> certificates, H holder) {
    for (Certificate certificate : certificates) {
      holders.computeIfPresent(
          certificate, (same, all) -> all.remove(holder) && all.isEmpty() ? null : all);
    }
  }
}
