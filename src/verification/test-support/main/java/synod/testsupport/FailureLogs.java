package synod.testsupport;

import java.io.File;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.nio.file.StandardCopyOption;
import java.util.Set;
import java.util.concurrent.ConcurrentHashMap;
import java.util.regex.Pattern;
import org.junit.jupiter.api.extension.AfterAllCallback;
import org.junit.jupiter.api.extension.AfterEachCallback;
import org.junit.jupiter.api.extension.AnnotatedElementContext;
import org.junit.jupiter.api.extension.ExtensionContext;
import org.junit.jupiter.api.io.TempDirFactory;

/**
 * Keeps the logs of the nodes that a failed test started. Before JUnit deletes the temporary
 * directories, every {@code *.log} file in them is copied to {@code target/failure-logs/TEST}.
 * JUnit finds this class in {@code META-INF/services} and {@code junit-platform.properties}.
 */
public final class FailureLogs implements TempDirFactory, AfterEachCallback, AfterAllCallback {
  private static final Path KEPT = Repository.path("target", "failure-logs");

  /** Excludes write-ahead logs, whose names are numbers. */
  private static final Pattern TEXT_LOG = Pattern.compile(".*\\D.*\\.log");

  /** The temporary directories that currently exist. Each JVM runs one test at a time. */
  private static final Set<Path> DIRECTORIES = ConcurrentHashMap.newKeySet();

  @Override
  public Path createTempDirectory(AnnotatedElementContext element, ExtensionContext context)
      throws IOException {
    DIRECTORIES.removeIf(Files::notExists);
    Path directory = Files.createTempDirectory("junit-");
    DIRECTORIES.add(directory);
    return directory;
  }

  @Override
  public void afterEach(ExtensionContext context) throws IOException {
    keepIfFailed(context, "." + context.getRequiredTestMethod().getName());
  }

  @Override
  public void afterAll(ExtensionContext context) throws IOException {
    keepIfFailed(context, "");
  }

  private static void keepIfFailed(ExtensionContext context, String method) throws IOException {
    if (context.getExecutionException().isPresent()) {
      Path target = KEPT.resolve(context.getRequiredTestClass().getSimpleName() + method);
      for (Path directory : DIRECTORIES) {
        copyLogs(directory, target.resolve(directory.getFileName()));
      }
    }
  }

  /**
   * Copies the log files. Uses {@link File#listFiles}, which does not fail if running nodes create
   * or delete files concurrently.
   */
  private static void copyLogs(Path from, Path to) throws IOException {
    File[] files = Files.isSymbolicLink(from) ? null : from.toFile().listFiles();
    for (File file : files == null ? new File[0] : files) {
      if (file.isDirectory()) {
        copyLogs(file.toPath(), to.resolve(file.getName()));
      } else if (TEXT_LOG.matcher(file.getName()).matches()) {
        Files.createDirectories(to);
        Files.copy(file.toPath(), to.resolve(file.getName()), StandardCopyOption.REPLACE_EXISTING);
      }
    }
  }
}
