package synod.lab.machine;

import java.io.IOException;
import java.nio.charset.StandardCharsets;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.List;
import java.util.Optional;
import java.util.stream.Stream;
import synod.cli.io.CommandFailedException;

/** Runs system commands and waits for them to finish. Thread-safe. */
public final class Shell {
  private static final List<String> PLACES = List.of("/usr/sbin", "/usr/bin", "/sbin", "/bin");

  private Shell() {}

  /** The path of a tool; empty if it isn't installed. */
  public static Optional<String> find(String tool) {
    return PLACES.stream()
        .map(place -> Path.of(place, tool))
        .filter(Files::isExecutable)
        .map(Path::toString)
        .findFirst();
  }

  /** Like {@link #run(List)}. */
  public static String run(String... command) {
    return run(List.of(command));
  }

  /**
   * Runs a command, and returns its standard output and error.
   *
   * @throws CommandFailedException with the command's error output, if it fails or isn't installed
   */
  public static String run(List<String> command) {
    return run(command, "");
  }

  /**
   * @param input the command's standard input
   */
  static String run(List<String> command, String input) {
    try {
      Process process = new ProcessBuilder(located(command)).redirectErrorStream(true).start();
      try (var stdin = process.getOutputStream()) {
        stdin.write(input.getBytes(StandardCharsets.UTF_8));
      }
      String output =
          new String(process.getInputStream().readAllBytes(), StandardCharsets.UTF_8).strip();
      if (process.waitFor() != 0) {
        throw new CommandFailedException(
            "\""
                + String.join(" ", command)
                + "\" failed: "
                + output.lines().findFirst().orElse("no output"));
      }
      return output;
    } catch (IOException e) {
      throw new CommandFailedException(
          "\"" + String.join(" ", command) + "\" can't be run: " + e.getMessage(), e);
    } catch (InterruptedException e) {
      Thread.currentThread().interrupt();
      throw new CommandFailedException("interrupted", e);
    }
  }

  /**
   * Resolves the command's executable, searching beyond the PATH, which may not include the
   * directories of administrative tools.
   */
  private static List<String> located(List<String> command) {
    String tool = command.get(0);
    return Stream.concat(Stream.of(find(tool).orElse(tool)), command.stream().skip(1)).toList();
  }
}
