package synod.cli.console;

import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import java.util.Objects;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.ExecutionException;
import java.util.concurrent.TimeUnit;
import java.util.concurrent.TimeoutException;
import java.util.function.Consumer;
import java.util.function.Supplier;
import org.jline.reader.Candidate;
import org.jspecify.annotations.Nullable;
import synod.api.http.io.PercentEncoding;
import synod.cli.io.CancellableWaits;
import synod.cli.io.Text;
import synod.client.ReadOptions;
import synod.client.SynodClient;
import synod.client.access.InternalClient;
import synod.model.KeyRange;
import synod.model.KeyValue;
import synod.model.internal.Query;
import synod.model.internal.Selection;
import synod.platform.concurrent.Causes;

/**
 * Completes keys from the store. The read has its own thread, and at most one is pending, so the
 * prompt waits no longer than {@link #WAIT_MAX}, whatever the nodes do. Not thread-safe.
 */
final class KeyCompleter {
  /** The number of keys that are read from the start of the range. */
  static final int KEYS_MAX = 50;

  private static final Duration WAIT_MAX = Duration.ofMillis(400);

  /** A stale read needs no quorum. */
  private static final ReadOptions READ = ReadOptions.STALE.withTimeout(Duration.ofSeconds(2));

  private final Supplier<SynodClient> client;
  private final Consumer<String> notices;

  /** The latest read, if its result has not been shown yet. */
  private @Nullable Lookup pending;

  private record Lookup(String prefix, CompletableFuture<List<Candidate>> result) {
    boolean isUsableFor(String wanted) {
      return prefix.equals(wanted) && !result.isCompletedExceptionally();
    }
  }

  /**
   * @param client called on the thread of the read; may block
   * @param notices receives the reason why no keys are offered
   */
  KeyCompleter(Supplier<SynodClient> client, Consumer<String> notices) {
    this.client = client;
    this.notices = notices;
  }

  /** Returns keys that begin with the typed word, quoted as {@link Words} needs it. */
  List<Candidate> candidates(String typed) {
    String prefix = typed.replaceFirst("^\\$'", "");
    Lookup lookup = pending;
    // A late result is kept for the next Tab, so that completion also works with a distant node.
    if (lookup == null || (lookup.result().isDone() && !lookup.isUsableFor(prefix))) {
      lookup =
          new Lookup(
              prefix,
              CompletableFuture.supplyAsync(() -> read(prefix), Thread::startVirtualThread));
      pending = lookup;
    }
    try {
      List<Candidate> found = lookup.result().get(WAIT_MAX.toMillis(), TimeUnit.MILLISECONDS);
      pending = null;
      return lookup.prefix().equals(prefix) ? found : List.of();
    } catch (TimeoutException e) {
      notices.accept("no keys yet: no node has answered within " + WAIT_MAX.toMillis() + " ms");
    } catch (ExecutionException e) {
      pending = null;
      notices.accept("cannot complete keys: " + Causes.message(Causes.unwrap(e)));
    } catch (InterruptedException e) {
      Thread.currentThread().interrupt();
    }
    return List.of();
  }

  private List<Candidate> read(String prefix) {
    SynodClient store = client.get();
    Query.RangeAnswer first = page(store, prefix, KEYS_MAX, false);
    List<KeyValue> entries = new ArrayList<>(first.entries());
    if (first.isTruncated()) {
      // JLine inserts what all candidates begin with. With the last key, that holds for all keys.
      entries.addAll(page(store, prefix, 1, true).entries());
    }
    String heading = first.isTruncated() ? "The first " + KEYS_MAX + " keys, and the last" : null;
    return entries.stream()
        .map(entry -> PercentEncoding.text(entry.key()))
        .filter(Objects::nonNull)
        .map(Words::typed)
        // Binary keys cannot be typed, and control characters would reach the terminal.
        .filter(word -> word.chars().noneMatch(Character::isISOControl))
        .map(word -> new Candidate(word, word, heading, null, null, null, true))
        .toList();
  }

  private static Query.RangeAnswer page(
      SynodClient store, String prefix, int limit, boolean isDescending) {
    Selection keys =
        new Selection(
            KeyRange.withPrefix(Text.utf8(prefix)),
            limit,
            Selection.SortTarget.KEY,
            isDescending,
            Selection.Bounds.NONE,
            Selection.Bounds.NONE,
            Selection.Content.KEYS);
    return CancellableWaits.result(
        InternalClient.readPage(store, new Query.Range(keys, Query.Range.LATEST), READ));
  }
}
