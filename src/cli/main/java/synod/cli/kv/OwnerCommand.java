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
import synod.cli.io.Streams;
import synod.cli.io.Text;
import synod.cli.io.UsageException;
import synod.cli.remote.ClusterAccess;
import synod.cli.remote.StoreCommand;
import synod.client.Pending;
import synod.client.SynodClient;
import synod.client.exception.RefusedException;
import synod.client.exception.UnknownOutcomeException;
import synod.client.recipe.Ownership;
import synod.model.request.Outcome;

/** Base of the commands that own a name, for as long as another program runs or until Ctrl-C. */
abstract class OwnerCommand extends StoreCommand {
  /** Time limit of the cleaning up when this process is told to end. */
  private static final Duration LAST_WORDS = Duration.ofSeconds(10);

  @Option(
      names = "--ttl",
      paramLabel = "TIME",
      defaultValue = "10s",
      converter = Durations.class,
      description =
          "How long others wait if this machine dies or is cut off, at least 3s (${DEFAULT-VALUE}).")
  private Duration ttl;

  /** Gets in line for a name. */
  interface Competition {
    Pending<Ownership> enter(SynodClient client, Duration ttl);
  }

  OwnerCommand(ClusterAccess access, Streams streams) {
    super(access, streams);
  }

  /**
   * Waits until this program owns the name, then runs the command; without one, waits for Ctrl-C.
   *
   * @return the command's exit code
   */
  final int own(Competition competition, List<String> command) {
    if (ttl.toSeconds() < 3) {
      throw new UsageException("--ttl is at least 3s, so that there is time to renew it");
    }
    Thread owner = Thread.currentThread();
    CountDownLatch released = new CountDownLatch(1);
    Thread atTheEnd =
        new Thread(
            () -> {
              owner.interrupt();
              try {
                released.await(LAST_WORDS.toNanos(), TimeUnit.NANOSECONDS);
              } catch (InterruptedException e) {
                Thread.currentThread().interrupt();
              }
            });
    Runtime.getRuntime().addShutdownHook(atTheEnd);
    try {
      return compete(competition, command);
    } finally {
      released.countDown();
      if (!atTheEnd.isAlive()) {
        forget(atTheEnd);
      }
    }
  }

  private static void forget(Thread atTheEnd) {
    try {
      Runtime.getRuntime().removeShutdownHook(atTheEnd);
    } catch (IllegalStateException e) {
      // It runs just now, and has nothing left to wait for.
      return;
    }
  }

  private int compete(Competition competition, List<String> command) {
    try (SynodClient client = access().connect(timeout())) {
      Ownership owned = waitFor(competition.enter(client, ttl));
      try {
        if (!command.isEmpty()) {
          return GuardedProcess.run(command, streams().in() != null, owned);
        }
        String key = Text.printable(owned.key());
        streams()
            .line(
                wantsJson()
                    ? JsonOutput.object().put("key", key).put("revision", owned.token()).toString()
                    : key + ", revision " + owned.token());
        return ownUntilCancelled(owned);
      } finally {
        release(owned);
      }
    }
  }

  private static Ownership waitFor(Pending<Ownership> turn) {
    try {
      return turn.get();
    } catch (InterruptedException e) {
      // Closing the client gives the place in the line up.
      turn.cancel(false);
      throw new CancelledException(e);
    } catch (ExecutionException e) {
      throw e.getCause() instanceof RuntimeException cause ? cause : new CompletionException(e);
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
    return new RefusedException(Outcome.Reason.UNAVAILABLE, why);
  }

  private void release(Ownership owned) {
    if (!owned.isHeld()) {
      // It is lost. If a node can be reached, closing the client ends what is left of it.
      return;
    }
    boolean wasInterrupted = Thread.interrupted();
    Duration remaining = owned.remaining();
    try {
      owned.release().await();
    } catch (RefusedException | UnknownOutcomeException e) {
      say("not released, but ends by itself in " + remaining.toSeconds() + " s");
    }
    if (wasInterrupted) {
      Thread.currentThread().interrupt();
    }
  }
}
