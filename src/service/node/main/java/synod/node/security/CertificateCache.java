package synod.node.security;

import java.io.InputStream;
import java.security.cert.CertificateException;
import java.security.cert.CertificateFactory;
import java.util.concurrent.atomic.AtomicLong;

/**
 * Limits the size of the JDK's cache of parsed certificates. Thread-safe.
 *
 * <p>The JDK keeps 750 certificates, even if their handshakes fail, and an unauthenticated client's
 * certificate can take 2 MiB. The references are soft, but they fill a large heap until a full
 * collection clears them, and that pause can cause an election.
 */
public final class CertificateCache {
  /** The encoded size at which the cache is cleared. It takes at most about 8 MiB when parsed. */
  private static final int MAX_UNUSED_BYTES = 128 << 10;

  private static final AtomicLong UNUSED_BYTES = new AtomicLong();

  private CertificateCache() {}

  /** Reports input that may have contained certificates, and that no connection uses any more. */
  public static void unused(long bytes) {
    if (UNUSED_BYTES.addAndGet(bytes) >= MAX_UNUSED_BYTES) {
      UNUSED_BYTES.set(0);
      try {
        CertificateFactory.getInstance("X.509").generateCertificate((InputStream) null);
      } catch (CertificateException expected) {
        // The JDK clears its cache before it refuses a missing stream, and offers no other way.
      }
    }
  }
}
