package synod.simulation.lab;

import java.io.IOException;
import java.nio.file.FileSystem;
import java.nio.file.FileSystems;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.List;
import java.util.stream.Stream;
import javax.tools.ToolProvider;

/**
 * Compiles the student's files into the working copy's jar of Paxos. They replace the shipped
 * classes, so neither a check nor a node can run the solution by mistake.
 */
final class Installer {
  private static final String PACKAGE = "synod/paxos/simple";
  private static final String OUTPUT = ".lab/student";

  private Installer() {}

  /** Takes the jar. Exits with 1 if the files do not compile. */
  public static void main(String[] args) throws IOException {
    Path compiled = Files.createDirectories(Path.of(OUTPUT, PACKAGE));
    clear(compiled);
    List<String> arguments =
        new ArrayList<>(List.of("-g", "-encoding", "UTF-8", "-proc:none", "-Xmaxerrs", "5"));
    // The machines to which the code is deployed may have an older Java than the student's.
    arguments.addAll(List.of("--release", "25", "-d", OUTPUT, "-cp", args[0]));
    Skeleton.EMPTIED.keySet().stream()
        .sorted()
        .forEach(type -> arguments.add("src/" + type + ".java"));
    if (ToolProvider.getSystemJavaCompiler()
            .run(null, System.out, System.out, arguments.toArray(String[]::new))
        != 0) {
      System.out.println("Your code does not compile. Fix the first error above, and try again.");
      System.exit(1);
    }
    // Closing the file system writes a new file, so running nodes keep their old code.
    try (FileSystem jar = FileSystems.newFileSystem(Path.of(args[0]))) {
      clear(jar.getPath(PACKAGE));
      for (Path file : list(compiled)) {
        Files.copy(file, jar.getPath(PACKAGE, file.getFileName().toString()));
      }
    }
  }

  private static void clear(Path directory) throws IOException {
    for (Path file : list(directory)) {
      Files.delete(file);
    }
  }

  private static List<Path> list(Path directory) throws IOException {
    try (Stream<Path> files = Files.list(directory)) {
      return files.toList();
    }
  }
}
