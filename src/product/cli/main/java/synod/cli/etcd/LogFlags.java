package synod.cli.etcd;

import java.io.FileOutputStream;
import java.io.IOException;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.stream.Collectors;
import java.util.stream.Stream;
import synod.cli.io.CommandFailedException;
import synod.platform.concurrent.Causes;

/** Translates etcd's logging flags into the system properties that configure the log. */
public final class LogFlags {
  private static final String LEVEL = "synod.log.level";
  private static final String FORMAT = "synod.log.format";
  private static final String TARGET = "synod.log.target";

  private LogFlags() {}

  /**
   * Sets the properties. Must be called before anything is logged. A flag overrides a property that
   * is already set, and a property overrides etcd's default.
   *
   * @throws CommandFailedException if a flag is invalid, or a log file cannot be written
   */
  public static void apply(EtcdFlags flags) {
    System.getProperties().putIfAbsent(FORMAT, "json");
    System.getProperties().putIfAbsent(TARGET, "System.err");
    properties(flags).forEach(System::setProperty);
  }

  static Map<String, String> properties(EtcdFlags flags) {
    Map<String, String> properties = new HashMap<>();
    String level =
        flags.choice("log-level", "info", "debug", "warn", "error", "dpanic", "panic", "fatal");
    if (flags.isOn("debug")) {
      properties.put(LEVEL, "debug");
    } else if (flags.text("log-level").isPresent()) {
      properties.put(LEVEL, List.of("debug", "info", "warn").contains(level) ? level : "error");
    }
    if (flags.text("log-format").isPresent()) {
      properties.put(FORMAT, flags.choice("log-format", "json", "console"));
    }
    String targets =
        Stream.of("log-outputs", "log-output")
            .flatMap(flag -> flags.list(flag).stream())
            .map(LogFlags::target)
            .distinct()
            .collect(Collectors.joining(","));
    if (!targets.isEmpty()) {
      properties.put(TARGET, targets);
    }
    return properties;
  }

  private static String target(String output) {
    return switch (output) {
      case "stdout" -> "System.out";
      // systemd connects the standard error of a service to the journal.
      case "stderr", "default", "systemd/journal" -> "System.err";
      default -> writable(output.replaceFirst("^file://(localhost)?(?=/)", ""));
    };
  }

  private static String writable(String file) {
    try {
      new FileOutputStream(file, true).close();
      return file;
    } catch (IOException e) {
      throw new CommandFailedException("--log-outputs: cannot write to " + Causes.message(e), e);
    }
  }
}
