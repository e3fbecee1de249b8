package synod.api.etcd.watch;

import java.util.ArrayList;
import java.util.Collection;
import java.util.List;
import java.util.NavigableMap;
import java.util.Objects;
import java.util.Optional;
import java.util.TreeMap;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.CompletionStage;
import java.util.function.LongFunction;
import java.util.function.Supplier;
import org.jspecify.annotations.Nullable;
import synod.access.memory.MemoryBudget;
import synod.api.etcd.rpc.CallHandler;
import synod.api.etcd.rpc.EtcdError;
import synod.api.etcd.rpc.RpcResponder;
import synod.etcd.messages.ResponseHeader;
import synod.etcd.messages.WatchCreateRequest;
import synod.etcd.messages.WatchRequest;
import synod.etcd.messages.WatchResponse;
import synod.model.KeyRange;
import synod.model.internal.AccessControl;

/** A watch stream, which carries any number of one client's watches. Confined to the event loop. */
public final class ServerWatchStream implements CallHandler<WatchRequest> {
  /** The watch ID used in a response that applies to no watch, or to all watches of the call. */
  static final long ALL = -1;

  /** Approximate heap size of a queued response without events. */
  private static final int NOTICE_BYTES = 256;

  private final WatchDispatcher dispatcher;
  private final MemoryBudget memory;
  private final LongFunction<ResponseHeader> headers;
  private final Supplier<AccessControl> access;
  private final RpcResponder<WatchResponse> answers;
  private final WatchOutbox outbox;

  /** A tree, because a hash table would keep its size after the watches are cancelled. */
  private final NavigableMap<Long, Watcher> watchers = new TreeMap<>();

  private final WatchProgress.Positions positions = new WatchProgress.Positions();
  private long lastId = -1;

  /**
   * @param headers builds the header for a revision
   * @param access supplies users and roles that are at least as recent as the watched replica
   */
  public ServerWatchStream(
      WatchDispatcher dispatcher,
      MemoryBudget memory,
      LongFunction<ResponseHeader> headers,
      Supplier<AccessControl> access,
      RpcResponder<WatchResponse> answers) {
    this.dispatcher = dispatcher;
    this.memory = memory;
    this.headers = headers;
    this.access = access;
    this.answers = answers;
    outbox = new WatchOutbox(answers);
  }

  Collection<Watcher> watchers() {
    return watchers.values();
  }

  /** The watches whose IDs are at least the given one, in the order of their IDs. */
  Collection<Watcher> watchersFrom(long id) {
    return watchers.tailMap(id, true).values();
  }

  WatchProgress.Positions positions() {
    return positions;
  }

  boolean isClosed() {
    return outbox.isClosed();
  }

  String client() {
    return answers.client();
  }

  /**
   * Whether the client is reading too slowly. While this is true, no events are queued for the
   * client, and its watches only record their positions.
   */
  boolean isBackedUp() {
    return outbox.isBackedUp();
  }

  /** Completes when the events queued so far have been written or dropped. */
  CompletionStage<Void> whenDrained() {
    return outbox.whenDrained();
  }

  // Requests

  @Override
  public CompletionStage<Void> accept(WatchRequest request) {
    switch (request.getRequestUnionCase()) {
      case CREATE_REQUEST -> {
        return dispatcher.withRevisions(
            now -> create(request.getCreateRequest(), now.revision(), now.compacted()));
      }
      case CANCEL_REQUEST -> {
        Watcher watcher = watchers.remove(request.getCancelRequest().getWatchId());
        if (watcher != null) {
          dispatcher.remove(watcher);
          return dispatcher.withRevisions(
              now -> send(answer(watcher.id(), now.revision()).setCanceled(true)));
        }
      }
      case PROGRESS_REQUEST -> {
        return dispatcher.reportProgress(this);
      }
      case REQUESTUNION_NOT_SET -> {
        // Ignore unknown request types from newer clients, as etcd does.
      }
    }
    return DONE;
  }

  /**
   * Creates a watch. The returned stage completes once the response has been written, as it does
   * for all requests that have a response.
   */
  private CompletionStage<Void> create(WatchCreateRequest request, long revision, long compacted) {
    if (answers.isClosed() || isClosed()) {
      return DONE;
    }
    Optional<String> problem = problem(request);
    if (problem.isPresent()) {
      return refuse(problem.get(), revision);
    }
    long id = request.getWatchId() == 0 ? freeId() : request.getWatchId();
    long from = request.getStartRevision() == 0 ? revision + 1 : request.getStartRevision();
    Watcher watcher = new Watcher(id, this, request, from);
    if (from > compacted && !dispatcher.reserve(watcher)) {
      return refuse(EtcdError.TOO_MANY_REQUESTS.getMessage(), revision);
    }
    // A client that reconnects may resume from the revision in this response, so the response must
    // not report a revision that the client has not seen. Revision 1 has no changes.
    CompletionStage<Void> created =
        send(answer(id, Math.min(revision, Math.max(1, from - 1))).setCreated(true));
    if (from <= compacted) {
      return send(compacted(id, compacted));
    }
    watchers.put(id, watcher);
    dispatcher.proceed(watcher);
    return created;
  }

  private CompletionStage<Void> refuse(String reason, long revision) {
    return send(answer(ALL, revision).setCreated(true).setCanceled(true).setCancelReason(reason));
  }

  private Optional<String> problem(WatchCreateRequest request) {
    if (request.getStartRevision() < 0) {
      return Optional.of(EtcdError.COMPACTED.getMessage());
    }
    KeyRange range = WatchFilter.of(request).range();
    if (range.isEmpty()) {
      return Optional.of("mvcc: watcher range is empty");
    }
    if (request.getWatchId() != 0 && watchers.containsKey(request.getWatchId())) {
      return Optional.of("mvcc: duplicate watch ID provided on the WatchStream");
    }
    return whyForbidden(range).map(answers::refused).map(EtcdError::asCancelReason);
  }

  /** Returns an error if the client is not currently allowed to read the range. */
  private Optional<EtcdError> whyForbidden(KeyRange range) {
    AccessControl.Verdict verdict = access.get().authorize(answers.principal(), range, false);
    return verdict == AccessControl.Verdict.ALLOWED
        ? Optional.empty()
        : Optional.of(EtcdError.of(verdict));
  }

  /**
   * Cancels a watch whose client has lost permission to read its keys. Invariant: an event is sent
   * only if the users and roles at its revision, or at a later revision, allow the client to read
   * it.
   */
  private void endForbidden(Watcher watcher, EtcdError reason) {
    if (reason != EtcdError.PERMISSION_DENIED) {
      // Authentication was enabled or the password changed, so the client may be able to log in
      // again.
      answers.fail(EtcdError.RECONNECT);
    } else if (watchers.remove(watcher.id()) != null) {
      answers.refused(reason);
      dispatcher.remove(watcher);
      sendCancellation(
          answer(watcher.id(), dispatcher.revision())
              .setCanceled(true)
              .setCancelReason(reason.asCancelReason()));
    }
  }

  /** The response counts like an event, so that many cancellations wait for a slow client. */
  private void sendCancellation(WatchResponse.Builder notice) {
    outbox.send(notice.build(), NOTICE_BYTES, null);
  }

  private long freeId() {
    do {
      lastId++;
    } while (watchers.containsKey(lastId));
    return lastId;
  }

  /** Does nothing: a client may close its side of the stream and keep receiving events. */
  @Override
  public void end() {}

  @Override
  public boolean awaitsChanges() {
    return true;
  }

  @Override
  public void close() {
    if (!isClosed()) {
      outbox.close();
      dispatcher.removeAll(this, List.copyOf(watchers.values()));
      watchers.clear();
    }
  }

  /** Ends the call with an error. No further event is sent. */
  void fail(EtcdError error) {
    answers.fail(error);
    close();
  }

  // Responses

  /**
   * Sends events to as many of the given watches as the client can keep up with. The call must not
   * be {@linkplain #isBackedUp backed up}.
   *
   * @param alike watches of this call that have the same filter
   * @param revision see {@link #send}
   * @return the watches that were skipped because the client is too slow
   */
  List<Watcher> offer(List<Watcher> alike, EventBatch events, long revision) {
    Optional<EtcdError> reason = whyForbidden(alike.get(0).range());
    if (reason.isPresent()) {
      alike.forEach(watcher -> endForbidden(watcher, reason.get()));
      return List.of();
    }
    List<Watcher> together = new ArrayList<>(alike.size());
    List<Watcher> slow = new ArrayList<>();
    for (Watcher watcher : alike) {
      if (watcher.next() <= events.firstRevision() && outbox.admitSmall(events.bytes())) {
        together.add(watcher);
      } else if (!offer(watcher, events.from(watcher.next()), revision)) {
        slow.add(watcher);
      }
    }
    sendSmall(together, events);
    return slow;
  }

  private boolean offer(Watcher watcher, EventBatch events, long revision) {
    if (events.isEmpty()) {
      return true;
    }
    if (outbox.admitSmall(events.bytes())) {
      sendSmall(List.of(watcher), events);
      return true;
    }
    MemoryBudget.Reservation reserved =
        isBackedUp() ? null : memory.tryReserve(memoryFor(events.bytes()));
    if (reserved == null) {
      return false;
    }
    send(watcher, events, revision, reserved);
    return true;
  }

  /** See {@link RpcResponder#memoryFor}. */
  long memoryFor(long bytes) {
    return answers.memoryFor(bytes);
  }

  /** Sends events to each of the given watches. The outbox must have admitted the events. */
  private void sendSmall(List<Watcher> alike, EventBatch events) {
    if (alike.isEmpty()) {
      return;
    }
    List<WatchResponse> ids = new ArrayList<>(alike.size());
    for (Watcher watcher : alike) {
      watcher.setActive(true);
      ids.add(watcher.idAlone());
    }
    outbox.sendSmall(ids, events, headers);
  }

  /**
   * Sends events to a watch that is catching up.
   *
   * @param revision as for {@link #send}
   */
  CompletionStage<Void> catchUp(
      Watcher watcher,
      EventBatch events,
      long revision,
      MemoryBudget.@Nullable Reservation reserved) {
    Optional<EtcdError> reason = whyForbidden(watcher.range());
    if (reason.isPresent()) {
      endForbidden(watcher, reason.get());
      if (reserved != null) {
        reserved.release();
      }
      return DONE;
    }
    return send(watcher, events, revision, reserved);
  }

  /**
   * Sends a watch's next revision, which does not fit into a page.
   *
   * @return whether the revision was sent
   */
  CompletionStage<Boolean> sendLarge(Watcher watcher, ChangeSource source) {
    Optional<EtcdError> reason = whyForbidden(watcher.range());
    if (reason.isPresent()) {
      endForbidden(watcher, reason.get());
      return CompletableFuture.completedFuture(false);
    }
    watcher.setActive(true);
    ChangeIndexRange span =
        Objects.requireNonNullElse(watcher.span(), ChangeIndexRange.whole(watcher.next()));
    WatchResponse fields = answer(watcher.id(), span.revision()).build();
    return outbox.sendLarge(
        source,
        keys -> new LargeRevision(keys, span, watcher.filter(), fields),
        watcher.allowsFragments());
  }

  /**
   * @param revision the revision that the watch is up to date with once the events are sent
   * @return a stage that completes when the events have been written to the connection or dropped
   */
  private CompletionStage<Void> send(
      Watcher watcher,
      EventBatch events,
      long revision,
      MemoryBudget.@Nullable Reservation reserved) {
    watcher.setActive(true);
    WatchResponse response = answer(watcher.id(), revision).addAllEvents(events.list()).build();
    return outbox.send(response, events.bytes(), reserved);
  }

  /**
   * @param id a watch ID, or {@link #ALL}
   * @param revision the revision up to which all events have been sent
   * @return a stage that completes when the notification has been written or dropped
   */
  CompletionStage<Void> sendProgress(long id, long revision) {
    // Skip progress notifications while a large revision is being sent, because they would be
    // deferred and could accumulate. The watch that receives the large revision is lagging anyway.
    return outbox.isSendingLarge() ? DONE : send(answer(id, revision));
  }

  /**
   * Cancels a watch whose next changes have been compacted. The call must not be backed up.
   *
   * @param compacted the last revision whose changes have been compacted
   */
  void endCompacted(Watcher watcher, long compacted) {
    watchers.remove(watcher.id());
    dispatcher.remove(watcher);
    sendCancellation(compacted(watcher.id(), compacted));
  }

  private WatchResponse.Builder compacted(long id, long compacted) {
    // The compact revision is the earliest revision at which a new watch can start.
    return answer(id, dispatcher.revision()).setCanceled(true).setCompactRevision(compacted + 1);
  }

  private WatchResponse.Builder answer(long id, long revision) {
    return WatchResponse.newBuilder().setHeader(headers.apply(revision)).setWatchId(id);
  }

  private CompletionStage<Void> send(WatchResponse.Builder answer) {
    return outbox.send(answer.build());
  }
}
