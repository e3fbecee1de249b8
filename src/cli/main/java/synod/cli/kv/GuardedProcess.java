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

/** A program that runs only as long as this one owns a name. */
final class GuardedProcess {
  /** Limit on the time between the request to end and the end by force. */
  private static final Duration GRACE = Duration.ofSeconds(5);

  private static final String NO_INPUT = "/dev/null";

  private GuardedProcess() {}

  /**
   * Runs a program with this one's input and output, and ends it, with all that it has started, if
   * the name is lost or this thread is interrupted.
   *
   * @param hasInput whether it may read this program's standard input
   * @return its exit code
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

  /** Asks the program to end, and forces it before somebody else may own the name. */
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
      // Those that are left are forced below.
    } catch (InterruptedException e) {
      // A second request to end is one not to wait.
      Thread.currentThread().interrupt();
    }
    all.forEach(ProcessHandle::destroyForcibly);
  }
}
