package synod.cli.etcd;

import java.math.BigDecimal;
import java.nio.file.Path;
import java.time.Duration;
import java.util.ArrayList;
import java.util.Arrays;
import java.util.HashMap;
import java.util.List;
import java.util.Locale;
import java.util.Map;
import java.util.Optional;
import java.util.TreeMap;
import java.util.regex.Matcher;
import java.util.regex.Pattern;
import synod.cli.etcd.FlagTable.Flag;
import synod.cli.etcd.FlagTable.Support;
import synod.cli.io.CommandFailedException;
import synod.cli.io.Spelling;
import synod.platform.text.Durations;

/**
 * The flags that were given to {@code etcd}, keyed by name without the leading dashes. The command
 * line overrides the environment, and a configuration file replaces both. Methods that parse a
 * value throw a {@link CommandFailedException} that names the flag.
 */
public final class EtcdFlags {
  private static final Pattern FLAG =
      Pattern.compile("--?([a-z0-9][a-z0-9.-]*)(?:=(.*))?", Pattern.DOTALL);

  private static final String ENVIRONMENT = "ETCD_";

  private final Map<String, String> given = new HashMap<>();

  /** The environment variables and configuration file keys that do not match any flag. */
  private final List<String> unknown = new ArrayList<>();

  private EtcdFlags() {}

  /**
   * Reads the flags from the command line, the environment and the configuration file.
   *
   * @throws CommandFailedException if a flag is unknown, refused or malformed
   */
  public static EtcdFlags read(List<String> arguments, Map<String, String> environment) {
    EtcdFlags flags = new EtcdFlags();
    new TreeMap<>(environment).forEach(flags::readVariable);
    flags.readArguments(arguments);
    Optional<Path> file = flags.file("config-file");
    if (file.isPresent()) {
      flags.given.clear();
      flags.unknown.clear();
      ConfigurationFile.read(file.get(), flags::set, flags.unknown::add);
    }
    for (String name : flags.given.keySet()) {
      Flag flag = FlagTable.find(name).orElseThrow();
      if (flags.isInEffect(flag) && flag.support() == Support.REFUSED) {
        throw new CommandFailedException("--" + name + " is not supported. " + plain(flag));
      }
    }
    return flags;
  }

  private void readVariable(String variable, String value) {
    if (variable.startsWith(ENVIRONMENT) && !value.isEmpty()) {
      String name = variable.substring(ENVIRONMENT.length());
      FlagTable.find(name.toLowerCase(Locale.ROOT).replace('_', '-'))
          .ifPresentOrElse(flag -> set(flag, value), () -> unknown.add(variable));
    }
  }

  private void readArguments(List<String> arguments) {
    for (int i = 0; i < arguments.size(); i++) {
      Matcher argument = FLAG.matcher(arguments.get(i));
      if (!argument.matches()) {
        throw new CommandFailedException(
            "\"" + arguments.get(i) + "\" is not an etcd flag; --help lists them");
      }
      String name = argument.group(1);
      Flag flag = FlagTable.find(name).orElseThrow(() -> noSuchFlag(name));
      if (argument.group(2) != null) {
        set(flag, argument.group(2));
      } else if (flag.isSwitch()) {
        set(flag, "true");
      } else if (i + 1 < arguments.size() && !arguments.get(i + 1).startsWith("--")) {
        set(flag, arguments.get(++i));
      } else {
        throw new CommandFailedException("--" + name + " needs a value");
      }
    }
  }

  private static CommandFailedException noSuchFlag(String name) {
    return new CommandFailedException(
        "etcd has no flag --"
            + name
            + Spelling.nearest(name, FlagTable.names())
                .map(near -> "; did you mean --" + near + "?")
                .orElse("; --help lists them"));
  }

  private void set(Flag flag, String value) {
    given.put(flag.name(), flag.isSwitch() ? normalizedSwitch(flag, value) : value);
  }

  /** Normalizes a boolean value, which may use Go or YAML syntax. */
  private static String normalizedSwitch(Flag flag, String value) {
    return switch (value.toLowerCase(Locale.ROOT)) {
      case "1", "t", "true", "y", "yes", "on" -> "true";
      case "0", "f", "false", "n", "no", "off" -> "false";
      default -> {
        if (flag.support() != Support.IGNORED) {
          throw invalid(flag.name(), value, "must be true or false");
        }
        yield value;
      }
    };
  }

  private boolean isInEffect(Flag flag) {
    return text(flag.name()).filter(value -> !value.equals(flag.neutral())).isPresent();
  }

  private static String plain(Flag flag) {
    return flag.description().replace("`", "");
  }

  /** Returns messages that list the options that were given but have no effect, and explain why. */
  public List<String> ignored() {
    List<String> messages = new ArrayList<>();
    for (List<Flag> row : FlagTable.ROWS) {
      List<String> names =
          row.stream()
              .filter(flag -> flag.support() == Support.IGNORED && isInEffect(flag))
              .map(flag -> "--" + flag.name())
              .toList();
      if (!names.isEmpty()) {
        messages.add("Ignoring " + String.join(", ", names) + ". " + plain(row.get(0)));
      }
    }
    if (!unknown.isEmpty()) {
      messages.add("Ignoring " + String.join(", ", unknown) + ". etcd has no such settings.");
    }
    return messages;
  }

  /** Returns a flag's value, unless it is missing or empty. */
  public Optional<String> text(String name) {
    if (FlagTable.find(name).isEmpty()) {
      throw new IllegalArgumentException(name + " is not in the table of flags");
    }
    return Optional.ofNullable(given.get(name)).filter(value -> !value.isEmpty());
  }

  /** Returns a flag's value, which must be one of the choices. The first choice is the default. */
  public String choice(String name, String... choices) {
    String value = text(name).orElse(choices[0]);
    return Arrays.stream(choices)
        .filter(value::equalsIgnoreCase)
        .findFirst()
        .orElseThrow(() -> invalid(name, value, "must be one of " + String.join(", ", choices)));
  }

  public Optional<Path> file(String name) {
    return text(name).map(Path::of);
  }

  public boolean isOn(String name) {
    return text(name).filter("true"::equals).isPresent();
  }

  /**
   * Returns a flag's value as an integer of at most {@link Long#MAX_VALUE}. As in Go, it may have
   * underscores, and be hexadecimal or octal. Scientific notation, such as 8e+09, is accepted
   * because templates often render large integers that way.
   */
  public Optional<Long> number(String name) {
    try {
      return text(name).map(value -> integer(value.replace("_", "")));
    } catch (NumberFormatException | ArithmeticException e) {
      throw invalid(name, text(name).orElseThrow(), "is not a number");
    }
  }

  private static long integer(String text) {
    return text.matches("[+-]?0([xX]\\p{XDigit}+|\\d+)")
        ? Long.decode(text)
        : new BigDecimal(text).min(BigDecimal.valueOf(Long.MAX_VALUE)).longValueExact();
  }

  /** Like {@link #number(String)}, for a value that must lie in a range. */
  public Optional<Long> number(String name, long min, long max) {
    Optional<Long> number = number(name);
    if (number.filter(value -> value < min || value > max).isPresent()) {
      String range = max == Long.MAX_VALUE ? "at least " + min : min + " to " + max;
      throw invalid(name, text(name).orElseThrow(), "must be " + range);
    }
    return number;
  }

  /** Returns a limit that must not be negative. The value 0 counts as missing. */
  public Optional<Long> limit(String name) {
    return number(name, 0, Long.MAX_VALUE).filter(value -> value > 0);
  }

  /** Returns a duration in Go's format, such as 1h30m. As in etcd, a negative one counts as 0. */
  public Optional<Duration> duration(String name) {
    return text(name)
        .map(value -> duration(name, value))
        .map(value -> value.isNegative() ? Duration.ZERO : value);
  }

  static Duration duration(String name, String text) {
    return Durations.parse(text.replaceFirst("^[+-](?=.)", ""))
        .map(length -> text.startsWith("-") ? length.negated() : length)
        .orElseThrow(() -> invalid(name, text, "must be like 500ms, 10m or 1h30m"));
  }

  /** Returns the distinct elements of a comma-separated flag. */
  public List<String> list(String name) {
    return Arrays.stream(text(name).orElse("").split(",", -1))
        .map(String::strip)
        .filter(element -> !element.isEmpty())
        .distinct()
        .toList();
  }

  static CommandFailedException invalid(String name, String value, String problem) {
    return new CommandFailedException("--" + name + ": " + value + " " + problem);
  }
}
