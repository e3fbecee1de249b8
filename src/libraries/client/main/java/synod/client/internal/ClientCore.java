package synod.client.internal;

import java.time.Duration;
import java.util.LinkedHashSet;
import java.util.List;
import java.util.Optional;
import java.util.Set;
import java.util.concurrent.TimeUnit;
import java.util.concurrent.atomic.AtomicLong;
import java.util.function.Consumer;
import java.util.function.LongSupplier;
import org.jspecify.annotations.Nullable;
import synod.client.config.ClientSettings;
import synod.client.config.ClientSettings.Node;
import synod.logging.Log;
import synod.model.Reason;
import synod.model.bytes.CodecException;
import synod.model.request.ClientCodec;
import synod.model.request.Operation;
import synod.model.request.Outcome;
import synod.model.request.Reply;

/**
 * The client's protocol logic. It sends operations in batches to the gateway of one node,
 * preferably the leader, and fails over when that node is unresponsive or unavailable. A retried
 * write keeps its sequence number in the session, so that it is applied at most once. Every
 * operation completes by its deadline, unless its reply is still arriving.
 *
 * <p>This class has no thread, clock or connection of its own. A {@link Shell} provides them and
 * calls this class from one thread at a time.
 */
public final class ClientCore {
  /** Provides the client's thread and its network connections. */
  public interface Shell {
    /**
     * Sends requests to a node's gateway, passes its replies to {@link ClientCore#replies}, and
     * finally calls {@link ClientCore#finished}.
     *
     * @param requests encoded by {@link ClientCodec}
     * @param useful how long to wait for the response
     */
    void send(Node node, Batch batch, byte[] requests, Duration useful);

    /** Calls {@link ClientCore#flush} after the tasks already queued on the client's thread. */
    void flushSoon();

    /** Calls {@link ClientCore#tick} after {@link ClientCore#TICK}. */
    void tickSoon();

    /** Reports that the client now uses another node. */
    void failedOver(ClientSettings.Failover failover);

    /** Reports the node whose answer is about to complete one of the application's operations. */
    default void answered(Node node) {}
  }

  /** Resolution of timeouts. */
  public static final Duration TICK = Duration.ofMillis(25);

  /**
   * Extra time to wait after a long poll's timeout, so that the node's timeout response can still
   * arrive.
   */
  static final Duration GRACE = Duration.ofSeconds(1);

  /** Time that {@link #close} waits for the store to close the session. */
  private static final Duration CLOSING = Duration.ofMillis(300);

  private final ClientSettings settings;
  private final LongSupplier clock;
  private final Shell shell;
  private final Log log;
  private final NodeSelector targets;
  private final Outbox outbox;
  private final SessionKeeper sessions;
  private final Attempts attempts;

  /** All unfinished calls, sent or not. */
  private final Set<Call> calls = new LinkedHashSet<>();

  private int outstanding;
  private boolean flushing;
  private boolean ticking;
  private boolean closing;

  /**
   * @param first the index of the first node to use
   * @param clock a monotonic clock, in nanoseconds
   * @param lastAttempt the counter for attempt IDs. The counter outlives this instance, so that a
   *     replacement instance never mistakes a late reply for a reply to one of its own attempts
   */
  public ClientCore(
      ClientSettings settings,
      int first,
      LongSupplier clock,
      AtomicLong lastAttempt,
      Shell shell,
      Log log) {
    this.settings = settings;
    this.clock = clock;

    this.shell = shell;
    this.log = log;
    this.targets = new NodeSelector(settings, first, shell::failedOver, log);
    this.outbox = new Outbox(settings.batchesInFlightMax());
    this.attempts = new Attempts(settings.attemptTimeout(), lastAttempt, outbox, shell);
    this.sessions = new SessionKeeper(settings.sessionTtl(), clock, this::begin, this::onNoSession);
  }

  /** How often to call {@link #keepAlive}. */
  public static Duration keepAliveInterval(ClientSettings settings) {
    return settings.sessionTtl().dividedBy(SessionKeeper.KEEP_ALIVES_PER_TTL);
  }

  // Calls from the application

  /**
   * Submits an operation.
   *
   * @param timeout the timeout, or null for the client's default
   * @param whenDone called once on the client's thread, possibly before this method returns
   */
  public void submit(Operation operation, @Nullable Duration timeout, Consumer<Outcome> whenDone) {
    Optional<String> wrong = Call.check(operation);
    if (wrong.isPresent()) {
      whenDone.accept(invalid(wrong.get()));
    } else if (closing) {
      whenDone.accept(new Outcome.Refused(Reason.CLOSED, "the client is closed"));
    } else if (outstanding >= settings.outstandingMax() && !Call.isRenewal(operation)) {
      String detail =
          outstanding
              + " operations are outstanding, which is the client's limit: wait for results before starting more, or raise outstandingMax";
      whenDone.accept(new Outcome.Refused(Reason.OVERLOADED, detail));
    } else {
      outstanding++;
      Consumer<Outcome> counted =
          outcome -> {
            outstanding--;
            whenDone.accept(outcome);
          };
      long limit = (timeout == null ? settings.requestTimeout() : timeout).toNanos();
      begin(new Call(operation, clock.getAsLong() + limit, counted));
    }
  }

  /**
   * Long-polls the current node until it reaches the read's revision. The poll does not delay other
   * operations, and its timeout does not count as a node failure.
   *
   * @param timeout the time after which the read is refused
   * @param whenDone called once, on the client's thread
   */
  public void await(Operation.StaleRead read, Duration timeout, Consumer<Outcome> whenDone) {
    long now = clock.getAsLong();
    attempts.poll(
        new Call(read, now + timeout.toNanos(), whenDone), targets.current(), now, timeout);
  }

  /** See {@link ConnectionException.Source}. */
  @Nullable ConnectionException connectionFailures() {
    return targets.connectionFailures();
  }

  /** See {@link synod.platform.concurrent.Worker#useOnly}. */
  void useOnly(@Nullable Node node) {
    targets.useOnly(node);
  }

  /**
   * Ends all unfinished operations, refuses new operations, and closes the session.
   *
   * @param whenDone called when the session is closed or closing it has timed out
   */
  public void close(Runnable whenDone) {
    if (closing) {
      return;
    }
    closing = true;
    abort(Reason.CLOSED, "the client was closed");
    if (!sessions.close(clock.getAsLong() + CLOSING.toNanos(), outcome -> whenDone.run())) {
      whenDone.run();
    }
  }

  /** Aborts all unfinished operations, and includes the given reason in their outcomes. */
  public void abort(String why) {
    abort(Reason.UNAVAILABLE, why);
  }

  private void abort(Reason reason, String why) {
    for (Call call : List.copyOf(calls)) {
      finish(call, call.abortedOutcome(reason, why));
    }
    outbox.purge();
  }

  // Replies from nodes

  /**
   * Handles replies to some of a batch's requests.
   *
   * @param leader the leader's name according to the node; empty if unknown
   * @param encoded the replies, encoded by {@link ClientCodec}
   */
  public void replies(String leader, byte[] encoded) {
    List<Reply> replies;
    try {
      replies = ClientCodec.decodeReplies(encoded);
    } catch (CodecException e) {
      log.warn("Dropped unreadable replies: {}", e.getMessage());
      return;
    }
    for (Reply reply : replies) {
      Call.Attempt attempt = attempts.get(reply.id());
      if (attempt == null) {
        continue;
      }
      long now = clock.getAsLong();
      outbox.end(attempt.batch());
      targets.heard(attempt.node(), now);
      if (reply.outcome() instanceof Outcome.Partial partial) {
        attempt.batch().addParts(reply.id(), partial.reads(), now);
      } else {
        attempts.remove(reply.id());
        onOutcome(attempt, attempt.batch().whole(reply.id(), reply.outcome(), now));
      }
    }
    targets.leads(leader, clock.getAsLong());
    flushSoon();
  }

  /** Updates the list of nodes that serve clients, as reported by a node. */
  void nodes(List<Node> members) {
    targets.learn(members);
  }

  /**
   * Drops the session and aborts the unfinished writes, because another cluster has answered. Their
   * sessions, leases and revisions may belong to other clients there.
   */
  void storeReplaced() {
    sessions.forget();
    for (Call call : List.copyOf(calls)) {
      if (call.isWrite()) {
        finish(
            call,
            call.abortedOutcome(Reason.UNAVAILABLE, "another cluster has replaced the store"));
      }
    }
    outbox.purge();
  }

  /**
   * Finishes a batch that a server other than Synod has answered. That is an error in the client's
   * settings if every address has such a server, and an outage otherwise, as behind a proxy.
   */
  void foreign(Batch batch, Node node, String why) {
    if (targets.areAllForeign(node)) {
      rejected(batch, node, Reason.INVALID, "the server at " + node.name() + " " + why);
    } else {
      finished(batch, true, "it " + why);
    }
  }

  /**
   * Finishes a batch when no more replies will arrive. Called once per batch.
   *
   * @param isRefused whether the unanswered requests were not executed, unless {@link
   *     Batch#mayBeApplied} was called
   * @param why the reason for the missing replies
   */
  public void finished(Batch batch, boolean isRefused, String why) {
    finished(
        batch, isRefused ? new Outcome.Refused(Reason.UNAVAILABLE, why) : new Outcome.Unknown(why));
  }

  /**
   * Like {@link #finished(Batch, boolean, String)}, for a batch that every node would refuse until
   * the client's settings are corrected. A rejection names no cluster, so the client tries another
   * node if the address may belong to an unrelated server.
   */
  void rejected(Batch batch, Node node, Reason reason, String why) {
    finished(batch, new Outcome.Refused(targets.isKnown(node) ? reason : Reason.UNAVAILABLE, why));
  }

  private void finished(Batch batch, Outcome outcome) {
    outbox.finish(batch);
    for (Call.Attempt attempt : batch.attempts()) {
      if (attempts.remove(attempt.id()) != null) {
        onOutcome(attempt, outcome);
      }
    }
    flushSoon();
  }

  private void onOutcome(Call.Attempt attempt, Outcome outcome) {
    Call call = attempt.call();
    if ((outcome instanceof Outcome.Written || outcome instanceof Outcome.Answered)
        && !call.managesSession()) {
      shell.answered(attempt.node());
    }
    if (!calls.contains(call)) {
      // This is a long poll, which is never retried.
      call.finish(
          outcome instanceof Outcome.Unknown lost
              ? new Outcome.Refused(Reason.UNAVAILABLE, lost.detail())
              : outcome);
      return;
    }
    switch (outcome) {
      case Outcome.Written written -> {
        targets.answered(attempt.node());
        finish(call, sessions.onResult(call, written));
      }
      case Outcome.Answered _ -> {
        targets.answered(attempt.node());
        finish(call, outcome);
      }
      case Outcome.Refused refused -> {
        boolean waited = call.refused(attempt);
        if (ClientErrorMapper.isPermanent(refused)) {
          // Do not retry, because any other node would refuse the call for the same reason.
          finish(call, call.abortedOutcome(refused.reason(), refused.detail()));
        } else {
          onUnserved(attempt, waited, refused.detail());
        }
      }
      case Outcome.Unknown unknown -> onUnserved(attempt, call.lost(attempt), unknown.detail());
      case Outcome.Partial _ -> {}
    }
  }

  private void onUnserved(Call.Attempt attempt, boolean again, String why) {
    failOver(attempt, why, clock.getAsLong());
    if (again) {
      Call call = attempt.call();
      Duration pause = NodeRotation.pause(call.refusals(), targets.size());
      if (pause.isZero()) {
        outbox.add(call);
      } else {
        call.pause(clock.getAsLong() + pause.toNanos());
      }
    }
  }

  /** Moves on to the next node, and to the next address of the failed node's host name. */
  private void failOver(Call.Attempt attempt, String why, long now) {
    attempt.batch().unserved();
    targets.failed(
        attempt.node(), new NodeRotation.Trouble(why, attempt.batch().connectionFailure()), now);
  }

  /**
   * Handles the store's refusal to open a session. The waiting writes cannot be sent without a
   * session.
   */
  private void onNoSession(Outcome.Refused refusal) {
    outbox.writesWaiting().forEach(call -> finish(call, refusal));
    outbox.purge();
  }

  private void finish(Call call, Outcome outcome) {
    calls.remove(call);
    attempts.abandon(call);
    call.finish(outcome);
  }

  private static Outcome.Refused invalid(String detail) {
    return new Outcome.Refused(Reason.INVALID, detail);
  }

  // Sending requests

  private void begin(Call call) {
    calls.add(call);
    outbox.add(call);
    flushSoon();
    tickSoon();
  }

  private void flushSoon() {
    if (!flushing) {
      flushing = true;
      shell.flushSoon();
    }
  }

  private void tickSoon() {
    if (!ticking) {
      ticking = true;
      shell.tickSoon();
    }
  }

  /** Sends queued calls, up to the in-flight limits. */
  public void flush() {
    flushing = false;
    long now = clock.getAsLong();
    if (outbox.hasWritesWaiting()) {
      sessions.forNewWrites(now).ifPresent(outbox::enter);
    }
    for (List<Call> due = outbox.takeRenewals(); !due.isEmpty(); due = outbox.takeRenewals()) {
      attempts.send(due, targets.current(), now);
    }
    int room = room();
    while (outbox.maySend()) {
      List<Call> next = outbox.take(room);
      if (next.isEmpty()) {
        break;
      }
      room -= next.size();
      attempts.send(next, targets.current(), now);
    }
  }

  /** The number of further calls that may be sent now. */
  private int room() {
    int max = settings.inFlightMax();
    if (calls.size() <= max) {
      return max; // The in-flight limit cannot be reached, so skip counting the calls.
    }
    return max - (int) calls.stream().filter(call -> call.current() != null).count();
  }

  // Timers

  /** Handles timeouts and expired backoffs. */
  public void tick() {
    ticking = false;
    long now = clock.getAsLong();
    boolean ended = false;
    for (Call call : List.copyOf(calls)) {
      Call.Attempt current = call.current();
      if (call.isDue(now)) {
        String detail = "timed out; the cluster may be down, overloaded or without a quorum";
        finish(
            call, call.abortedOutcome(Reason.UNAVAILABLE, detail + " (" + targets.trouble() + ")"));
        ended = true;
      } else if (current != null && current.isExpired(now)) {
        outbox.end(current.batch());
        long millis = TimeUnit.NANOSECONDS.toMillis(current.limit());
        failOver(current, "no answer within " + millis + " ms", now);
        call.timedOut(targets.isHeardSince(current.node(), current.sentAt()));
        outbox.add(call);
      } else if (call.resumes(now)) {
        outbox.add(call);
      }
    }
    if (ended) {
      outbox.purge();
    }
    if (!calls.isEmpty()) {
      tickSoon();
    }
    if (!outbox.isEmpty()) {
      flushSoon();
    }
  }

  /** Keeps the session of an idle client alive. */
  public void keepAlive() {
    sessions.keepAlive(clock.getAsLong());
  }
}
