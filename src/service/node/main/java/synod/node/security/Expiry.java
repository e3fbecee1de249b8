package synod.node.security;

import java.nio.file.Path;
import java.security.cert.X509Certificate;
import java.time.Instant;
import java.util.Collections;
import java.util.List;
import synod.platform.io.OwnCertificate;

/** The time from which a file of certificates can no longer be used. */
public record Expiry(Path file, Instant time) {
  /** A certificate also needs each of its intermediate CAs. */
  static Expiry of(OwnCertificate own) {
    return new Expiry(own.file(), Collections.min(times(own.chain())));
  }

  /** One valid CA is enough, because a file may keep an old CA beside its successor. */
  static Expiry ofCas(Path file, List<X509Certificate> cas) {
    return new Expiry(file, Collections.max(times(cas)));
  }

  private static List<Instant> times(List<X509Certificate> certificates) {
    return certificates.stream().map(each -> each.getNotAfter().toInstant()).toList();
  }
}
