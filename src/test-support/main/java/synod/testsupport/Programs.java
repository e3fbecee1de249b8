package synod.testsupport;

import java.io.IOException;
import java.util.ArrayList;
import java.util.List;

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

  private static Process start(List<String> prefix, Class<?> main, String... arguments)
      throws IOException {
    List<String> command = new ArrayList<>(prefix);
    command.addAll(ChildProcesses.java("-Xmx160m"));
    command.addAll(List.of("-cp", System.getProperty("java.class.path"), main.getName()));
    command.addAll(List.of(arguments));
    return new ProcessBuilder(command).redirectError(ProcessBuilder.Redirect.INHERIT).start();
  }
}
