package synod.spring.autoconfigure;

import java.time.Duration;
import java.util.LinkedHashMap;
import java.util.Map;
import synod.client.ReadOptions;
import synod.client.SynodClient;
import synod.client.exception.RefusedException;

/**
 * The health check of the indicator. The store is healthy if a linearizable read succeeds, which
 * requires a quorum of acceptors, and if no contributor reports an error. Thread-safe.
 */
final class StoreHealth {
  /** Shorter than the default timeout of a Kubernetes probe, which is one second. */
  private static final Duration TIMEOUT = Duration.ofMillis(900);

  /** The detail that explains why the store is down. */
  static final String ERROR = "error";

  /** Contributes details to the health report. An {@link #ERROR} detail fails the check. */
  interface Details {
    Map<String, Object> get();
  }

  /** The result of one check, with an Actuator status code. */
  record Report(String status, Map<String, Object> details) {}

  private final SynodClient client;
  private final String key;
  private final Iterable<Details> contributors;

  /**
   * @param key a key that the client may read; it need not exist
   */
  StoreHealth(SynodClient client, String key, Iterable<Details> contributors) {
    this.client = client;
    this.key = key;
    this.contributors = contributors;
  }

  Report check() {
    Map<String, Object> details = new LinkedHashMap<>();
    contributors.forEach(contributor -> details.putAll(contributor.get()));
    if (details.containsKey(ERROR)) {
      return new Report("DOWN", details);
    }
    try {
      ReadOptions options = ReadOptions.LINEARIZABLE.withTimeout(TIMEOUT);
      details.put("revision", client.get(key, options).block().revision());
      return new Report("UP", details);
    } catch (RefusedException e) {
      details.put(ERROR, String.valueOf(e.getMessage()));
      return new Report("DOWN", details);
    }
  }
}
