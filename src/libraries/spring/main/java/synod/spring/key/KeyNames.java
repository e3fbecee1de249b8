package synod.spring.key;

import java.net.URLEncoder;
import java.nio.charset.StandardCharsets;

/** Maps the names of jobs and of ShedLock's locks to keys. */
public final class KeyNames {
  private KeyNames() {}

  /** Escapes the name to one path segment, so that different names never have the same key. */
  public static String key(String prefix, String name) {
    return prefix + URLEncoder.encode(name, StandardCharsets.UTF_8);
  }
}
