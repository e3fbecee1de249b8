package synod.node.config;

import static java.util.Objects.requireNonNull;

import com.typesafe.config.ConfigIncludeContext;
import com.typesafe.config.ConfigIncluder;
import com.typesafe.config.ConfigIncluderFile;
import com.typesafe.config.ConfigObject;
import com.typesafe.config.ConfigParseOptions;
import java.io.File;
import org.jspecify.annotations.Nullable;

/**
 * Makes the {@code include} of a missing file an error. HOCON ignores it, so a file that was copied
 * without the files that it includes would silently lose their settings.
 *
 * @param standard the library's includer; null until the parser supplies it
 */
record RequiredIncludes(@Nullable ConfigIncluder standard)
    implements ConfigIncluder, ConfigIncluderFile {
  static final ConfigParseOptions OPTIONS =
      ConfigParseOptions.defaults().setIncluder(new RequiredIncludes(null));

  @Override
  public ConfigIncluder withFallback(ConfigIncluder fallback) {
    return new RequiredIncludes(fallback);
  }

  @Override
  public ConfigObject include(ConfigIncludeContext context, String name) {
    return requireNonNull(standard).include(required(context), name);
  }

  @Override
  public ConfigObject includeFile(ConfigIncludeContext context, File file) {
    return ((ConfigIncluderFile) requireNonNull(standard)).includeFile(required(context), file);
  }

  private static ConfigIncludeContext required(ConfigIncludeContext context) {
    return context.setParseOptions(context.parseOptions().setAllowMissing(false));
  }
}
