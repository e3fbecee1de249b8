package synod.etcd.watch;

import com.google.protobuf.ByteString;
import java.time.Duration;
import java.util.ArrayList;
import java.util.Arrays;
import java.util.HashMap;
import java.util.LinkedHashMap;
import java.util.LinkedHashSet;
import java.util.List;
import java.util.Map;
import java.util.Set;
import java.util.concurrent.CompletionStage;
import java.util.function.Predicate;
import synod.etcd.kv.Conversion;
import synod.etcd.rpc.Requests;
import synod.model.KeyChange;
import synod.model.KeyRange;
import synod.model.KvLimits;
import synod.model.Query;
import synod.server.MemoryBudget;
import synod.server.RequestMemory;

/**
 * Delivers key changes to all watches of a node. Up-to-date watches share one reader of the
 * history. A watch that lags, because it starts in the past or its client reads slowly, reads the
 * history separately until it has caught up, and shares the results with lagging watches that have
 * the same filter. These reads use the memory budget for large responses. Confined to the event
 * loop.
 */
public final class Watches {
  /** Maximum heap size of all watches. One address can have 10,000 watches with typical keys. */
  private static final long MAX_BYTES = 14 << 20;

  /** Memory for a page of changes with their previous versions, and for the resulting response. */
  private static final long PAGE_MEMORY = 4 * KvLimits.MAX_VALUE_BYTES;

  /** Maximum number of concurrent catch-up reads. Other large responses need memory too. */
  private static final int MAX_CATCHING_UP = 2;

  /** Delay before a failed read of the replica is retried. */
  private static final Duration RETRY = Duration.ofMillis(200);

  private static final byte[] ALL_KEYS = {};

  private final ChangeSource source;
  private final MemoryBudget memory;
  private final Duration progressInterval;

  /** Up-to-date watches, grouped by key and filter. */
  private final Map<ByteString, Map<WatchFilter, WatchGroup>> ofKeys = new HashMap<>();

  private final Map<WatchFilter, WatchGroup> ofRanges = new LinkedHashMap<>();
  private final Set<Watcher> current = new LinkedHashSet<>();

  /** Number of up-to-date watches that ask for previous versions. */
  private int wantPrevious;

  /** Calls with a pending progress request, each with the revision that it waits for. */
  private final Map<WatchCall, Long> asked = new LinkedHashMap<>();

  /** Invariant: up-to-date watches have been sent all matching changes below this revision. */
  private long next;

  private boolean isReading;

  /** Lagging watches that wait for their turn to read one page of the history. */
  private final Set<Watcher> behind = new LinkedHashSet<>();

  private int catchingUp;

  /** The store's revision as of the last read. */
  private long revision;

  private final RequestMemory retained = new RequestMemory(MAX_BYTES);

  /**
   * @param progressInterval the interval between progress notifications for idle watches that
   *     request them
   */
  public Watches(ChangeSource source, MemoryBudget memory, Duration progressInterval) {
    this.source = source;
    this.memory = memory;
    this.progressInterval = progressInterval;
    source.after(progressInterval, this::reportProgress);
  }

  /** The store's revision as of the last read. */
  long revision() {
    return revision;
  }

  /** Reads the store's current and compacted revisions. */
  CompletionStage<Query.ChangesAnswer> now() {
    // No change has this revision, so the query returns only the revisions.
    return source
        .read(new Query.ListChanges(ALL_KEYS, Long.MAX_VALUE, 1))
        .thenApply(
            answer -> {
              revision = Math.max(revision, answer.revision());
              return answer;
            });
  }

  /**
   * Reserves memory for a watch until it is removed. Returns false if its client is at its limit.
   */
  boolean reserve(Watcher watcher) {
    return retained.hold(watcher.call().client(), watcher.bytes());
  }

  /**
   * Starts a watch. The caller has reserved its memory and checked that its start revision is not
   * compacted.
   */
  void add(Watcher watcher) {
    proceed(watcher);
  }

  void remove(Watcher watcher) {
    retained.release(watcher.call().client(), watcher.bytes());
    watcher.close();
    behind.remove(watcher);
    leave(watcher);
  }

  // Watches that are up to date

  private void proceed(Watcher watcher) {
    if (watcher.isClosed()) {
      return;
    }
    if (current.isEmpty()) {
      next = revision + 1;
    }
    if (watcher.next() < next) {
      catchUp(watcher);
    } else {
      join(watcher);
    }
  }

  private void join(Watcher watcher) {
    current.add(watcher);
    wantPrevious += watcher.filter().previous() ? 1 : 0;
    groups(watcher)
        .computeIfAbsent(watcher.filter(), first -> new WatchGroup(watcher))
        .add(watcher);
    read();
  }

  private void leave(Watcher watcher) {
    if (!current.remove(watcher)) {
      return;
    }
    asked.remove(watcher.call());
    WatchFilter filter = watcher.filter();
    wantPrevious -= filter.previous() ? 1 : 0;
    Map<WatchFilter, WatchGroup> groups = groups(watcher);
    WatchGroup group = groups.get(filter);
    group.remove(watcher);
    if (group.isEmpty()) {
      groups.remove(filter);
    }
    if (groups.isEmpty() && groups != ofRanges) {
      ofKeys.remove(filter.key());
    }
  }

  /** The map that holds, or will hold, the group of this watch. */
  private Map<WatchFilter, WatchGroup> groups(Watcher watcher) {
    return watcher.range().isOneKey()
        ? ofKeys.computeIfAbsent(watcher.filter().key(), key -> new LinkedHashMap<>(2))
        : ofRanges;
  }

  private void read() {
    if (isReading || current.isEmpty()) {
      return;
    }
    isReading = true;
    source
        .reached(next)
        .thenCompose(
            there ->
                source.read(
                    new Query.ListChanges(
                        ALL_KEYS, next, KvLimits.MAX_LIST_LIMIT, wantPrevious > 0)))
        .whenComplete(
            (page, failure) -> {
              isReading = false;
              if (failure != null) {
                source.after(RETRY, this::read);
              } else {
                hand(page);
                read();
              }
            });
  }

  private void hand(Query.ChangesAnswer page) {
    revision = Math.max(revision, page.revision());
    long from = next;
    next = Math.max(next, page.next());
    if (from <= page.compacted()) {
      // Each watch determines on its own whether it has missed changes.
      fallBehind(List.copyOf(current), from);
      return;
    }
    Map<WatchGroup, Events> events = new LinkedHashMap<>();
    for (int i = 0; i < page.changes().size(); i++) {
      Events.Change change = change(page, i);
      for (WatchGroup group : watching(change.key())) {
        if (group.filter().wants(change.type())) {
          events.computeIfAbsent(group, first -> new Events()).add(change, group.filter());
        }
      }
    }
    List<Watcher> slow = new ArrayList<>();
    events.forEach(
        (group, each) -> {
          // The group may have been created while the page was being read without previous
          // versions.
          boolean lacksPrevious = group.filter().previous() && page.previous().isEmpty();
          group.forEachCall(
              (call, alike) ->
                  slow.addAll(lacksPrevious ? alike : call.offer(alike, each, page.next() - 1)));
        });
    fallBehind(slow, from);
    answerAsked();
  }

  /**
   * @param from the first revision whose changes these watches have not been sent
   */
  private void fallBehind(List<Watcher> slow, long from) {
    for (Watcher watcher : slow) {
      watcher.advance(from);
      leave(watcher);
    }
    slow.forEach(this::catchUp);
  }

  private static Events.Change change(Query.ChangesAnswer page, int place) {
    KeyChange change = page.changes().get(place);
    return new Events.Change(change, page.previous().isEmpty() ? null : page.previous().get(place));
  }

  private List<WatchGroup> watching(byte[] key) {
    List<WatchGroup> found =
        new ArrayList<>(ofKeys.getOrDefault(Conversion.shared(key), Map.of()).values());
    for (WatchGroup group : ofRanges.values()) {
      if (group.range().contains(key)) {
        found.add(group);
      }
    }
    return found;
  }

  // Watches that are behind

  private void catchUp(Watcher watcher) {
    behind.add(watcher);
    readForNext();
  }

  private void readForNext() {
    while (catchingUp < MAX_CATCHING_UP && !behind.isEmpty()) {
      Watcher watcher = behind.iterator().next();
      behind.remove(watcher);
      if (watcher.call().isBackedUp()) {
        watcher.call().whenDrained().thenRun(() -> proceed(watcher));
      } else if (!watcher.isClosed()) {
        catchingUp++;
        memory.reserve(PAGE_MEMORY).thenAccept(reserved -> readFor(watcher, reserved));
      }
    }
  }

  private void readFor(Watcher watcher, MemoryBudget.Reservation reserved) {
    source
        .read(
            new Query.ListChanges(
                commonPrefix(watcher.range()),
                watcher.next(),
                KvLimits.MAX_LIST_LIMIT,
                watcher.filter().previous()))
        .whenComplete(
            (page, failure) -> {
              catchingUp--;
              if (failure != null) {
                reserved.release();
                source.after(RETRY, () -> proceed(watcher));
              } else if (watcher.isClosed()) {
                reserved.release();
              } else {
                take(watcher, page, reserved);
              }
              readForNext();
            });
  }

  private void take(Watcher watcher, Query.ChangesAnswer page, MemoryBudget.Reservation reserved) {
    revision = Math.max(revision, page.revision());
    if (watcher.next() <= page.compacted()) {
      reserved.release();
      watcher.call().endCompacted(watcher, page.compacted());
      return;
    }
    Events events = new Events();
    for (int i = 0; i < page.changes().size(); i++) {
      Events.Change change = change(page, i);
      if (watcher.range().contains(change.key())
          && change.revision() >= watcher.next()
          && watcher.filter().wants(change.type())) {
        events.add(change, watcher.filter());
      }
    }
    long from = watcher.next();
    watcher.advance(page.next());
    if (events.isEmpty()) {
      reserved.release();
      proceed(watcher);
    } else {
      reserved.resize(2 * events.bytes());
      watcher
          .call()
          .catchUp(watcher, events, page.next() - 1, reserved)
          .thenRun(() -> proceed(watcher));
    }
    share(watcher.filter(), events, from, page.next());
  }

  /**
   * Passes the events that one watch has read to the lagging watches that need the same events.
   * After a pause, all watches of a prefix lag, and if each read separately they would catch up
   * more slowly than new changes arrive.
   *
   * @param events all events that match the filter, from revision {@code from} (inclusive) to
   *     {@code to} (exclusive)
   */
  private void share(WatchFilter filter, Events events, long from, long to) {
    Predicate<Watcher> needsThem =
        other -> other.next() >= from && other.next() < to && other.filter().equals(filter);
    List<Watcher> alike = behind.stream().filter(needsThem).toList();
    behind.removeIf(needsThem);
    for (Watcher other : alike) {
      if (other.isClosed()) {
        continue;
      }
      if (events.isEmpty() || other.call().offer(List.of(other), events, to - 1).isEmpty()) {
        other.advance(to);
        proceed(other);
      } else {
        behind.add(other);
      }
    }
  }

  /** The longest prefix shared by all keys in the range. */
  static byte[] commonPrefix(KeyRange range) {
    byte[] key = range.key();
    if (range.isOneKey()) {
      return key;
    }
    if (range.isOpen()) {
      return ALL_KEYS;
    }
    int length = 0;
    while (length < Math.min(key.length, range.end().length)
        && key[length] == range.end()[length]) {
      length++;
    }
    return Arrays.copyOf(key, length);
  }

  // Progress

  /**
   * Answers a progress request. The reported revision is at least the replica's current revision,
   * so it includes the client's own writes. If any of the call's watches lags, no response is sent,
   * and the client asks again.
   */
  CompletionStage<Void> reportProgress(WatchCall call) {
    if (!isCurrent(call)) {
      return Requests.DONE;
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
      // The client may have created more watches since it asked.
      if (isCurrent(call) && call.watchers().stream().allMatch(w -> w.allowsProgress(next - 1))) {
        call.sendProgress(WatchCall.ALL, next - 1);
      }
    }
  }

  private void reportProgress() {
    for (Watcher watcher : List.copyOf(current)) {
      if (watcher.wantsProgress() && !watcher.isActive() && watcher.allowsProgress(next - 1)) {
        watcher.call().sendProgress(watcher.id(), next - 1);
      }
      watcher.setActive(false);
    }
    source.after(progressInterval, this::reportProgress);
  }
}
