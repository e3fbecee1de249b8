package synod.testsupport;

import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.List;
import java.util.stream.Stream;

/** Starts a test's {@code main} in a separate process, which the test must stop. */
public final class Programs {
  private Programs() {}

  public static Process start(Class<?> main, String... arguments) throws IOException {
    return start(List.of(), main, arguments);
  }

  /** Starts the process with a file size limit; writes beyond the limit fail. */
  public static Process startWithFileLimit(long bytes, Class<?> main, String... arguments)
      throws IOException {
    String limit = "ulimit -f " + bytes / 512 + "; exec \"$@\"";
    return start(List.of("sh", "-c", limit, "sh"), main, arguments);
  }

  /** Starts the process with a limit on open files and connections. */
  public static Process startWithOpenFiles(int most, Class<?> main, String... arguments)
      throws IOException {
    String limit = "ulimit -n " + most + "; exec \"$@\"";
    return start(List.of("sh", "-c", limit, "sh"), main, arguments);
  }

  /** Loads classes in advance, because loading one from a directory needs a file descriptor. */
  public static void loadPackagesOf(Class<?>... members) throws Exception {
    for (Class<?> known : members) {
      Path root = Path.of(known.getProtectionDomain().getCodeSource().getLocation().toURI());
      if (!Files.isDirectory(root)) {
        continue; // A jar stays open.
      }
      try (Stream<Path> files =
          Files.walk(root.resolve(known.getPackageName().replace('.', '/')))) {
        for (Path file : files.toList()) {
          String name = root.relativize(file).toString().replace('/', '.');
          if (name.endsWith(".class")) {
            Class.forName(name.substring(0, name.lastIndexOf('.')), false, known.getClassLoader());
          }
        }
      }
    }
  }

  private static Process start(List<String> prefix, Class<?> main, String... arguments)
      throws IOException {
    List<String> command = new ArrayList<>(prefix);
    command.addAll(ChildProcesses.java("-Xmx160m"));
    command.addAll(List.of("-cp", System.getProperty("java.class.path"), main.getName()));
    command.addAll(List.of(arguments));
    return new ProcessBuilder(command).redirectError(ProcessBuilder.Redirect.INHERIT).start();
  }
}
