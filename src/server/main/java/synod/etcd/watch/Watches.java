package synod.etcd.watch;

import java.time.Duration;
import java.util.ArrayList;
import java.util.HashSet;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.Set;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.CompletionStage;
import java.util.concurrent.atomic.AtomicLong;
import synod.etcd.messages.Event;
import synod.etcd.rpc.CallHandler;
import synod.model.internal.Query;
import synod.server.RequestMemory;

/**
 * Delivers key changes to all watches of a node. Up-to-date watches share one reader of the
 * history, which loads only the values that they need. A watch lags if it starts in the past, if
 * its client reads slowly, or if it has reached a {@link LargeRevision}. {@link LaggingWatches}
 * serves such a watch until it has caught up. Confined to the event loop.
 */
public final class Watches {

  /** Delay before a failed read of the replica is retried. */
  static final Duration RETRY = Duration.ofMillis(200);

  private final ChangeSource source;

  private final Duration progressInterval;

  private final WatchIndex current = new WatchIndex();
  private final LaggingWatches lagging;

  /**
   * Calls with a pending progress request, mapped to the revision that each call is waiting for.
   */
  private final Map<WatchCall, Long> asked = new LinkedHashMap<>();

  /**
   * The next revision to read. Invariant: all earlier matching changes have been sent to the
   * up-to-date watches.
   */
  private long next;

  private boolean isReading;

  /** The futures returned by {@link #now} that are waiting for the next read to start. */
  private List<CompletableFuture<Query.RevisionsAnswer>> awaitingRevisions = new ArrayList<>();

  private boolean isReadingRevisions;

  /** The store's revision as of the last read. */
  private long revision;

  private final RequestMemory retained;

  /** The number of open watches on this node, for metrics. */
  private final AtomicLong open;

  /**
   * @param retained the memory that open watches retain
   * @param progressInterval the interval between progress notifications for idle watches that
   *     request them
   */
  public Watches(
      ChangeSource source, RequestMemory retained, AtomicLong open, Duration progressInterval) {
    this.open = open;
    this.source = source;
    this.retained = retained;
    lagging = new LaggingWatches(this, source);
    this.progressInterval = progressInterval;
    source.after(progressInterval, this::reportProgress);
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
   */
  CompletionStage<Query.RevisionsAnswer> now() {
    CompletableFuture<Query.RevisionsAnswer> answer = new CompletableFuture<>();
    awaitingRevisions.add(answer);
    readRevisions();
    return answer;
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
                waiting.forEach(each -> each.complete(answer));
              } else {
                waiting.forEach(each -> each.completeExceptionally(failure));
              }
              isReadingRevisions = false;
              readRevisions();
            });
  }

  /**
   * Reserves memory for a watch until the watch is removed. Returns false if the client has reached
   * its memory limit.
   */
  boolean reserve(Watcher watcher) {
    boolean isHeld = retained.hold(watcher.call().client(), watcher.bytes());
    if (isHeld) {
      open.incrementAndGet();
    }
    return isHeld;
  }

  void remove(Watcher watcher) {
    retained.release(watcher.call().client(), watcher.bytes());
    open.decrementAndGet();
    watcher.close();
    lagging.remove(watcher);
    leave(watcher);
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
    if (watcher.next() < next) {
      lagging.add(watcher);
    } else {
      current.add(watcher);
      read();
    }
  }

  private void leave(Watcher watcher) {
    if (current.remove(watcher)) {
      asked.remove(watcher.call());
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
            (delivered, failure) -> {
              isReading = false;
              if (failure != null) {
                source.after(RETRY, this::read);
              } else {
                answerAsked();
                read();
              }
            });
  }

  private CompletionStage<Void> readPage(long from) {
    return source
        .read(
            true,
            keys -> {
              Page page = new Page(keys, from, null, current::select);
              page.plan();
              return page.read();
            })
        .thenCompose(this::deliver);
  }

  private CompletionStage<Void> deliver(Page page) {
    observe(page.revision());
    long from = next;
    if (from <= page.compacted()) {
      // Treat all watches as lagging, so that each checks whether it has missed compacted changes.
      fallBehind(current.all(), from);
      return CallHandler.DONE;
    }
    if (page.isAtLargeRevision()) {
      return passLarge(page.from());
    }
    next = Math.max(next, page.next());
    Map<WatchGroup, Events> events = new LinkedHashMap<>();
    // A group that was created during the read may need values that were not loaded.
    Set<WatchGroup> incomplete = new HashSet<>();
    for (LoadedChange change : page.changes()) {
      for (WatchGroup group : current.watching(change.version())) {
        Events ofGroup = events.computeIfAbsent(group, first -> new Events());
        Event event = change.event(group.filter().need());
        if (event == null) {
          incomplete.add(group);
        } else {
          ofGroup.add(event);
        }
      }
    }
    List<Watcher> slow = new ArrayList<>();
    events.forEach(
        (group, each) ->
            group.forEachCall(
                (call, alike) ->
                    slow.addAll(
                        incomplete.contains(group)
                            ? alike
                            : call.offer(alike, each, page.next() - 1))));
    fallBehind(slow, from);
    return CallHandler.DONE;
  }

  /**
   * Skips a large revision in the shared reader. The affected watches become lagging watches and
   * read the revision separately.
   */
  private CompletionStage<Void> passLarge(long large) {
    long firstUnseen = current.nextNumber();
    return source
        .read(false, keys -> current.spans(keys, large))
        .thenAccept(
            spans -> {
              current.createdSince(firstUnseen).forEach(late -> spans.put(late, Span.whole(large)));
              List<Watcher> concerned = new ArrayList<>();
              spans.forEach(
                  (group, span) ->
                      group.forEachCall(
                          (call, alike) -> {
                            alike.forEach(watcher -> watcher.setSpan(span));
                            concerned.addAll(alike);
                          }));
              long from = next;
              next = Math.max(next, large + 1);
              fallBehind(concerned, from);
            });
  }

  /**
   * Marks the given watches as lagging.
   *
   * @param from the first revision whose changes have not been sent to these watches
   */
  private void fallBehind(List<Watcher> slow, long from) {
    for (Watcher watcher : slow) {
      watcher.advance(from);
      leave(watcher);
    }
    slow.forEach(lagging::add);
  }

  // Progress

  /**
   * Answers a progress request. The reported revision is at least the replica's current revision,
   * so it includes the client's own writes. If any of the call's watches lags, no response is sent,
   * and the client asks again.
   */
  CompletionStage<Void> reportProgress(WatchCall call) {
    if (!isCurrent(call)) {
      return CallHandler.DONE;
    }
    return now()
        .thenAccept(
            now -> {
              if (isCurrent(call)) {
                asked.put(call, now.revision());
                answerAsked();
              }
            });
  }

  private boolean isCurrent(WatchCall call) {
    return !call.watchers().isEmpty() && current.containsAll(call.watchers());
  }

  private void answerAsked() {
    List<WatchCall> reached =
        asked.entrySet().stream()
            .filter(each -> each.getValue() < next)
            .map(Map.Entry::getKey)
            .toList();
    for (WatchCall call : reached) {
      asked.remove(call);
      // The client may have created more watches since it requested a progress notification.
      if (isCurrent(call) && call.watchers().stream().allMatch(w -> w.allowsProgress(next - 1))) {
        call.sendProgress(WatchCall.ALL, next - 1);
      }
    }
  }

  private void reportProgress() {
    for (Watcher watcher : current.all()) {
      if (watcher.wantsProgress() && !watcher.isActive() && watcher.allowsProgress(next - 1)) {
        watcher.call().sendProgress(watcher.id(), next - 1);
      }
      watcher.setActive(false);
    }
    source.after(progressInterval, this::reportProgress);
  }
}
