package synod.benchmarks.cluster;

import java.io.IOException;
import java.io.PrintWriter;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.List;
import java.util.concurrent.Callable;
import java.util.concurrent.CountDownLatch;
import java.util.concurrent.TimeUnit;
import synod.cli.io.CommandFailedException;
import synod.platform.concurrent.Causes;
import synod.storage.file.DurableFiles;

/**
 * A directory for the servers of one benchmark run. All servers are stopped and the directory is
 * deleted when the run ends, even after a failure or Ctrl-C.
 */
public final class RunDirectory {
  private static final int INTERRUPTED = 130;
  private static final long STOP_TIMEOUT_SECONDS = 10;

  private final Path directory;
  private final PrintWriter err;
  private final List<Servers> held = new ArrayList<>();
  private final CountDownLatch workEnded = new CountDownLatch(1);
  private volatile boolean interrupted;
  private int clusters;

  private RunDirectory(Path directory, PrintWriter err) {
    this.directory = directory;
    this.err = err;
  }

  /**
   * Creates the directory.
   *
   * @param parent null for the system's temporary directory
   * @param err receives errors during cleanup
   */
  public static RunDirectory below(Path parent, PrintWriter err) {
    try {
      Path directory =
          parent == null
              ? Files.createTempDirectory("synod-bench-")
              : Files.createTempDirectory(parent, "synod-bench-");
      return new RunDirectory(directory.toAbsolutePath(), err);
    } catch (IOException e) {
      throw new CommandFailedException(
          "cannot create a directory for the servers: " + Causes.message(e), e);
    }
  }

  public Path directory() {
    return directory;
  }

  /** Returns a new path for the files of a cluster. */
  public Path next() {
    return directory.resolve("cluster" + ++clusters);
  }

  /** Registers servers to be closed at the end of the run. */
  public synchronized <T extends Servers> T hold(T servers) {
    held.add(servers);
    return servers;
  }

  /**
   * Runs the work, and then cleans up.
   *
   * @param onInterrupt called in an interrupted run, after the work has stopped and before the
   *     servers are stopped
   * @return the work's exit code, or the exit code of an interrupted program
   */
  public int run(Callable<Integer> work, Runnable onInterrupt) throws Exception {
    Thread worker = Thread.currentThread();
    Thread hook = new Thread(() -> interrupt(worker, onInterrupt));
    Runtime.getRuntime().addShutdownHook(hook);
    try {
      return work.call();
    } catch (InterruptedException | CommandFailedException e) {
      if (interrupted) {
        return INTERRUPTED;
      }
      throw e;
    } finally {
      workEnded.countDown();
      if (unhook(hook)) {
        end();
      }
    }
  }

  private void interrupt(Thread worker, Runnable onInterrupt) {
    interrupted = true;
    worker.interrupt();
    try {
      workEnded.await(STOP_TIMEOUT_SECONDS, TimeUnit.SECONDS);
      onInterrupt.run();
    } catch (InterruptedException e) {
      Thread.currentThread().interrupt();
    } finally {
      end();
    }
  }

  private static boolean unhook(Thread hook) {
    try {
      return Runtime.getRuntime().removeShutdownHook(hook);
    } catch (IllegalStateException shuttingDown) {
      return false;
    }
  }

  private synchronized void end() {
    held.forEach(servers -> reportFailure(servers::close));
    reportFailure(() -> deleteTree(directory));
  }

  private static void deleteTree(Path directory) {
    try {
      DurableFiles.deleteTree(directory);
    } catch (IOException e) {
      throw new CommandFailedException(
          "could not completely delete " + directory + ": " + Causes.message(e), e);
    }
  }

  private void reportFailure(Runnable cleanup) {
    try {
      cleanup.run();
    } catch (CommandFailedException e) {
      err.println("synod: " + e.getMessage());
      err.flush();
    }
  }
}
