package synod.torture.upgrade;

import static java.nio.charset.StandardCharsets.UTF_8;

import java.io.File;
import java.io.IOException;
import java.nio.file.DirectoryStream;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.List;
import synod.cli.io.CommandFailedException;

/**
 * A source tree that has been built.
 *
 * @param label names the build in messages, such as "old"
 */
record Build(String label, Path root) {
  /** Prepares one of the tree's scripts, which does not build. The AOT cache should exist. */
  ProcessBuilder script(String name, String... arguments) {
    List<String> command =
        new ArrayList<>(List.of(root.resolve("scripts").resolve(name).toString()));
    command.addAll(List.of(arguments));
    ProcessBuilder builder = new ProcessBuilder(command).redirectErrorStream(true);
    builder.environment().put("SYNOD_BUILD", "never");
    return builder;
  }

  /**
   * Runs a command of this build's command line, and returns its output.
   *
   * @throws CommandFailedException if the command fails
   */
  String synod(String... arguments) throws IOException, InterruptedException {
    Process process = script("synod", arguments).start();
    String output = new String(process.getInputStream().readAllBytes(), UTF_8).strip();
    if (process.waitFor() != 0) {
      throw new CommandFailedException(
          "the %s build's \"synod %s\" failed: %s"
              .formatted(label, String.join(" ", arguments), output));
    }
    return output;
  }

  /** The class path of an application that embeds a replica of this build. */
  String embeddedClassPath() throws IOException {
    List<String> jars = new ArrayList<>();
    String libraries =
        "{synod-client,synod-model,synod-logging,synod-platform,slf4j-api,logback}-*.jar";
    try (DirectoryStream<Path> found =
        Files.newDirectoryStream(root.resolve("target/lib"), libraries)) {
      for (Path jar : found) {
        jars.add(jar.toString());
        // The module's directory may also hold the jars of other versions.
        String name = jar.getFileName().toString();
        if (name.startsWith("synod-client")) {
          jars.add(
              root.resolve("src/libraries/embedded/target")
                  .resolve(name.replace("client", "embedded"))
                  .toString());
        }
      }
    }
    return String.join(File.pathSeparator, jars);
  }
}
