package synod.client;

import com.google.errorprone.annotations.concurrent.GuardedBy;
import java.time.Duration;
import java.util.ArrayList;
import java.util.Arrays;
import java.util.Collection;
import java.util.Collections;
import java.util.IdentityHashMap;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.NavigableSet;
import java.util.Set;
import java.util.TreeSet;
import java.util.concurrent.CompletableFuture;
import synod.model.KeyChange;
import synod.model.KeyRange;
import synod.model.internal.KvLimits;
import synod.model.internal.Query;
import synod.model.request.Operation;
import synod.model.request.Outcome;

/**
 * Reads new changes once for all watches of a client, so that the number of requests does not
 * depend on the number of watches. Thread-safe.
 *
 * <p>A shared read covers the smallest range that contains the keys of its watches. The client may
 * not be permitted to read the keys between the watches, or those keys may change a lot. In both
 * cases the feed splits the watches in two, and repeats that until the reads avoid those keys.
 */
final class ChangeFeed {
  /** The unwanted bytes that a shared read may return per watch: about the cost of a request. */
  private static final int WASTE_PER_WATCH = 1024;

  /**
   * The unwanted bytes that any read may return, so that a burst of small writes splits nothing.
   */
  private static final int WASTE_PER_READ = 32 * 1024;

  /** The time after which the feed tries again to share the reads that it has split. */
  private static final Duration SPLITS_LAST = Duration.ofMinutes(1);

  private static final byte[] NO_KEY = {};

  private final ClientContext client;

  /** The watches that wait for the next round of reads. Rounds do not overlap. */
  @GuardedBy("this")
  private final List<Watch> due = new ArrayList<>();

  /** Watches share a read only if none of these keys separates their first keys. */
  @GuardedBy("this")
  private final NavigableSet<byte[]> splits = new TreeSet<>(Arrays::compareUnsigned);

  @GuardedBy("this")
  private long splitAt;

  @GuardedBy("this")
  private boolean isReading;

  /** What the watches of one read have in common. */
  private record Share(KeyRange split, boolean wantsPrevious) {}

  ChangeFeed(ClientContext client) {
    this.client = client;
  }

  /**
   * Reads the next changes for a watch, which must be at the start of a revision that the store has
   * reached. The feed later calls either {@link Watch#onPage} or {@link Watch#read}.
   */
  synchronized void add(Watch watch) {
    due.add(watch);
    if (!isReading) {
      isReading = true;
      // The watches that wait for the same revision arrive before the round starts.
      client.scheduler().callbacks().execute(this::readRound);
    }
  }

  private void readRound() {
    Collection<List<Watch>> shares = takeDue();
    if (!shares.isEmpty()) {
      CompletableFuture.allOf(shares.stream().map(this::read).toArray(CompletableFuture[]::new))
          .whenCompleteAsync((done, failure) -> readRound(), client.scheduler().callbacks());
    }
  }

  private synchronized Collection<List<Watch>> takeDue() {
    if (client.scheduler().nanoTime() - splitAt > SPLITS_LAST.toNanos()) {
      splits.clear();
    }
    Map<Share, List<Watch>> shares = new LinkedHashMap<>();
    for (Watch watch : due) {
      if (!watch.hasEnded()) {
        byte[] split = splits.floor(watch.query().keys().key());
        Share share =
            new Share(KeyRange.of(split == null ? NO_KEY : split), watch.query().wantsPrevious());
        shares.computeIfAbsent(share, first -> new ArrayList<>()).add(watch);
      }
    }
    due.clear();
    isReading = !shares.isEmpty();
    return shares.values();
  }

  private CompletableFuture<Void> read(List<Watch> watches) {
    long from = watches.stream().mapToLong(Watch::next).min().orElseThrow();
    long last = watches.stream().mapToLong(Watch::next).max().orElseThrow();
    boolean wantsPrevious = watches.get(0).query().wantsPrevious();
    Query changes =
        new Query.ListChanges(span(watches), wantsPrevious, from, 0, KvLimits.MAX_LIST_LIMIT);
    return client
        .operations()
        .outcome(new Operation.StaleRead(changes, last), null)
        .thenAccept(
            outcome -> {
              if (outcome instanceof Outcome.Answered answered
                  && answered.answer() instanceof Query.ChangesAnswer page
                  && from > page.compacted()) {
                distribute(page, watches);
              } else {
                // Only its own read shows whether the problem concerns a watch.
                split(watches);
                watches.forEach(Watch::read);
              }
            });
  }

  private void distribute(Query.ChangesAnswer page, List<Watch> watches) {
    NavigableSet<byte[]> changed = new TreeSet<>(Arrays::compareUnsigned);
    page.changes().forEach(change -> changed.add(change.key()));
    Set<KeyChange> wanted = Collections.newSetFromMap(new IdentityHashMap<>());
    for (Watch watch : watches) {
      long from = watch.next();
      KeyRange keys = watch.query().keys();
      if (from > page.next()) {
        // The page served a watch that was further behind.
        add(watch);
        continue;
      }
      byte[] first = changed.ceiling(keys.key());
      List<KeyChange> own =
          first == null || !keys.contains(first)
              ? List.of()
              : page.changes().stream()
                  .filter(change -> change.revision() >= from && keys.contains(change.key()))
                  .toList();
      wanted.addAll(own);
      watch.onPage(
          new Query.ChangesAnswer(
              own, page.next(), page.position(), page.compacted(), page.revision()));
    }
    long waste =
        page.changes().stream()
            .filter(change -> !wanted.contains(change))
            .mapToLong(ChangeFeed::bytes)
            .sum();
    if (waste > WASTE_PER_READ + (long) WASTE_PER_WATCH * watches.size()) {
      split(watches);
    }
  }

  private static long bytes(KeyChange change) {
    long previous = change.previous().map(entry -> entry.value().length).orElse(0);
    return previous + change.key().length + change.value().length;
  }

  private synchronized void split(List<Watch> watches) {
    NavigableSet<byte[]> firstKeys = new TreeSet<>(Arrays::compareUnsigned);
    watches.forEach(watch -> firstKeys.add(watch.query().keys().key()));
    if (firstKeys.size() > 1) {
      if (splits.isEmpty()) {
        splitAt = client.scheduler().nanoTime();
      }
      splits.add(List.copyOf(firstKeys).get(firstKeys.size() / 2));
    }
  }

  /** Returns the smallest range that contains the keys of all watches. */
  private static KeyRange span(List<Watch> watches) {
    KeyRange span = watches.get(0).query().keys();
    for (Watch watch : watches) {
      KeyRange keys = watch.query().keys();
      if (!keys.equals(span)) {
        byte[] first = Arrays.compareUnsigned(keys.key(), span.key()) < 0 ? keys.key() : span.key();
        boolean endsLater =
            !span.isOpen() && (keys.isOpen() || Arrays.compareUnsigned(end(keys), end(span)) > 0);
        span = new KeyRange(first, end(endsLater ? keys : span));
      }
    }
    return span;
  }

  private static byte[] end(KeyRange keys) {
    return keys.isOneKey() ? Arrays.copyOf(keys.key(), keys.key().length + 1) : keys.end();
  }
}
