package synod.torture.machine;

import java.io.IOException;
import java.nio.charset.StandardCharsets;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.List;
import java.util.Optional;
import synod.cli.io.CommandFailedException;
import synod.platform.concurrent.Causes;
import synod.testsupport.Repository;

/**
 * Runs system commands and file operations, and turns their failures into messages. Thread-safe.
 */
public final class Shell {
  private static final List<String> PLACES = List.of("/usr/sbin", "/usr/bin", "/sbin", "/bin");

  /** An operation on files. */
  public interface FileOperation {
    void run() throws IOException;
  }

  private Shell() {}

  /**
   * Runs a file operation.
   *
   * @throws CommandFailedException with the given text and the cause, if the operation fails
   */
  public static void files(String failure, FileOperation operation) {
    try {
      operation.run();
    } catch (IOException e) {
      throw new CommandFailedException(failure + ": " + Causes.message(e), e);
    }
  }

  /** The path of a tool; empty if it isn't installed. */
  public static Optional<String> find(String tool) {
    return PLACES.stream()
        .map(place -> Path.of(place, tool))
        .filter(Files::isExecutable)
        .map(Path::toString)
        .findFirst();
  }

  /** The path of one of the project's scripts. */
  public static String script(String name) {
    // The launch scripts set SYNOD_ROOT. Tests run somewhere in the source tree.
    String root = System.getenv("SYNOD_ROOT");
    return (root == null ? Repository.ROOT : Path.of(root))
        .resolve("scripts")
        .resolve(name)
        .toString();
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

  /** Like {@link #run(List)}, with the given text as the command's standard input. */
  static String run(List<String> command, String input) {
    String quoted = "\"" + String.join(" ", command) + "\"";
    // The PATH may not include the directories of administrative tools.
    List<String> located = new ArrayList<>(command);
    find(command.get(0)).ifPresent(path -> located.set(0, path));
    try {
      Process process = new ProcessBuilder(located).redirectErrorStream(true).start();
      try (var stdin = process.getOutputStream()) {
        stdin.write(input.getBytes(StandardCharsets.UTF_8));
      }
      String output =
          new String(process.getInputStream().readAllBytes(), StandardCharsets.UTF_8).strip();
      if (process.waitFor() != 0) {
        throw new CommandFailedException(
            quoted + " failed: " + output.lines().findFirst().orElse("no output"));
      }
      return output;
    } catch (IOException e) {
      throw new CommandFailedException(quoted + " cannot be run: " + Causes.message(e), e);
    } catch (InterruptedException e) {
      Thread.currentThread().interrupt();
      throw new CommandFailedException("interrupted", e);
    }
  }
}
