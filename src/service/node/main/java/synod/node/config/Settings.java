package synod.node.config;

import com.typesafe.config.Config;
import com.typesafe.config.ConfigException;
import com.typesafe.config.ConfigObject;
import com.typesafe.config.ConfigOrigin;
import com.typesafe.config.ConfigRenderOptions;
import com.typesafe.config.ConfigValue;
import com.typesafe.config.ConfigValueType;
import java.io.IOException;
import java.nio.file.Path;
import java.time.Duration;
import java.util.ArrayList;
import java.util.Collection;
import java.util.Comparator;
import java.util.HashMap;
import java.util.HashSet;
import java.util.List;
import java.util.Locale;
import java.util.Map;
import java.util.Optional;
import java.util.Set;
import java.util.regex.Pattern;
import java.util.stream.Stream;
import org.jspecify.annotations.Nullable;
import synod.membership.Hosts;
import synod.platform.concurrent.Causes;
import synod.platform.io.UnusableFileException;
import synod.platform.text.EditDistance;

/**
 * Reads settings one by one and collects all problems instead of stopping at the first. An invalid
 * setting yields a placeholder of the right type, so checks that combine settings call {@link
 * #valid} first. A setting that was never read is reported as unknown.
 */
final class Settings {
  private static final String HOST =
      "a host's address or name (letters, digits, \"-\" and \".\"), without a port";

  private final Config config;

  /** The prefix of every path in error messages. It is empty or ends with a dot. */
  private final String prefix;

  private final List<ConfigProblem> problems;
  private final List<ConfigProblem> warnings = new ArrayList<>();
  private final Set<String> asked = new HashSet<>();
  private final Set<String> bad = new HashSet<>();

  Settings(Config config) {
    this(config, "", new ArrayList<>());
  }

  private Settings(Config config, String prefix, List<ConfigProblem> problems) {
    this.config = config;
    this.prefix = prefix;
    this.problems = problems;
  }

  /** Returns all problems in the order in which they were found. */
  List<ConfigProblem> problems() {
    return problems;
  }

  /** Returns the likely mistakes that do not prevent a start. */
  List<ConfigProblem> warnings() {
    return warnings;
  }

  /** Reports a problem with a setting, which is then no longer {@link #valid}. */
  void problem(String path, String what) {
    problem(path, _ -> what);
  }

  /** Reports a problem whose text names other settings. */
  void problem(String path, ConfigProblem.Wording what) {
    bad.add(path);
    problems.add(new ConfigProblem(prefix + path, what, origin(path), null));
  }

  /** Reports that the files of a setting, or of a group of settings, cannot be used. */
  void problem(String path, IOException failure) {
    bad.add(path);
    String what = Causes.message(failure);
    Path file = failure instanceof UnusableFileException unusable ? unusable.file() : null;
    problems.add(new ConfigProblem(prefix + path, _ -> what, origin(path), file));
  }

  /**
   * @throws ConfigurationException if any problem has been reported
   */
  void requireNoProblem() {
    if (!problems.isEmpty()) {
      throw new ConfigurationException(problems.toArray(ConfigProblem[]::new));
    }
  }

  /** Reports a problem with a value that was given for a setting, but is not in effect. */
  void problem(String path, String what, ConfigOrigin origin) {
    problems.add(new ConfigProblem(prefix + path, _ -> what, origin, null));
  }

  /** Warns about a setting, unless it is absent or comes from the defaults in a jar. */
  void warnIfGiven(String path, String what) {
    if (value(path).filter(value -> value.origin().resource() == null).isPresent()) {
      warnings.add(new ConfigProblem(prefix + path, _ -> what, origin(path), null));
    }
  }

  /** Whether no problem has been reported for any of these settings. */
  boolean valid(String... paths) {
    return Set.of(paths).stream().noneMatch(bad::contains);
  }

  /** Whether an optional setting is given. */
  boolean has(String path) {
    asked.add(path);
    return config.hasPath(path);
  }

  /** Reads a string that must match a pattern; {@code what} completes the message "must be ...". */
  String text(String path, Pattern form, String what) {
    String text = read(path, Config::getString, "", what);
    if (valid(path) && !form.matcher(text).matches()) {
      problem(path, "\"" + text + "\" must be " + what);
    }
    return text;
  }

  /** Reads a host name or address, and removes any brackets around an IPv6 address. */
  String host(String path) {
    String host = read(path, Config::getString, "", HOST);
    if (valid(path) && !Hosts.isValid(Hosts.bare(host))) {
      problem(path, Hosts.explained("\"" + host + "\" must be " + HOST, host));
    }
    return Hosts.bare(host);
  }

  long number(String path, long min, long max) {
    long number = read(path, Config::getLong, min, "a whole number");
    if (valid(path) && (number < min || number > max)) {
      problem(path, number + " must lie between " + min + " and " + max);
    }
    return number;
  }

  /** Reads a flag whose value is {@code on} or {@code off}. */
  boolean flag(String path) {
    return read(path, Config::getBoolean, false, "on or off");
  }

  int integer(String path, int min, int max) {
    return (int) number(path, min, max);
  }

  /** Reads a size in bytes. */
  long bytes(String path, long min, long max) {
    long bytes =
        read(path, (from, at) -> from.getMemorySize(at).toBytes(), min, "a size, as in 128 KiB");
    if (valid(path) && (bytes < min || bytes > max)) {
      problem(path, shown(path) + " must lie between " + min + " and " + max + " bytes");
    }
    return bytes;
  }

  /** Reads a size in bytes; returns 0 for {@code off}. */
  long bytesOrOff(String path, long min, long max) {
    String text = read(path, Config::getString, "off", "a size, as in 2 GiB, or off");
    return text.equals("off") ? 0 : bytes(path, min, max);
  }

  /** Whether a setting that accepts either an amount or {@code off} is set to {@code off}. */
  boolean isOff(String path) {
    return read(path, Config::getString, "off", "an amount, or off").equals("off");
  }

  /** Reads a positive duration of any length. */
  Duration longDuration(String path) {
    Duration duration = anyDuration(path, "a time, as in 8 hours");
    if (valid(path) && duration.compareTo(Duration.ZERO) <= 0) {
      problem(path, shown(path) + " must be positive");
    }
    return duration;
  }

  /** Reads a duration between 1 ms and 1 hour. */
  Duration duration(String path) {
    Duration duration = anyDuration(path, "a time, as in 60 ms");
    if (valid(path)
        && (duration.compareTo(Duration.ofMillis(1)) < 0
            || duration.compareTo(Duration.ofHours(1)) > 0)) {
      problem(path, shown(path) + " must lie between 1 ms and 1 hour");
    }
    return duration;
  }

  private Duration anyDuration(String path, String what) {
    Duration duration = read(path, Config::getDuration, Duration.ZERO, what);
    // Only files are checked, because a Duration that a program has passed is a bare number too.
    if (valid(path) && file(path).isPresent() && config.getString(path).matches("[0-9. ]+")) {
      String number = config.getString(path).strip();
      String advice =
          String.format(
              Locale.ROOT,
              "%s has no unit, so it means milliseconds%s. Write \"%s ms\" or \"%s s\"",
              number,
              suffix(origin(path)),
              number,
              number);
      warnings.add(ConfigProblem.of(path, advice));
    }
    return duration;
  }

  /** Reads distinct words, given as a list or as one comma-separated string. */
  List<String> words(String path) {
    List<String> words = read(path, Settings::wordsAt, List.of(), "a list, as in [n1, n2]");
    Set<String> seen = new HashSet<>();
    for (String word : words) {
      if (!seen.add(word)) {
        problem(path, "names " + word + " twice");
      }
    }
    return words;
  }

  private static List<String> wordsAt(Config config, String path) {
    if (config.getValue(path).valueType() != ConfigValueType.STRING) {
      return config.getStringList(path);
    }
    String text = config.getString(path).strip();
    return text.isEmpty() ? List.of() : List.of(text.split("\\s*,\\s*"));
  }

  /** Reads a list of objects. Problems in the elements are added to this instance's problems. */
  List<Settings> objects(String path) {
    List<Settings> objects = new ArrayList<>();
    List<? extends Config> found =
        read(path, Config::getConfigList, List.<Config>of(), "a list of { ... }");
    for (int i = 0; i < found.size(); i++) {
      objects.add(new Settings(found.get(i), prefix + path + "[" + i + "].", problems));
    }
    return objects;
  }

  /** Marks a setting as known because it is read elsewhere. A trailing dot covers a subtree. */
  void acceptElsewhere(String path) {
    asked.add(path);
  }

  /** Reports every setting with this prefix that was never read. */
  void refuseUnknown(String start) {
    config.entrySet().stream()
        .map(Map.Entry::getKey)
        .filter(path -> path.startsWith(start) && !isKnown(path))
        .sorted()
        .forEach(path -> problem(path, "unknown setting" + suggestion(path)));
  }

  private boolean isKnown(String path) {
    return asked.contains(path)
        || asked.stream().anyMatch(known -> known.endsWith(".") && path.startsWith(known));
  }

  private String suggestion(String path) {
    return asked.stream()
        .min(Comparator.comparingInt(known -> EditDistance.between(known, path)))
        .filter(known -> EditDistance.between(known, path) <= 3)
        .map(known -> "; did you mean " + prefix + known + "?")
        .orElse("");
  }

  /** Reads a value of some type from a configuration. */
  private interface Getter<T> {
    T get(Config config, String path);
  }

  private <T> T read(String path, Getter<T> getter, T otherwise, String what) {
    asked.add(path);
    try {
      return getter.get(config, path);
    } catch (ConfigException.Missing e) {
      problem(path, "is missing: must be " + what);
    } catch (ConfigException e) {
      problem(path, shown(path) + " is not " + what);
    }
    return otherwise;
  }

  private String shown(String path) {
    return value(path).map(value -> value.render()).orElse("this");
  }

  private Optional<ConfigValue> value(String path) {
    try {
      return Optional.of(config.getValue(path));
    } catch (ConfigException e) {
      return Optional.empty();
    }
  }

  /** The file that defines a setting; empty if the setting comes from somewhere else. */
  Optional<Path> file(String path) {
    return value(path)
        .map(ConfigValue::origin)
        .filter(origin -> origin.resource() == null)
        .map(ConfigOrigin::filename)
        .map(Path::of);
  }

  /**
   * The settings below a path that neither this file nor the defaults define, in the syntax of a
   * file.
   */
  Map<String, String> overridesOf(Path file, String path) {
    Map<String, String> overrides = new HashMap<>();
    for (Map.Entry<String, ConfigValue> setting : config.withOnlyPath(path).entrySet()) {
      ConfigOrigin origin = setting.getValue().origin();
      if (origin.resource() == null && !file.toString().equals(origin.filename())) {
        overrides.put(setting.getKey(), setting.getValue().render(ConfigRenderOptions.concise()));
      }
    }
    return overrides;
  }

  /**
   * Returns where a value was given; null if there is no value, or only Synod's default, whose file
   * the user cannot edit.
   */
  private @Nullable ConfigOrigin origin(String path) {
    // A default of a list's element is reported with the line of that element.
    return value(path)
        .or(() -> Optional.of(config.root()).filter(element -> !prefix.isEmpty()))
        .stream()
        .flatMap(Settings::leaves)
        .map(ConfigValue::origin)
        .filter(origin -> !ConfigFiles.DEFAULTS.equals("/" + origin.resource()))
        .min(Comparator.comparingInt(ConfigOrigin::lineNumber))
        .orElse(null);
  }

  /** Returns a value's file and line as the end of a message. */
  static String suffix(@Nullable ConfigOrigin origin) {
    return origin == null ? "" : " (" + source(origin) + ")";
  }

  /** The origin of an object is a mixture of all files that contribute to it. */
  private static Stream<ConfigValue> leaves(ConfigValue value) {
    return value instanceof ConfigObject object && !object.isEmpty()
        ? object.values().stream().flatMap(Settings::leaves)
        : Stream.of(value);
  }

  static String source(ConfigOrigin origin) {
    String file = origin.filename() == null ? origin.resource() : origin.filename();
    if (file == null) {
      return origin.description();
    }
    return origin.lineNumber() < 0 ? file : file + ": " + origin.lineNumber();
  }

  /** Returns a parse error's message, which names the file and line, as a single line. */
  static String oneLine(ConfigException e) {
    return Causes.message(e).replaceAll("\\s+", " ").strip();
  }

  /** Joins the names with commas, or returns "none". */
  static String list(Collection<String> names) {
    return names.isEmpty() ? "none" : String.join(", ", names);
  }
}
