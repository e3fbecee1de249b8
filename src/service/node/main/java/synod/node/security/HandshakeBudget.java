package synod.node.security;

import java.util.Iterator;
import java.util.LinkedHashMap;
import java.util.Map;

/**
 * Limits the total input of the unfinished TLS handshakes at one port between nodes. Thread-safe.
 *
 * <p>The JDK keeps up to 48 bytes of heap for each byte of a crafted hello or certificate chain. A
 * limit for each handshake would therefore be too high for the heap, or too low for real chains.
 * The oldest handshakes are evicted, so that an unauthenticated client cannot lock out a peer by
 * waiting.
 */
final class HandshakeBudget {
  /** Maximum total input, which is enough for about 7 concurrent chains of three RSA 4096 keys. */
  static final int MAX_BYTES = 48 << 10;

  /** The input that takes as much heap as an engine itself. */
  private static final int ENGINE_BYTES = 512;

  /** Oldest first. A handshake that has failed stays until it is evicted. */
  private final Map<AcceptingEngine, Integer> received = new LinkedHashMap<>();

  private int total;

  /** Counts input of a handshake. This may evict any handshake, including the given one. */
  synchronized void add(AcceptingEngine engine, int bytes) {
    int more = received.containsKey(engine) ? bytes : ENGINE_BYTES + bytes;
    received.merge(engine, more, Integer::sum);
    total += more;
    Iterator<Map.Entry<AcceptingEngine, Integer>> oldest = received.entrySet().iterator();
    while (total > MAX_BYTES) {
      Map.Entry<AcceptingEngine, Integer> evicted = oldest.next();
      total -= evicted.getValue();
      evicted.getKey().evict();
      CertificateCache.unused(evicted.getValue());
      oldest.remove();
    }
  }

  /** Stops counting a handshake that has succeeded. */
  synchronized void remove(AcceptingEngine engine) {
    Integer bytes = received.remove(engine);
    total -= bytes == null ? 0 : bytes;
  }
}
