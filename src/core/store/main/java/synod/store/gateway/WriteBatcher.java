package synod.store.gateway;

import static java.util.Objects.requireNonNull;
import static synod.store.gateway.GatewayContext.INTERNAL;

import java.util.ArrayDeque;
import java.util.ArrayList;
import java.util.Deque;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.TreeMap;
import java.util.TreeSet;
import java.util.function.Consumer;
import java.util.function.Function;
import org.jspecify.annotations.Nullable;
import synod.model.Reason;
import synod.model.internal.Command;
import synod.model.internal.KvLimits;
import synod.model.internal.Result;
import synod.model.internal.SessionId;
import synod.model.request.Outcome;
import synod.model.request.Request;
import synod.paxos.Message;
import synod.store.log.AppliedCommand;
import synod.store.log.BatchCodec;
import synod.store.log.SessionCommand;

/**
 * The write path of a {@link Gateway}. It submits commands to the leader in batches, and resubmits
 * each batch unchanged until this node's learner has applied its commands. Resubmission is safe
 * because sessions deduplicate commands. If a client has no session, its writes use the gateway's
 * own session.
 */
final class WriteBatcher {
  /** Shorter than the pause for reads, because the leader joins batches again. */
  static final long PAUSE_NANOS = 100_000;

  /**
   * A command joins a batch only if their decoded size stays within this limit, or within the
   * configured size of a batch if that is larger. The leader and all replicas decode a whole batch
   * at once, and G1 gives whole regions to an array of twice this size.
   */
  private static final int MAX_DECODED_BYTES = 1 << 20;

  /**
   * The most bytes that are in flight. They fill the leader's pipeline, so further batches would
   * only wait in its queue, where a lease renewal cannot overtake them.
   */
  private static final long MAX_WINDOW_BYTES = 4 << 20;

  /** The approximate heap of a decoded comparison or step, without its keys and values. */
  private static final int STEP_BYTES = 128;

  /** The TTL of the gateway's own session, in log time. */
  static final long SESSION_TTL_MILLIS = 600_000;

  private final GatewayContext context;
  private final String node;
  private final BatchPacer pacer = new BatchPacer(PAUSE_NANOS);

  /** Queued writes that carry a client's session or that open a session. */
  private final Deque<Write> stamped = new ArrayDeque<>();

  /** Queued writes that need the gateway's session. */
  private final Deque<Write> unstamped = new ArrayDeque<>();

  /** Queued lease renewals that need the gateway's session. They overtake the clients' writes. */
  private final Deque<Write> renewals = new ArrayDeque<>();

  /**
   * Queued writes of {@link Gateway#cleanUp}, which need the gateway's session. Neither the pacer
   * nor the window holds them back, because only this node's learner releases those limits.
   */
  private final Deque<Write> cleanups = new ArrayDeque<>();

  /** Submitted writes, by tag. */
  private final Map<Long, Write> sent = new HashMap<>();

  private final TreeMap<Long, Submission> submissions = new TreeMap<>();

  /**
   * One tag and the charge of each batch whose writes have all timed out. Such a batch is not
   * resubmitted, but it may still wait in the log. It counts until this node has applied it or a
   * later batch, because a client could otherwise use short timeouts to put any amount of work
   * ahead of the learners.
   */
  private final TreeMap<Long, Long> timedOut = new TreeMap<>();

  /**
   * The limit on {@link #bytesInFlight}. The leader has to hold the batches of all gateways, and
   * writes that wait here are not lost, unlike those for which the leader has no room.
   */
  private long window;

  /** The {@linkplain #charge charges} for the batches in flight, including the timed-out ones. */
  private long bytesInFlight;

  /** The gateway's own session; null while it is not open. */
  private @Nullable SessionId session;

  private boolean opening;
  private long lastSequence;
  private long sessionUsedAt;

  /** The sequence numbers in the gateway's session whose results are still awaited. */
  private final TreeSet<Long> outstanding = new TreeSet<>();

  private final class Write extends GatewayContext.PendingRequest {
    final Command command;
    final boolean inOwnSession;

    /**
     * The write's session and sequence number. Supplied by the client, or assigned by the gateway
     * on submission.
     */
    Request.@Nullable Stamp stamp;

    /** The tag that matches the command to its result; 0 until the write is submitted. */
    long tag;

    /** The batch that contains the write; null until the write is submitted. */
    @Nullable Submission submission;

    Write(Consumer<Outcome> caller, long deadline, Command command, Request.@Nullable Stamp stamp) {
      super(caller, deadline);
      this.command = command;
      this.stamp = stamp;
      inOwnSession = stamp == null && !(command.unwrap() instanceof Command.OpenSession);
    }

    SessionCommand toSessionCommand() {
      return stamp == null
          ? new SessionCommand(tag, null, 0, 0, command)
          : new SessionCommand(
              tag, stamp.session(), stamp.sequence(), stamp.acknowledged(), command);
    }

    @Override
    void expire() {
      if (submission == null) {
        context.reply(
            this,
            new Outcome.Refused(
                Reason.UNAVAILABLE, "no leader took the request in time; it was not applied"));
        if (!queueOf(this).remove(this)) {
          cleanups.remove(this);
        }
      } else {
        context.reply(this, new Outcome.Unknown("the node did not learn the result in time"));
        forget(this);
        if (submission.tags().isEmpty()) {
          timedOut.put(tag, submission.charge());
          bytesInFlight += submission.charge();
        }
      }
    }

    @Override
    Outcome abandoned(String reason) {
      return submission == null
          ? new Outcome.Refused(Reason.UNAVAILABLE, reason + "; nothing was sent")
          : new Outcome.Unknown(reason + "; the node has not learned the result");
    }
  }

  /**
   * A batch in flight.
   *
   * @param tags the tags of the commands that are neither answered nor abandoned
   */
  private record Submission(
      Message.Submit message, TreeSet<Long> tags, RetryTimer retry, long charge) {}

  WriteBatcher(GatewayContext context, String node) {
    this.context = context;
    this.node = node;
    limitInFlightBytes(context.settings.bufferBytes());
  }

  /** See {@link Gateway#limitInFlightBytes}. */
  void limitInFlightBytes(int bufferBytes) {
    window = Math.min(bufferBytes * 2L / 5, MAX_WINDOW_BYTES);
  }

  /** Queues a client's write. {@code stamp} is null if the client has no session. */
  void add(
      Consumer<Outcome> caller, long deadline, Command command, Request.@Nullable Stamp stamp) {
    Write write = new Write(caller, deadline, command, stamp);
    context.add(write);
    queueOf(write).add(write);
  }

  /** See {@link Gateway#cleanUp}. */
  void addCleanup(Consumer<Outcome> caller, long deadline, Command command) {
    Write write = new Write(caller, deadline, command, null);
    context.add(write);
    cleanups.add(write);
  }

  private Deque<Write> queueOf(Write write) {
    if (!write.inOwnSession) {
      return stamped;
    }
    return write.command.unwrap() instanceof Command.RenewLeases ? renewals : unstamped;
  }

  /** Whether a queued write needs the gateway's session. */
  private boolean needsSession() {
    return !cleanups.isEmpty() || !renewals.isEmpty() || !unstamped.isEmpty();
  }

  int queued() {
    return stamped.size() + unstamped.size() + renewals.size() + cleanups.size();
  }

  /** Answers each queued write of a client for which the function returns a refusal. */
  void refuseQueued(Function<Command, Optional<Outcome>> refusal) {
    for (Deque<Write> queue : List.of(stamped, unstamped, renewals)) {
      for (int left = queue.size(); left > 0; left--) {
        Write write = queue.remove();
        refusal
            .apply(write.command)
            .filter(outcome -> write.caller != INTERNAL)
            .ifPresentOrElse(outcome -> context.reply(write, outcome), () -> queue.add(write));
      }
    }
  }

  boolean isOwnSession(SessionId id) {
    return id.equals(session);
  }

  // Sending

  boolean wantsFlush(long now) {
    boolean canWrite =
        !stamped.isEmpty() || (needsSession() && (session != null ? hasRoom() : !opening));
    return canWrite && (maySubmit(now) || submissions.isEmpty());
  }

  private boolean maySubmit(long now) {
    return isCleanupNext()
        || (pacer.allows(inFlight(), now) && (nextQueue().isEmpty() || nextFits(0)));
  }

  private boolean isCleanupNext() {
    return session != null && hasRoom() && !cleanups.isEmpty();
  }

  private int inFlight() {
    return submissions.size() + timedOut.size();
  }

  /** Whether the next write fits into the window, after other writes with the given charge. */
  private boolean nextFits(long before) {
    return isCleanupNext() || bytesInFlight + before + charge(nextQueue().element()) <= window;
  }

  /**
   * The part of the window that a write takes. A write of any size fits, and leaves room for small
   * ones such as lease renewals.
   */
  private long charge(Write write) {
    return Math.min(write.command.payloadBytes(), window / 4 * 3);
  }

  void flush(long now) {
    // The batches that have timed out may be lost, and then only a later result can end the wait.
    boolean needsProbe = queued() > 0 && submissions.isEmpty() && !maySubmit(now);
    if ((needsSession() || needsProbe) && session == null && !opening) {
      opening = true;
      stamped.addFirst(internal(new Command.OpenSession(SESSION_TTL_MILLIS)));
    } else if (needsProbe && session != null) {
      renewals.addFirst(internal(new Command.KeepAlive()));
    }
    if (needsProbe) {
      submit(List.of(takeNext(now)), now);
    }
    while (maySubmit(now)) {
      List<Write> batch = nextBatch(now);
      if (batch.isEmpty()) {
        return;
      }
      submit(batch, now);
    }
  }

  private Write internal(Command command) {
    return new Write(INTERNAL, Long.MAX_VALUE, command, null);
  }

  private List<Write> nextBatch(long now) {
    List<Write> batch = new ArrayList<>();
    int maxBytes = context.settings.maxBatchBytes();
    long bytes = 0;
    long steps = 0;
    long charged = 0;
    while (bytes < maxBytes && !nextQueue().isEmpty() && nextFits(charged)) {
      Command next = nextQueue().element().command.unwrap();
      bytes += next.payloadBytes();
      steps += next instanceof Command.Transact transact ? transact.transaction().size() : 0;
      if (!batch.isEmpty() && bytes + steps * STEP_BYTES > Math.max(maxBytes, MAX_DECODED_BYTES)) {
        break;
      }
      charged += charge(nextQueue().element());
      batch.add(takeNext(now));
    }
    return batch;
  }

  /** Returns the queue of the next write that may be sent; an empty queue if there is none. */
  private Deque<Write> nextQueue() {
    if (session == null || !hasRoom()) {
      return stamped;
    } else if (!cleanups.isEmpty()) {
      return cleanups;
    } else if (!renewals.isEmpty()) {
      return renewals;
    }
    // The older write goes first, so that neither kind of client can starve the other.
    return unstamped.isEmpty()
            || (!stamped.isEmpty() && stamped.element().precedes(unstamped.element()))
        ? stamped
        : unstamped;
  }

  /** Dequeues the next write, and assigns its sequence number if needed. */
  private Write takeNext(long now) {
    Write write = nextQueue().remove();
    if (write.inOwnSession) {
      outstanding.add(++lastSequence);
      write.stamp =
          new Request.Stamp(requireNonNull(session), lastSequence, outstanding.first() - 1);
      sessionUsedAt = now;
    }
    return write;
  }

  /** Whether the gateway's session has room for another write in its window of sequence numbers. */
  private boolean hasRoom() {
    return outstanding.isEmpty()
        || lastSequence + 1 - outstanding.first() < KvLimits.SESSION_WINDOW;
  }

  private void submit(List<Write> batch, long now) {
    TreeSet<Long> tags = new TreeSet<>();
    List<SessionCommand> commands = new ArrayList<>(batch.size());
    long charged = 0;
    for (Write write : batch) {
      charged += charge(write);
      write.tag = context.nextId();
      tags.add(write.tag);
      sent.put(write.tag, write);
      commands.add(write.toSessionCommand());
    }
    byte[] encoded = BatchCodec.encode(context.incarnation, node, commands);
    Message.Submit message = new Message.Submit(context.incarnation, context.nextId(), encoded);
    Submission submission =
        new Submission(message, tags, new RetryTimer(context.settings, now), charged);
    bytesInFlight += charged;
    batch.forEach(write -> write.submission = submission);
    submissions.put(message.id(), submission);
    pacer.sent(now);
    context.emit(new GatewayEffect.Batched(true, commands.size()));
    context.sendToLeader(message);
  }

  void resubmitAll() {
    submissions.values().forEach(submission -> context.sendToLeader(submission.message()));
  }

  // Results

  void applied(List<AppliedCommand> results, long now) {
    for (AppliedCommand applied : results) {
      if (applied.incarnation() == context.incarnation && applied.gateway().equals(node)) {
        while (!timedOut.isEmpty() && timedOut.firstKey() <= applied.tag()) {
          bytesInFlight -= timedOut.pollFirstEntry().getValue();
        }
        Write write = sent.get(applied.tag());
        if (write != null) {
          forget(write);
          answer(write, applied, now);
        }
      }
    }
  }

  private void answer(Write write, AppliedCommand applied, long now) {
    Result result = applied.result();
    if (result == null) {
      context.reply(
          write,
          new Outcome.Unknown(
              "this node has no memory for the write's result now; a retry in the same session"
                  + " returns it"));
    } else if (write.inOwnSession && result instanceof Result.SessionExpired) {
      if (isInCurrentSession(write)) {
        session = null;
        outstanding.clear();
      }
      context.reply(
          write,
          new Outcome.Unknown(
              "the gateway's session expired, so the node cannot learn the result"));
    } else if (write.caller == INTERNAL && result instanceof Result.SessionOpened opened) {
      session = opened.session();
      opening = false;
      lastSequence = 0;
      sessionUsedAt = now;
    } else if (write.caller == INTERNAL && result instanceof Result.TooManySessions) {
      opening = false;
      for (Deque<Write> queue : List.of(cleanups, renewals, unstamped)) {
        while (!queue.isEmpty()) {
          context.reply(
              queue.remove(),
              new Outcome.Refused(Reason.OVERLOADED, "the limit on open sessions is reached"));
        }
      }
    } else {
      context.reply(write, new Outcome.Written(result, applied.slot()));
    }
  }

  /**
   * Replies to the clients of a batch that the leader refused. The outcome is reported as unknown,
   * because a leader running an older version with fewer checks may have accepted an earlier
   * attempt. The gateway's internal commands are still retried with backoff, because any
   * replacement commands would also be refused immediately.
   */
  void refused(long id, String problem) {
    Submission submission = submissions.get(id);
    if (submission == null) {
      return;
    }
    for (Write write : submission.tags().stream().map(sent::get).toList()) {
      if (write.caller != INTERNAL) {
        forget(write);
        context.reply(write, new Outcome.Unknown("the leader could not use the write: " + problem));
      }
    }
  }

  /** Stops tracking a submitted write whose result is known or no longer awaited. */
  private void forget(Write write) {
    Submission submission = requireNonNull(write.submission);
    sent.remove(write.tag);
    submission.tags().remove(write.tag);
    if (submission.tags().isEmpty()) {
      submissions.remove(submission.message().id());
      bytesInFlight -= submission.charge();
    }
    if (write.stamp != null && isInCurrentSession(write)) {
      outstanding.remove(write.stamp.sequence());
    }
  }

  private boolean isInCurrentSession(Write write) {
    return write.inOwnSession && write.stamp != null && isOwnSession(write.stamp.session());
  }

  // Timers

  /** The time of the next batch, retry or keep-alive; {@link Long#MAX_VALUE} if there is none. */
  long wakeUpAt() {
    boolean hasBatch = !nextQueue().isEmpty() && nextFits(0);
    long next = Math.min(keepAliveAt(), hasBatch ? pacer.pauseEndsAt(inFlight()) : Long.MAX_VALUE);
    for (Submission submission : submissions.values()) {
      next = Math.min(next, submission.retry().dueAt());
    }
    return next;
  }

  /** Resubmits the batches that have timed out, and returns how many were resubmitted. */
  int retry(long now) {
    int retried = 0;
    for (Submission submission : submissions.values()) {
      if (submission.retry().fire(now)) {
        retried++;
        context.sendToLeader(submission.message());
      }
    }
    return retried;
  }

  /** Queues a keep-alive if the gateway's session has been idle for a third of its TTL. */
  void keepSessionAlive(long now) {
    if (now >= keepAliveAt()) {
      sessionUsedAt = now;
      unstamped.add(internal(new Command.KeepAlive()));
    }
  }

  private long keepAliveAt() {
    return session == null ? Long.MAX_VALUE : sessionUsedAt + SESSION_TTL_MILLIS * 1_000_000 / 3;
  }
}
