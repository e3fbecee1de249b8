package synod.platform.io;

import java.net.InetAddress;
import java.net.UnknownHostException;
import java.util.List;
import java.util.Map;
import java.util.concurrent.Callable;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.ConcurrentHashMap;
import java.util.regex.Pattern;

/**
 * Looks up host names without blocking the caller. A lookup can hang for as long as the name server
 * is silent, and cannot be interrupted. Each lookup therefore has its own thread, and all callers
 * share the pending lookup of a name. Only the JVM caches the results. Thread-safe.
 */
public final class HostLookups {
  private static final String OCTET = "(25[0-5]|2[0-4][0-9]|1[0-9][0-9]|[1-9]?[0-9])";
  private static final Pattern IP_ADDRESS =
      Pattern.compile("(" + OCTET + "\\.){3}" + OCTET + "|.*:.*");

  private static final Map<String, CompletableFuture<List<InetAddress>>> FORWARD =
      new ConcurrentHashMap<>();
  private static final Map<InetAddress, CompletableFuture<String>> REVERSE =
      new ConcurrentHashMap<>();

  /** Reports that a caller has stopped waiting for a lookup. */
  public static final class Unanswered extends UnknownHostException {
    private static final long serialVersionUID = 1;

    public Unanswered(String host) {
      super(host);
    }
  }

  private HostLookups() {}

  /**
   * Returns all addresses of a host, or fails with an {@link UnknownHostException}. The result for
   * an IP address is already complete.
   */
  public static CompletableFuture<List<InetAddress>> addressesOf(String host) {
    Callable<List<InetAddress>> lookup = () -> List.of(InetAddress.getAllByName(host));
    if (!IP_ADDRESS.matcher(host).matches()) {
      return shared(FORWARD, host, lookup);
    }
    CompletableFuture<List<InetAddress>> parsed = new CompletableFuture<>();
    complete(parsed, lookup);
    return parsed;
  }

  /** Returns the name of an address, or the address as text if it has no name. */
  public static CompletableFuture<String> nameOf(InetAddress address) {
    return shared(REVERSE, address, address::getCanonicalHostName);
  }

  private static <K, V> CompletableFuture<V> shared(
      Map<K, CompletableFuture<V>> pending, K key, Callable<V> lookup) {
    return pending
        .compute(key, (same, last) -> last == null || last.isDone() ? start(key, lookup) : last)
        .whenComplete((found, failure) -> pending.values().removeIf(CompletableFuture::isDone));
  }

  private static <V> CompletableFuture<V> start(Object key, Callable<V> lookup) {
    CompletableFuture<V> result = new CompletableFuture<>();
    Thread thread = new Thread(() -> complete(result, lookup), "synod-dns-" + key);
    thread.setDaemon(true);
    thread.start();
    return result;
  }

  private static <V> void complete(CompletableFuture<V> result, Callable<V> lookup) {
    try {
      result.complete(lookup.call());
    } catch (Exception e) {
      result.completeExceptionally(e);
    }
  }
}
