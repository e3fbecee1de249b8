package synod.cli.remote;

import java.util.LinkedHashSet;
import java.util.List;
import java.util.Set;
import synod.http.io.PercentEncoding;

/**
 * Remembers the 1,000 most recently used keys for the console's completion. Ignores binary keys.
 */
public final class KnownKeys {
  private static final int MAX = 1_000;

  private final Set<String> keys = new LinkedHashSet<>();

  /** Returns the remembered keys, most recent last. */
  public List<String> all() {
    return List.copyOf(keys);
  }

  public void remember(byte[] bytes) {
    String key = PercentEncoding.text(bytes);
    if (key != null) {
      keys.remove(key);
      keys.add(key);
      if (keys.size() > MAX) {
        keys.remove(keys.iterator().next());
      }
    }
  }

  public void forget(String key) {
    keys.remove(key);
  }
}
