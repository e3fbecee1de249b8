package synod.api.etcd.watch;

import java.time.Duration;
import java.util.ArrayList;
import java.util.HashSet;
import java.util.Iterator;
import java.util.List;
import java.util.Map;
import java.util.Set;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.CompletionStage;
import java.util.concurrent.atomic.AtomicLong;
import java.util.function.Consumer;
import java.util.function.Function;
import org.jspecify.annotations.Nullable;
import synod.access.LastSliceSink;
import synod.access.memory.ConnectionMemoryPool;
import synod.api.etcd.rpc.CallHandler;
import synod.api.etcd.rpc.EtcdError;
import synod.model.internal.Query;

/**
 * Delivers key changes to all watches of a node. Up-to-date watches share one reader of the
 * history, which loads only the values that they need. A watch lags if it starts in the past, if
 * its client reads slowly, or if it has reached a {@link LargeRevision}. {@link UnsyncedWatchers}
 * serves such a watch until it has caught up. Confined to the event loop.
 *
 * <p>All work that grows with the number of watches runs in {@link WatchScheduler}. Events are
 * selected for one group of watches at a time, and only if a client can take them, so their memory
 * does not grow with the number of watches.
 */
public final class WatchDispatcher {

  /** Delay before a failed read of the replica is retried. */
  static final Duration RETRY = Duration.ofMillis(200);

  /** Maximum number of watches that one step serves. */
  static final int WATCHES_PER_STEP = 64;

  private final ChangeSource source;
  private final WatchScheduler scheduler;
  private final UnsyncedWatchers unsynced;
  private final DeferredReplays deferred;
  private final WatchProgress progress;

  /**
   * The groups of up-to-date watches. Reader threads always use the latest index, because an older
   * one would retain the keys of cancelled watches, which no budget counts.
   */
  private volatile WatchIndex current = WatchIndex.EMPTY;

  /** The number of groups that have been created. */
  private long groups;

  /**
   * The next revision to read. Invariant: between two jobs of {@link #scheduler}, all earlier
   * matching changes have been sent to the up-to-date watches. A job that delivers changes first
   * advances this revision, so that a watch which arrives during the job either lags or needs none
   * of them.
   */
  private long next;

  private boolean isReading;

  /** The callers of {@link #withRevisions} that are waiting for the next read to start. */
  private List<CompletableFuture<Query.RevisionsAnswer>> awaitingRevisions = new ArrayList<>();

  private boolean isReadingRevisions;

  /** The store's revision as of the last read. */
  private long revision;

  private final ConnectionMemoryPool retained;

  /** The calls that have had a watch and are still open. */
  private final Set<ServerWatchStream> streams = new HashSet<>();

  /** The number of open watches on this node, for metrics. */
  private final AtomicLong open;

  /**
   * @param retained the memory that open watches retain
   * @param progressInterval the interval between progress notifications for idle watches that
   *     request them
   */
  public WatchDispatcher(
      ChangeSource source,
      ConnectionMemoryPool retained,
      AtomicLong open,
      Duration progressInterval) {
    this.open = open;
    this.source = source;
    this.retained = retained;
    scheduler = new WatchScheduler(source, this::failAll);
    unsynced = new UnsyncedWatchers(this, source, scheduler);
    deferred = new DeferredReplays(source, scheduler, unsynced::add);
    progress = new WatchProgress(source, scheduler, () -> next - 1, progressInterval);
  }

  /** The number of new watches whose replay waits for the end of a surge. Thread-safe. */
  public int deferred() {
    return deferred.size();
  }

  /** The store's revision as of the last read. */
  long revision() {
    return revision;
  }

  /** Records the revision that a read has reported. */
  void observe(long reported) {
    revision = Math.max(revision, reported);
  }

  /**
   * Reads the store's current and compacted revisions. Calls that arrive during a read share the
   * next read, so that a burst of new watches does not overload the gateway.
   *
   * @param job receives the revisions, and runs as a step while no changes are being delivered
   */
  CompletionStage<Void> withRevisions(Function<Query.RevisionsAnswer, CompletionStage<Void>> job) {
    CompletableFuture<Query.RevisionsAnswer> answer = new CompletableFuture<>();
    CompletionStage<Void> done = answer.thenCompose(job);
    awaitingRevisions.add(answer);
    readRevisions();
    return done;
  }

  private void readRevisions() {
    if (isReadingRevisions || awaitingRevisions.isEmpty()) {
      return;
    }
    isReadingRevisions = true;
    List<CompletableFuture<Query.RevisionsAnswer>> waiting = awaitingRevisions;
    awaitingRevisions = new ArrayList<>();
    source
        .revisions()
        .whenComplete(
            (answer, failure) -> {
              if (failure == null) {
                observe(answer.revision());
                scheduler.add(() -> scheduler.forEach(waiting, each -> each.complete(answer)));
              } else {
                scheduler.add(
                    () -> scheduler.forEach(waiting, each -> each.completeExceptionally(failure)));
              }
              isReadingRevisions = false;
              readRevisions();
            });
  }

  /** Reserves memory for a watch until the watch is removed. Returns false if there is no room. */
  boolean reserve(Watcher watcher) {
    boolean isHeld = retained.hold(watcher.bytes());
    if (isHeld) {
      streams.add(watcher.stream());
      open.incrementAndGet();
    }
    return isHeld;
  }

  void remove(Watcher watcher) {
    watcher.whenUnused().whenComplete((done, failure) -> retained.count(-watcher.bytes()));
    open.decrementAndGet();
    watcher.close();
    deferred.remove(watcher);
    unsynced.remove(watcher);
    leave(watcher);
  }

  /** Removes the watches of a closed call. */
  void removeAll(ServerWatchStream stream, List<Watcher> watchers) {
    streams.remove(stream);
    if (!watchers.isEmpty()) {
      scheduler.add(() -> scheduler.forEach(watchers, this::remove));
    }
  }

  /**
   * Ends all calls after a step has failed, because any of their watches may have missed an event.
   * Clients resume a watch after the last revision that they have received.
   */
  private void failAll() {
    List.copyOf(streams).forEach(stream -> stream.fail(EtcdError.WATCHES_FAILED));
  }

  // Watches that are up to date

  /** Starts or resumes a watch whose memory is reserved. */
  void proceed(Watcher watcher) {
    if (watcher.isClosed()) {
      return;
    }
    if (current.isEmpty()) {
      next = revision + 1;
    }
    boolean isNew = watcher.markStarted();
    if (watcher.next() >= next) {
      join(watcher);
      read();
    } else if (isNew) {
      deferred.add(watcher);
    } else {
      unsynced.add(watcher);
    }
  }

  private void join(Watcher watcher) {
    WatchGroup group = current.get(watcher.filter());
    if (group == null) {
      group = new WatchGroup(watcher.filter(), groups++);
      current = current.with(group);
    }
    group.add(watcher);
    watcher.setGroup(group);
    progress.joined(watcher);
  }

  private void leave(Watcher watcher) {
    WatchGroup group = watcher.group();
    if (group != null) {
      watcher.setGroup(null);
      group.remove(watcher);
      if (group.isEmpty()) {
        current = current.without(group);
      }
      progress.left(watcher);
    }
  }

  private void read() {
    if (isReading || current.isEmpty()) {
      return;
    }
    isReading = true;
    source
        .reached(next)
        .thenCompose(there -> readPage(next))
        .whenComplete(
            (job, failure) -> {
              if (failure == null) {
                scheduler.add(job);
                scheduler.add(progress::answerAsked);
                scheduler.add(this::readAgain);
              } else {
                source.after(RETRY, this::readAgain);
              }
            });
  }

  private void readAgain() {
    isReading = false;
    read();
  }

  /** Reads the next changes, and returns the job that delivers them. */
  private CompletionStage<Runnable> readPage(long from) {
    return source
        .read(
            true,
            keys -> {
              ChangePage page =
                  new ChangePage(
                      keys, from, null, each -> current.select(each), bytes -> 2 * bytes);
              page.plan();
              return new SortedPage(page.read(), new SortedChanges(page.changes()));
            })
        .thenCompose(
            read -> {
              observe(read.page().revision());
              return read.page().isAtLargeRevision()
                  ? findIndexRanges(from)
                  : CompletableFuture.<Runnable>completedFuture(() -> deliver(read));
            });
  }

  private record SortedPage(ChangePage page, SortedChanges changes) {}

  private void deliver(SortedPage read) {
    long from = next;
    if (from <= read.page().compacted()) {
      // Treat all watches as lagging, so that each checks whether it has missed compacted changes.
      next = read.page().revision() + 1;
      scheduler.forEach(current.all(), group -> forEachPart(group, part -> fallBehind(part, from)));
      return;
    }
    next = Math.max(next, read.page().next());
    scheduler.forEach(
        current.candidates(read.changes()),
        group -> {
          if (read.changes().concern(group)) {
            forEachPart(group, new Delivery(read, group, from)::offer);
          }
        });
  }

  /** The delivery of one page to one group. */
  private final class Delivery {
    private final SortedPage read;
    private final WatchGroup group;
    private final long from;
    private @Nullable EventBatch events;

    /** A group that was created during the read may need values that were not loaded. */
    private boolean lacksValues;

    Delivery(SortedPage read, WatchGroup group, long from) {
      this.read = read;
      this.group = group;
      this.from = from;
    }

    void offer(List<Watcher> part) {
      ServerWatchStream stream = part.get(0).stream();
      if (events == null && !lacksValues && !stream.isBackedUp()) {
        events = read.changes().events(group);
        lacksValues = events == null;
      }
      fallBehind(
          events == null || stream.isBackedUp()
              ? part
              : stream.offer(part, events, read.page().next() - 1),
          from);
    }
  }

  /**
   * Returns a job that skips a large revision in the shared reader. The affected watches become
   * lagging watches and read the revision separately.
   */
  private CompletionStage<Runnable> findIndexRanges(long large) {
    long firstUnseen = groups;
    LastSliceSink<Map<Long, ChangeIndexRange>> spans = new LastSliceSink<>("", () -> false);
    return source
        .send(false, keys -> new IndexRangeSearch(keys, large, () -> current, firstUnseen), spans)
        .thenApply(done -> () -> passLarge(large, spans.last(), firstUnseen));
  }

  /**
   * @param firstUnseen the number of the first group that was created after the search had begun
   */
  private void passLarge(long large, Map<Long, ChangeIndexRange> spans, long firstUnseen) {
    long from = next;
    next = Math.max(next, large + 1);
    scheduler.forEach(
        current.all(),
        group -> {
          ChangeIndexRange span =
              group.number() >= firstUnseen
                  ? ChangeIndexRange.whole(large)
                  : spans.get(group.number());
          if (span != null) {
            forEachPart(
                group,
                part -> {
                  part.forEach(watcher -> watcher.setIndexRange(span));
                  fallBehind(part, from);
                });
          }
        });
  }

  /** Adds a step for each part of a group. A part is a non-empty list of one call's watches. */
  private void forEachPart(WatchGroup group, Consumer<List<Watcher>> step) {
    scheduler.forEach(
        group.streams(),
        stream -> {
          Iterator<Watcher> rest = group.watchers(stream).iterator();
          scheduler.repeat(
              rest::hasNext,
              () -> {
                List<Watcher> part = new ArrayList<>();
                for (int i = 0; i < WATCHES_PER_STEP && rest.hasNext(); i++) {
                  Watcher watcher = rest.next();
                  if (!watcher.isClosed()) {
                    part.add(watcher);
                  }
                }
                if (!part.isEmpty()) {
                  step.accept(part);
                }
              });
        });
  }

  /**
   * Marks the given watches as lagging.
   *
   * @param from the first revision whose changes have not been sent to these watches
   */
  private void fallBehind(List<Watcher> slow, long from) {
    for (Watcher watcher : slow) {
      leave(watcher);
      watcher.advance(from);
      unsynced.add(watcher);
    }
  }

  /**
   * Answers a progress request. The reported revision is at least the replica's current revision,
   * so it includes the client's own writes. If any of the call's watches lags, no response is sent,
   * and the client asks again.
   */
  CompletionStage<Void> reportProgress(ServerWatchStream stream) {
    return WatchProgress.isCurrent(stream)
        ? withRevisions(now -> progress.ask(stream, now.revision()))
        : CallHandler.DONE;
  }
}
