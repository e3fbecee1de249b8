package synod.spring.key;

import java.net.URLEncoder;
import java.nio.charset.StandardCharsets;

/** Maps the names of locks and elections to keys. */
public final class KeyNames {
  private KeyNames() {}

  /**
   * Escapes the name, because a lock named {@code a} would otherwise also wait for a lock named
   * {@code a/b}.
   */
  public static String key(String prefix, String name) {
    return prefix + URLEncoder.encode(name, StandardCharsets.UTF_8);
  }
}
