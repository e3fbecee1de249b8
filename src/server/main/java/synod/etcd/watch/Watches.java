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
 * Hands the changes of keys to all watches of a node. Those that are up to date share one reader of
 * the history. A watch that is behind, because it begins in the past or its client reads slowly,
 * reads for itself and its like until it has caught up, within the memory for large answers.
 * Belongs to the event loop.
 */
public final class Watches {
  /** Limit on the heap of all watches. One address can have 10,000 with keys of usual length. */
  private static final long MAX_BYTES = 14 << 20;

  /** For a page of changes with what they have ended, and the answer that is made of it. */
  private static final long PAGE_MEMORY = 4 * KvLimits.MAX_VALUE_BYTES;

  /** Limit on watches that read for themselves at a time: other large answers need memory too. */
  private static final int MAX_CATCHING_UP = 2;

  /** Time after which a replica that can't be read is asked again. */
  private static final Duration RETRY = Duration.ofMillis(200);

  private static final byte[] ALL_KEYS = {};

  private final ChangeSource source;
  private final MemoryBudget memory;
  private final Duration progressInterval;

  /** Watches that are up to date, by what they watch. */
  private final Map<ByteString, Map<WatchFilter, WatchGroup>> ofKeys = new HashMap<>();

  private final Map<WatchFilter, WatchGroup> ofRanges = new LinkedHashMap<>();
  private final Set<Watcher> current = new LinkedHashSet<>();

  /** The number of them that want the versions before. */
  private int wantPrevious;

  /** Clients that asked for their progress, with the revision that they wait for. */
  private final Map<WatchCall, Long> asked = new LinkedHashMap<>();

  /** Invariant: the current watches were sent all that they want below this revision. */
  private long next;

  private boolean isReading;

  /** Watches that wait to read for themselves, each one page at a time. */
  private final Set<Watcher> behind = new LinkedHashSet<>();

  private int catchingUp;

  /** The store's, as of the last answer. */
  private long revision;

  private final RequestMemory retained = new RequestMemory(MAX_BYTES);

  /**
   * @param progressInterval the interval at which a watch without changes is told how far it is, if
   *     it wants to know
   */
  public Watches(ChangeSource source, MemoryBudget memory, Duration progressInterval) {
    this.source = source;
    this.memory = memory;
    this.progressInterval = progressInterval;
    source.after(progressInterval, this::tellProgress);
  }

  /** The store's revision, as of the last look. */
  long revision() {
    return revision;
  }

  /** The store's present and compacted revisions. */
  CompletionStage<Query.ChangesAnswer> now() {
    // No change has this number.
    return source
        .read(new Query.ListChanges(ALL_KEYS, Long.MAX_VALUE, 1))
        .thenApply(
            answer -> {
              revision = Math.max(revision, answer.revision());
              return answer;
            });
  }

  /** Reserves the memory of a watch until it is removed; false if its client has no room. */
  boolean reserve(Watcher watcher) {
    return retained.hold(watcher.call().client(), watcher.bytes());
  }

  /**
   * Begins a reserved watch, after a look at the store that tells that its first revision is there.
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
    wantPrevious += watcher.interest().previous() ? 1 : 0;
    audiences(watcher)
        .computeIfAbsent(watcher.interest(), first -> new WatchGroup(watcher))
        .add(watcher);
    read();
  }

  private void leave(Watcher watcher) {
    if (!current.remove(watcher)) {
      return;
    }
    asked.remove(watcher.call());
    WatchFilter interest = watcher.interest();
    wantPrevious -= interest.previous() ? 1 : 0;
    Map<WatchFilter, WatchGroup> audiences = audiences(watcher);
    WatchGroup audience = audiences.get(interest);
    audience.remove(watcher);
    if (audience.isEmpty()) {
      audiences.remove(interest);
    }
    if (audiences.isEmpty() && audiences != ofRanges) {
      ofKeys.remove(interest.key());
    }
  }

  /** Those among which the audience of a watch belongs. */
  private Map<WatchFilter, WatchGroup> audiences(Watcher watcher) {
    return watcher.range().isOneKey()
        ? ofKeys.computeIfAbsent(watcher.interest().key(), key -> new LinkedHashMap<>(2))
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
      // Each finds out for itself what it has missed.
      fallBehind(List.copyOf(current), from);
      return;
    }
    Map<WatchGroup, Events> events = new LinkedHashMap<>();
    for (int i = 0; i < page.changes().size(); i++) {
      Events.Change change = change(page, i);
      for (WatchGroup audience : watching(change.key())) {
        if (audience.interest().wants(change.type())) {
          events.computeIfAbsent(audience, first -> new Events()).add(change, audience.interest());
        }
      }
    }
    List<Watcher> slow = new ArrayList<>();
    events.forEach(
        (audience, each) -> {
          // Its watches may have come while the page was being read for others.
          boolean lacksPrevious = audience.interest().previous() && page.previous().isEmpty();
          audience.forEachCall(
              (call, alike) ->
                  slow.addAll(lacksPrevious ? alike : call.offer(alike, each, page.next() - 1)));
        });
    fallBehind(slow, from);
    answerAsked();
  }

  /**
   * @param from the first revision whose changes they weren't sent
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
    for (WatchGroup audience : ofRanges.values()) {
      if (audience.range().contains(key)) {
        found.add(audience);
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
                watcher.interest().previous()))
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
          && watcher.interest().wants(change.type())) {
        events.add(change, watcher.interest());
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
    share(watcher.interest(), events, from, page.next());
  }

  /**
   * Hands what one watch has read to those that wait to read the same. After a pause all watches of
   * a prefix are behind, and one by one they would take longer to catch up than the next changes to
   * come.
   *
   * @param events all of this interest from revision {@code from} on and below {@code to}
   */
  private void share(WatchFilter interest, Events events, long from, long to) {
    Predicate<Watcher> needsThem =
        other -> other.next() >= from && other.next() < to && other.interest().equals(interest);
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

  /** The longest prefix that all keys of a range have. */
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
   * Tells a client that it was sent everything up to a revision, which is that of the replica at
   * this moment or a later one: so the client's own writes are in it. If not all its watches are up
   * to date, it isn't told anything, and asks again.
   */
  CompletionStage<Void> tellProgress(WatchCall call) {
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

  private void tellProgress() {
    for (Watcher watcher : List.copyOf(current)) {
      if (watcher.wantsProgress() && !watcher.isActive() && watcher.allowsProgress(next - 1)) {
        watcher.call().sendProgress(watcher.id(), next - 1);
      }
      watcher.setActive(false);
    }
    source.after(progressInterval, this::tellProgress);
  }
}
