package synod.cli.local;

import java.io.IOException;
import java.io.OutputStream;
import java.nio.file.Files;
import java.nio.file.Path;
import java.time.Duration;
import java.util.Optional;
import synod.cli.io.CancellableWaits;
import synod.cli.io.CommandFailedException;
import synod.platform.concurrent.Causes;
import synod.storage.file.ExternalFiles;

/**
 * The pid file of a local cluster's node, as that node sees it. A node runs only while the file
 * exists, so there is never a node that commands cannot find.
 *
 * <p>A node waits until its launcher has written the file, and exits if the launcher dies first.
 * With a lock that the node takes, no command could find it while its JVM starts.
 */
public final class PidFile {
  /** The environment variable in which a node gets the file's path. */
  static final String VARIABLE = "SYNOD_PID_FILE";

  private static final Duration POLL = Duration.ofMillis(250);

  private final Path file;

  private PidFile(Path file) {
    this.file = file;
  }

  /**
   * Waits until the command that has started this process has recorded it.
   *
   * @return empty if this process does not belong to a local cluster
   * @throws CommandFailedException if that command ended first
   */
  public static Optional<PidFile> awaitOwn() {
    String name = System.getenv(VARIABLE);
    if (name == null) {
      return Optional.empty();
    }
    Path file = Path.of(name);
    try {
      // The input ends when the command has written the file, or when it dies.
      System.in.transferTo(OutputStream.nullOutputStream());
      long own = ProcessHandle.current().pid();
      if (StartedProcess.read(file).filter(recorded -> recorded.pid() == own).isEmpty()) {
        throw new CommandFailedException("the start was interrupted, so this node exits");
      }
      return Optional.of(new PidFile(file));
    } catch (IOException e) {
      throw new CommandFailedException(Causes.message(e), e);
    }
  }

  /** Returns the file whose existence asks a node to stop, on a system without SIGTERM. */
  static Path stopRequest(Path pidFile) {
    return pidFile.resolveSibling(pidFile.getFileName() + ".stop");
  }

  /** Blocks until the node must stop, and returns the reason. */
  public String awaitStop() {
    Path request = stopRequest(file);
    while (!ExternalFiles.access(file, () -> Files.notExists(file))) {
      if (ExternalFiles.access(file, () -> Files.exists(request))) {
        return "a command has requested it";
      }
      CancellableWaits.pause(POLL);
    }
    return file + " is gone";
  }
}
