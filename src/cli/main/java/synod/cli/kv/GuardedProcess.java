package synod.cli.kv;

import java.io.File;
import java.io.IOException;
import java.lang.ProcessBuilder.Redirect;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.CompletionException;
import java.util.concurrent.ExecutionException;
import java.util.concurrent.TimeUnit;
import java.util.concurrent.TimeoutException;
import synod.cli.io.CancelledException;
import synod.cli.io.CommandFailedException;
import synod.cli.io.Text;
import synod.client.recipe.Ownership;

/** A child process that runs only while this process holds a lock or leadership. */
final class GuardedProcess {
  /** Maximum time between SIGTERM and SIGKILL. */
  private static final Duration GRACE = Duration.ofSeconds(5);

  private static final String NO_INPUT = "/dev/null";

  private GuardedProcess() {}

  /**
   * Runs a command with this process's input and output. Terminates the command and its descendants
   * if the lock or leadership is lost, or if this thread is interrupted.
   *
   * @param hasInput whether the command may read this process's standard input
   * @return the command's exit code
   */
  static int run(List<String> command, boolean hasInput, Ownership owner) {
    ProcessBuilder builder = new ProcessBuilder(command).inheritIO();
    if (!hasInput) {
      builder.redirectInput(Redirect.from(new File(NO_INPUT)));
    }
    builder.environment().put("SYNOD_LOCK_KEY", Text.printable(owner.key()));
    builder.environment().put("SYNOD_LOCK_REVISION", Long.toString(owner.token()));
    Process process;
    try {
      process = builder.start();
    } catch (IOException e) {
      throw new CommandFailedException(command.get(0) + " can't be started: " + e.getMessage(), e);
    }
    try {
      CompletableFuture<String> lost = owner.lost().toCompletableFuture();
      CompletableFuture.anyOf(process.onExit(), lost).get();
      if (process.isAlive()) {
        throw OwnerCommand.lost(lost.join());
      }
      return process.exitValue();
    } catch (InterruptedException e) {
      throw new CancelledException(e);
    } catch (ExecutionException e) {
      throw new CompletionException(e);
    } finally {
      end(process, owner);
    }
  }

  /**
   * Terminates the child process. Sends SIGTERM first, and then SIGKILL before another process can
   * acquire the lock or leadership.
   */
  private static void end(Process process, Ownership owner) {
    if (!process.isAlive()) {
      return;
    }
    List<ProcessHandle> all = new ArrayList<>(process.descendants().toList());
    all.add(process.toHandle());
    all.forEach(ProcessHandle::destroy);
    try {
      CompletableFuture.allOf(
              all.stream().map(ProcessHandle::onExit).toArray(CompletableFuture[]::new))
          .get(Math.min(GRACE.toNanos(), owner.remaining().toNanos()), TimeUnit.NANOSECONDS);
    } catch (TimeoutException | ExecutionException e) {
      // The remaining processes are killed below.
    } catch (InterruptedException e) {
      // On a second interrupt, kill the processes without waiting.
      Thread.currentThread().interrupt();
    }
    all.forEach(ProcessHandle::destroyForcibly);
  }
}
