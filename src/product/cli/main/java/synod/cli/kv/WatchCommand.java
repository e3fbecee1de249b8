package synod.cli.kv;

import static java.util.Objects.requireNonNull;

import java.time.Duration;
import java.util.List;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.ExecutionException;
import java.util.concurrent.TimeUnit;
import java.util.concurrent.TimeoutException;
import org.jspecify.annotations.Nullable;
import picocli.CommandLine.Command;
import picocli.CommandLine.ExitCode;
import picocli.CommandLine.Option;
import picocli.CommandLine.Parameters;
import synod.cli.io.CancellableWaits;
import synod.cli.io.CancelledException;
import synod.cli.io.JsonOutput;
import synod.cli.io.Text;
import synod.cli.io.UsageException;
import synod.cli.io.Wildcards;
import synod.cli.remote.StoreCommand;
import synod.client.RangeQuery;
import synod.client.ReadOptions;
import synod.client.SynodClient;
import synod.client.Watch;
import synod.client.WatchQuery;
import synod.client.config.ClientSettings;
import synod.client.exception.RefusedException;
import synod.model.KeyChange;
import synod.model.Reason;
import synod.platform.concurrent.Causes;

/**
 * {@code watch}: prints each change once, in revision order. If the connected node fails, the watch
 * resumes on another node after the last printed change.
 */
@Command(
    name = "watch",
    description = {
      "Stream changes to the keys with a prefix, until Ctrl-C.",
      "Each line has the revision, operation, key and value, separated by tabs. With --json, each"
          + " line is a JSON object."
    },
    exitCodeList = {
      "0:--count changes were printed, or Ctrl-C in the console",
      "1:no node could be watched, or the changes asked for are compacted",
      "2:wrong usage"
    })
public final class WatchCommand extends StoreCommand {
  /** How often to check that a node is still reachable. */
  private static final Duration CHECK_INTERVAL = Duration.ofSeconds(5);

  @Parameters(index = "0", arity = "0..1", paramLabel = "PREFIX", defaultValue = "")
  private String prefix;

  @Option(
      names = "--from",
      paramLabel = "REVISION",
      description = "The first revision to print (otherwise only new changes).")
  private @Nullable Long from;

  @Option(
      names = "--count",
      paramLabel = "N",
      defaultValue = "0",
      description = "Exit after this many changes.")
  private long count;

  /** Number of changes printed. Accessed only by the watch's listener. */
  private long printed;

  /** Completes when {@code --count} is reached, and fails if the watch fails. */
  private final CompletableFuture<Void> done = new CompletableFuture<>();

  @Override
  public int run() {
    if (from != null && from < 1) {
      throw new UsageException("--from takes a revision, which is at least 1, not " + from);
    }
    Wildcards.advice(prefix, "watch").ifPresent(this::say);
    ClientSettings settings =
        access()
            .settings(timeout())
            .failoverListener(
                to -> say(to.from() + ": " + to.reason() + "; continuing on " + to.to()))
            .build();
    try (SynodClient client = SynodClient.connect(settings);
        Watch watch =
            client.watch(WatchQuery.prefix(prefix).from(from == null ? 0 : from), this::changed)) {
      watch.ended().exceptionally(this::failed);
      do {
        requireReachable(client);
      } while (!isDoneWithin(CHECK_INTERVAL));
    } catch (CancelledException e) {
      // In the console, Ctrl-C is the normal way to stop a watch, so clear the interrupt status.
      Thread.interrupted();
    }
    return ExitCode.OK;
  }

  /**
   * Sends a read to check that at least one node responds within the timeout. The watch itself
   * would never report an outage, because the client retries watches indefinitely.
   */
  private void requireReachable(SynodClient client) {
    try {
      CancellableWaits.result(
          client.range(RangeQuery.prefix(prefix).keysOnly().limit(1), ReadOptions.STALE));
    } catch (RefusedException e) {
      if (!done.isDone()) {
        throw new RefusedException(e.reason(), "no node can be watched: " + e.getMessage(), e);
      }
    }
  }

  private Void failed(Throwable failure) {
    done.completeExceptionally(failure);
    return null;
  }

  private boolean isDoneWithin(Duration limit) {
    try {
      done.get(limit.toMillis(), TimeUnit.MILLISECONDS);
      return true;
    } catch (TimeoutException e) {
      return false;
    } catch (InterruptedException e) {
      throw new CancelledException(e);
    } catch (ExecutionException e) {
      throw new RefusedException(Reason.INVALID, Causes.message(requireNonNull(e.getCause())), e);
    }
  }

  private void changed(List<KeyChange> changes, long revision) {
    for (KeyChange change : changes) {
      if (!done.isDone()) {
        streams().line(wantsJson() ? JsonOutput.of(change).toString() : line(change));
        if (++printed == count) {
          done.complete(null);
        }
      }
    }
  }

  private static String line(KeyChange change) {
    String key = Text.printable(change.key());
    return change.isDelete()
        ? change.revision() + "\tdelete\t" + key
        : change.revision() + "\tput\t" + key + "\t" + Text.printable(change.value());
  }
}
