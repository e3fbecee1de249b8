package synod.cli.kv;

import java.time.Duration;
import java.util.List;
import java.util.concurrent.CompletionException;
import java.util.concurrent.CountDownLatch;
import java.util.concurrent.ExecutionException;
import java.util.concurrent.TimeUnit;
import picocli.CommandLine.ExitCode;
import picocli.CommandLine.Option;
import synod.cli.io.CancelledException;
import synod.cli.io.Durations;
import synod.cli.io.JsonOutput;
import synod.cli.io.Text;
import synod.cli.io.UsageException;
import synod.cli.io.Waiting;
import synod.cli.remote.StoreCommand;
import synod.client.SynodClient;
import synod.client.exception.RefusedException;
import synod.client.exception.UnknownOutcomeException;
import synod.client.recipe.Ownership;
import synod.model.Reason;

/**
 * Base class of the commands that hold a lock or leadership while a child process runs, or until
 * Ctrl-C.
 */
abstract class OwnerCommand extends StoreCommand {
  /** How long the shutdown hook waits for the lock or leadership to be released. */
  private static final Duration RELEASE_TIMEOUT = Duration.ofSeconds(10);

  @Option(
      names = "--ttl",
      paramLabel = "TIME",
      defaultValue = "10s",
      converter = Durations.class,
      description =
          "How long other clients must wait if this machine fails or is disconnected; at least 3s (${DEFAULT-VALUE}).")
  private Duration ttl;

  /** Waits for a lock or leadership. */
  interface Competition {
    Ownership enter(SynodClient client, Duration ttl) throws InterruptedException;
  }

  /**
   * Acquires the lock or leadership and then runs the command, or waits for Ctrl-C if there is no
   * command.
   *
   * @return the command's exit code
   */
  final int own(String name, Competition competition, List<String> command) {
    if (ttl.toSeconds() < 3) {
      throw new UsageException("--ttl is at least 3s, so that there is time to renew it");
    }
    Thread owner = Thread.currentThread();
    CountDownLatch released = new CountDownLatch(1);
    Thread shutdownHook =
        new Thread(
            () -> {
              owner.interrupt();
              try {
                released.await(RELEASE_TIMEOUT.toNanos(), TimeUnit.NANOSECONDS);
              } catch (InterruptedException e) {
                Thread.currentThread().interrupt();
              }
            });
    Runtime.getRuntime().addShutdownHook(shutdownHook);
    try {
      return compete(name, competition, command);
    } finally {
      released.countDown();
      forget(shutdownHook);
    }
  }

  private static void forget(Thread shutdownHook) {
    try {
      Runtime.getRuntime().removeShutdownHook(shutdownHook);
    } catch (IllegalStateException e) {
      // The JVM is already shutting down. The shutdown hook will not block, because its latch has
      // been released.
    }
  }

  private int compete(String name, Competition competition, List<String> command) {
    try (SynodClient client = access().connect(timeout())) {
      // Waiting continues through outages, so check first that the store can be reached at all.
      Waiting.result(client.get(name + "/"));
      Ownership owned = competition.enter(client, ttl);
      try {
        if (!command.isEmpty()) {
          return GuardedProcess.run(command, streams().in() != null, owned);
        }
        String key = Text.printable(owned.key());
        print(
            JsonOutput.object().put("key", key).put("revision", owned.token()),
            key + ", revision " + owned.token());
        return ownUntilCancelled(owned);
      } finally {
        release(owned);
      }
    } catch (InterruptedException e) {
      // Closing the client removes a candidate from the queue.
      throw new CancelledException(e);
    }
  }

  private static int ownUntilCancelled(Ownership owned) {
    try {
      throw lost(owned.lost().toCompletableFuture().get());
    } catch (InterruptedException e) {
      return ExitCode.OK;
    } catch (ExecutionException e) {
      throw new CompletionException(e);
    }
  }

  static RefusedException lost(String why) {
    return new RefusedException(Reason.UNAVAILABLE, why);
  }

  private void release(Ownership owned) {
    if (!owned.isHeld()) {
      // Ownership is already lost. Closing the client revokes the lease if a node is reachable.
      return;
    }
    boolean wasInterrupted = Thread.interrupted();
    Duration remaining = owned.remaining();
    try {
      owned.release().await();
    } catch (RefusedException | UnknownOutcomeException e) {
      say("not released, but expires in " + remaining.toSeconds() + " s");
    }
    if (wasInterrupted) {
      Thread.currentThread().interrupt();
    }
  }
}
