package synod.node.config;

import com.typesafe.config.ConfigOrigin;
import java.nio.file.Path;
import java.util.function.UnaryOperator;
import org.jspecify.annotations.Nullable;

/**
 * A mistake in a configuration. It becomes words only when it is shown, so that a launcher with
 * flags can name those instead of the settings.
 *
 * @param setting the path of the setting, which may contain the index of a list's element; null if
 *     the problem concerns no single setting
 * @param origin where the value was given; null if it is absent or a default
 * @param file the file that the setting names, if that file is at fault
 */
public record ConfigProblem(
    @Nullable String setting, Wording wording, @Nullable ConfigOrigin origin, @Nullable Path file) {

  /** Says what is wrong. */
  public interface Wording {
    /**
     * @param names gives the name by which the user knows another setting
     */
    String with(UnaryOperator<String> names);
  }

  /** Returns a problem that concerns no single setting. */
  public static ConfigProblem of(String text) {
    return new ConfigProblem(null, _ -> text, null, null);
  }

  static ConfigProblem of(String setting, String text) {
    return new ConfigProblem(setting, _ -> text, null, null);
  }

  /** Whether the program has derived the value from its arguments. */
  public boolean isFromCommandLine() {
    return origin != null && ConfigFiles.isCommandLine(origin);
  }

  public ConfigProblem withoutOrigin() {
    return new ConfigProblem(setting, wording, null, file);
  }

  /** Returns the message, in which each setting has the name that the function gives. */
  public String message(UnaryOperator<String> names) {
    return (setting == null ? "" : names.apply(setting) + ": ")
        + wording.with(names)
        + Settings.suffix(origin);
  }

  /** Returns the message with the paths of the settings. */
  public String message() {
    return message(UnaryOperator.identity());
  }
}
