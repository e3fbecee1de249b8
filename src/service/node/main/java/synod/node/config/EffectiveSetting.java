package synod.node.config;

import com.typesafe.config.Config;
import com.typesafe.config.ConfigOrigin;
import com.typesafe.config.ConfigRenderOptions;
import java.util.Comparator;
import java.util.List;

/**
 * A Synod setting with its effective value, for display.
 *
 * @param value the value in configuration file syntax
 * @param from the value's origin: a file and line, {@code built-in}, {@code command line} or {@code
 *     system properties}
 */
public record EffectiveSetting(String path, String value, String from) {
  /**
   * Returns all settings sorted by path, including invalid and unknown settings.
   *
   * @param config resolved, as {@link ConfigFiles#load} returns it
   */
  public static List<EffectiveSetting> of(Config config) {
    return config.entrySet().stream()
        .filter(entry -> entry.getKey().startsWith("synod."))
        .map(
            entry ->
                new EffectiveSetting(
                    entry.getKey(),
                    entry.getValue().render(ConfigRenderOptions.concise()),
                    source(entry.getValue().origin())))
        .sorted(Comparator.comparing(EffectiveSetting::path))
        .toList();
  }

  /** The path of Synod's jar would only make every row longer. */
  private static String source(ConfigOrigin origin) {
    return origin.resource() == null ? Settings.source(origin) : "built-in";
  }
}
