package synod.etcd.watch;

import java.util.ArrayList;
import java.util.Collection;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.concurrent.CompletionStage;
import java.util.function.LongFunction;
import java.util.function.Supplier;
import synod.etcd.messages.Event;
import synod.etcd.messages.ResponseHeader;
import synod.etcd.messages.WatchCreateRequest;
import synod.etcd.messages.WatchRequest;
import synod.etcd.messages.WatchResponse;
import synod.etcd.rpc.Answers;
import synod.etcd.rpc.EtcdError;
import synod.etcd.rpc.Requests;
import synod.model.AccessControl;
import synod.model.KeyRange;
import synod.model.KvLimits;
import synod.server.MemoryBudget;

/** A client's call with any number of watches. Belongs to the event loop. */
public final class WatchCall implements Requests<WatchRequest> {
  /** Stands for no watch, or for all of the call. */
  static final long ALL = -1;

  /** Limit on the events that are sent without reserved memory and wait for the connection. */
  private static final int SMALL = 8 << 10;

  /** Limit on an answer's size for clients that can put several together. */
  private static final int FRAGMENT_BYTES = 3 * 512 * 1024;

  /** A client with more unread large events than this is sent no more until it has read them. */
  private static final int MAX_BACKLOG_BYTES = 1 << 20;

  private final Watches watches;
  private final MemoryBudget memory;
  private final LongFunction<ResponseHeader> headers;
  private final Supplier<AccessControl> access;
  private final Answers<WatchResponse> answers;
  private final Map<Long, Watcher> watchers = new HashMap<>();
  private long lastId = -1;

  /** Bytes of such events. */
  private long waiting;

  /** Bytes of the events with reserved memory that wait for the connection. */
  private long backlog;

  private CompletionStage<Void> drained = DONE;

  /**
   * @param headers makes the header for a revision
   * @param access as of the replica whose changes are watched, or later
   */
  public WatchCall(
      Watches watches,
      MemoryBudget memory,
      LongFunction<ResponseHeader> headers,
      Supplier<AccessControl> access,
      Answers<WatchResponse> answers) {
    this.watches = watches;
    this.memory = memory;
    this.headers = headers;
    this.access = access;
    this.answers = answers;
  }

  Collection<Watcher> watchers() {
    return watchers.values();
  }

  String client() {
    return answers.client();
  }

  /** Whether the client reads too slowly. Its watches then keep only their positions. */
  boolean isBackedUp() {
    return backlog > MAX_BACKLOG_BYTES && !drained.toCompletableFuture().isDone();
  }

  /** Completes when the connection has taken the large events so far, or never will. */
  CompletionStage<Void> whenDrained() {
    return drained;
  }

  // Requests

  @Override
  public CompletionStage<Void> take(WatchRequest request) {
    switch (request.getRequestUnionCase()) {
      case CREATE_REQUEST -> {
        return watches
            .now()
            .thenCompose(
                now -> create(request.getCreateRequest(), now.revision(), now.compacted()));
      }
      case CANCEL_REQUEST -> {
        Watcher watcher = watchers.remove(request.getCancelRequest().getWatchId());
        if (watcher != null) {
          watches.remove(watcher);
          return watches
              .now()
              .thenCompose(now -> send(answer(watcher.id(), now.revision()).setCanceled(true)));
        }
      }
      case PROGRESS_REQUEST -> {
        return watches.tellProgress(this);
      }
      case REQUESTUNION_NOT_SET -> {
        // Of a newer client: etcd ignores it too.
      }
    }
    return DONE;
  }

  /** Returns when the connection has taken the answer, as for every request that has one. */
  private CompletionStage<Void> create(WatchCreateRequest request, long revision, long compacted) {
    if (answers.isOver()) {
      return DONE;
    }
    String problem = problem(request);
    if (problem != null) {
      return refuse(problem, revision);
    }
    long id = request.getWatchId() == 0 ? freeId() : request.getWatchId();
    long from = request.getStartRevision() == 0 ? revision + 1 : request.getStartRevision();
    Watcher watcher = new Watcher(id, this, request, from);
    if (from > compacted && !watches.reserve(watcher)) {
      return refuse(EtcdError.TOO_MANY_REQUESTS.getMessage(), revision);
    }
    // A client that is cut off may go on from this revision, so it mustn't lie above what it has.
    // Revision 1 has no changes.
    CompletionStage<Void> created =
        send(answer(id, Math.min(revision, Math.max(1, from - 1))).setCreated(true));
    if (from <= compacted) {
      return sendCompacted(id, compacted);
    }
    watchers.put(id, watcher);
    watches.add(watcher);
    return created;
  }

  private CompletionStage<Void> refuse(String reason, long revision) {
    return send(answer(ALL, revision).setCreated(true).setCanceled(true).setCancelReason(reason));
  }

  private String problem(WatchCreateRequest request) {
    if (Math.max(request.getKey().size(), request.getRangeEnd().size()) > KvLimits.MAX_KEY_BYTES) {
      return "etcdserver: a key or range end has at most " + KvLimits.MAX_KEY_BYTES + " bytes";
    }
    if (request.getStartRevision() < 0) {
      return EtcdError.COMPACTED.getMessage();
    }
    KeyRange range = WatchFilter.of(request).range();
    if (range.isEmpty()) {
      return "mvcc: watcher range is empty";
    }
    if (request.getWatchId() != 0 && watchers.containsKey(request.getWatchId())) {
      return "mvcc: duplicate watch ID provided on the WatchStream";
    }
    EtcdError refusal = whyForbidden(range);
    if (refusal == null) {
      return null;
    }
    answers.refused(refusal);
    return refusal.asCancelReason();
  }

  /** Why the client may not read a range now; null if it may. */
  private EtcdError whyForbidden(KeyRange range) {
    AccessControl.Verdict verdict = access.get().judge(answers.principal(), range, false);
    return verdict == AccessControl.Verdict.ALLOWED ? null : EtcdError.of(verdict);
  }

  /**
   * Ends a watch whose client may not read its keys any more. Invariant: no event is sent that the
   * client may not read by the users and roles as of the event's revision, or a later one.
   */
  private void endForbidden(Watcher watcher, EtcdError reason) {
    if (reason != EtcdError.PERMISSION_DENIED) {
      // Users were enabled, or the password has changed: the client may have valid credentials.
      answers.fail(EtcdError.RECONNECT);
    } else if (watchers.remove(watcher.id()) != null) {
      answers.refused(reason);
      watches.remove(watcher);
      send(
          answer(watcher.id(), watches.revision())
              .setCanceled(true)
              .setCancelReason(reason.asCancelReason()));
    }
  }

  private long freeId() {
    do {
      lastId++;
    } while (watchers.containsKey(lastId));
    return lastId;
  }

  /** A client may end its requests and still want the answers. */
  @Override
  public void end() {}

  @Override
  public void close() {
    watchers.values().forEach(watches::remove);
    watchers.clear();
  }

  // Answers

  /**
   * Sends events if the client takes them as they come.
   *
   * @param alike watches of this call with the same interest
   * @param revision as for {@link #send}
   * @return those for which it doesn't; they are sent nothing
   */
  List<Watcher> offer(List<Watcher> alike, Events events, long revision) {
    EtcdError reason = whyForbidden(alike.get(0).range());
    if (reason != null) {
      alike.forEach(watcher -> endForbidden(watcher, reason));
      return List.of();
    }
    List<Watcher> together = new ArrayList<>(alike.size());
    List<Watcher> slow = new ArrayList<>();
    for (Watcher watcher : alike) {
      if (watcher.next() <= events.firstRevision() && hasRoom(events.bytes())) {
        waiting += events.bytes();
        together.add(watcher);
      } else if (!offer(watcher, events.from(watcher.next()), revision)) {
        slow.add(watcher);
      }
    }
    sendSmall(together, events);
    return slow;
  }

  private boolean offer(Watcher watcher, Events events, long revision) {
    if (events.isEmpty()) {
      return true;
    }
    if (hasRoom(events.bytes())) {
      waiting += events.bytes();
      sendSmall(List.of(watcher), events);
      return true;
    }
    MemoryBudget.Reservation reserved = isBackedUp() ? null : memory.tryReserve(2 * events.bytes());
    if (reserved == null) {
      return false;
    }
    send(watcher, events, revision, reserved);
    return true;
  }

  private boolean hasRoom(long bytes) {
    return waiting + bytes <= SMALL;
  }

  /** Sends events that count as waiting already, once for each of these watches. */
  private void sendSmall(List<Watcher> alike, Events events) {
    if (alike.isEmpty()) {
      return;
    }
    List<WatchResponse> ids = new ArrayList<>(alike.size());
    for (Watcher watcher : alike) {
      watcher.setActive(true);
      ids.add(watcher.idAlone());
    }
    // Clients that keep up may count on an answer for each revision, as etcd gives it.
    for (Events one : events.byRevision()) {
      long bytes = one.bytes() * alike.size();
      answers.sendEach(one.asAnswer(headers), ids).thenRun(() -> waiting -= bytes);
    }
  }

  /**
   * Sends events to a client that was behind.
   *
   * @param revision as for {@link #send}
   */
  CompletionStage<Void> catchUp(
      Watcher watcher, Events events, long revision, MemoryBudget.Reservation reserved) {
    EtcdError reason = whyForbidden(watcher.range());
    if (reason != null) {
      endForbidden(watcher, reason);
      reserved.release();
      return DONE;
    }
    return send(watcher, events, revision, reserved);
  }

  /**
   * @param revision all that the watch wants up to it was sent with these events
   * @return completes when the connection has taken them, or never will
   */
  private CompletionStage<Void> send(
      Watcher watcher, Events events, long revision, MemoryBudget.Reservation reserved) {
    watcher.setActive(true);
    List<Event> part = events.list();
    if (watcher.allowsFragments() && events.bytes() > FRAGMENT_BYTES) {
      part = new ArrayList<>();
      long bytes = 0;
      for (Event event : events.list()) {
        if (!part.isEmpty() && bytes + Events.size(event) > FRAGMENT_BYTES) {
          answers.send(
              answer(watcher.id(), revision).addAllEvents(part).setFragment(true).build(),
              reserved.split(2 * bytes));
          part.clear();
          bytes = 0;
        }
        part.add(event);
        bytes += Events.size(event);
      }
    }
    long sent = events.bytes();
    backlog += sent;
    drained =
        answers
            .send(answer(watcher.id(), revision).addAllEvents(part).build(), reserved)
            .thenRun(() -> backlog -= sent);
    return drained;
  }

  /**
   * @param id of a watch, or {@link #ALL}
   * @param revision everything up to it was sent
   */
  CompletionStage<Void> sendProgress(long id, long revision) {
    return send(answer(id, revision));
  }

  /**
   * Ends a watch whose next changes are compacted.
   *
   * @param compacted the last revision whose changes are
   */
  void endCompacted(Watcher watcher, long compacted) {
    watchers.remove(watcher.id());
    watches.remove(watcher);
    sendCompacted(watcher.id(), compacted);
  }

  private CompletionStage<Void> sendCompacted(long id, long compacted) {
    // Tells from where a new watch can begin.
    return send(answer(id, watches.revision()).setCanceled(true).setCompactRevision(compacted + 1));
  }

  private WatchResponse.Builder answer(long id, long revision) {
    return WatchResponse.newBuilder().setHeader(headers.apply(revision)).setWatchId(id);
  }

  private CompletionStage<Void> send(WatchResponse.Builder answer) {
    return answers.send(answer.build(), null);
  }
}
