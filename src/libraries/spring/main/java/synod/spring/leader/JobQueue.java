package synod.spring.leader;

import static java.nio.charset.StandardCharsets.UTF_8;

import com.google.errorprone.annotations.concurrent.GuardedBy;
import java.net.URLDecoder;
import java.time.Duration;
import java.util.Arrays;
import java.util.List;
import java.util.Optional;
import java.util.Set;
import java.util.concurrent.Executor;
import java.util.stream.Collectors;
import org.jspecify.annotations.Nullable;
import synod.client.Ownership;
import synod.client.Pending;
import synod.client.PrefixCache;
import synod.client.SynodClient;
import synod.client.thread.SystemScheduler;
import synod.model.KeyValue;
import synod.model.recipe.RecipeKind;
import synod.platform.concurrent.Timers;
import synod.spring.key.KeyNames;

/**
 * Follows the queue of an election, in which each candidate's value lists its jobs. A job belongs
 * to the first candidate that has it. A candidate without such a list, such as one that an
 * application has started with the client, may do anything when it leads, so it counts as having
 * every job. Thread-safe.
 *
 * <p>Invariant: no key can enter the queue before an existing key, and a key's list never changes.
 * A job therefore stays with a candidate until its key is gone, an outdated view can only delay a
 * takeover, and the fencing tokens of a job increase.
 */
final class JobQueue implements AutoCloseable {
  /** The first line of a list. Each further line is the URL-encoded name of a job. */
  private static final String HEADER = "jobs\n";

  private static final Executor AFTER_PAUSE =
      Timers.delayed(Duration.ofSeconds(1), SystemScheduler.CALLBACKS);

  /**
   * @param jobs empty if the candidate may have any job
   */
  private record Entry(KeyValue key, Optional<List<String>> jobs) {
    static Entry of(KeyValue key) {
      return new Entry(
          key,
          Optional.of(key.text())
              .filter(text -> text.startsWith(HEADER))
              .map(
                  text -> text.lines().skip(1).map(job -> URLDecoder.decode(job, UTF_8)).toList()));
    }

    boolean is(Ownership place) {
      return key.createRevision() == place.token() && Arrays.equals(key.key(), place.key());
    }

    boolean has(JobId job) {
      return jobs.map(names -> names.stream().anyMatch(job::isCoveredBy)).orElse(true);
    }
  }

  private final SynodClient client;
  private final String prefix;
  private final Set<String> own;
  private volatile List<Entry> entries = List.of();

  @GuardedBy("this")
  private @Nullable Pending<PrefixCache> cache;

  @GuardedBy("this")
  private boolean isClosed;

  /**
   * Starts to follow the queue, unless this candidate has no jobs. Does not block.
   *
   * @param election the name for {@link SynodClient#election}
   * @param own the names of this candidate's jobs
   */
  JobQueue(SynodClient client, String election, Set<String> own) {
    this.client = client;
    this.prefix = RecipeKind.ELECTION.prefix(election);
    this.own = own;
    if (!own.isEmpty()) {
      follow();
    }
  }

  /** Returns the value with which this candidate must join the election. */
  String value() {
    return own.stream()
        .sorted()
        .map(job -> KeyNames.key("", job))
        .collect(Collectors.joining("\n", HEADER, ""));
  }

  /** Returns whether the other candidates know that this candidate has the job. */
  boolean lists(JobId job) {
    return own.contains(job.name());
  }

  /** Returns whether a place is known to have predecessors, none of which has the job. */
  boolean passesOn(JobId job, Ownership place) {
    List<Entry> known = entries;
    List<Entry> before =
        known.stream().filter(entry -> entry.key.createRevision() < place.token()).toList();
    // A view that lacks the place may be too old to contain all of its predecessors.
    return known.stream().anyMatch(entry -> entry.is(place))
        && !before.isEmpty()
        && before.stream().noneMatch(entry -> entry.has(job));
  }

  /** The election reports a refusal of these keys, and keeps trying too. */
  @SuppressWarnings("FutureReturnValueIgnored") // The callback handles every failure.
  private synchronized void follow() {
    if (!isClosed && !client.isClosed()) {
      cache =
          client.cache(
              prefix,
              (now, changes) -> entries = now.entries().values().stream().map(Entry::of).toList());
      cache.thenCompose(PrefixCache::ended).whenCompleteAsync((end, why) -> follow(), AFTER_PAUSE);
    }
  }

  @Override
  @SuppressWarnings("FutureReturnValueIgnored") // A cache that was never loaded needs no closing.
  public synchronized void close() {
    isClosed = true;
    if (cache != null) {
      cache.cancel(false);
      cache.thenAccept(PrefixCache::close);
    }
  }
}
