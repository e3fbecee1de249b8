package synod.gateway;

import java.util.ArrayDeque;
import java.util.ArrayList;
import java.util.Comparator;
import java.util.Deque;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.Set;
import java.util.TreeMap;
import java.util.TreeSet;
import synod.model.Command;
import synod.model.KvLimits;
import synod.model.Query;
import synod.model.Result;
import synod.model.SessionId;
import synod.model.request.Operation;
import synod.model.request.Outcome;
import synod.model.request.Request;
import synod.paxos.Ballot;
import synod.paxos.Message;
import synod.paxos.PaxosSettings;
import synod.store.log.AppliedCommand;
import synod.store.log.CommandCodec;
import synod.store.log.SessionCommand;

/**
 * Serves clients at one node: batches their requests for the leader, retries them across leader
 * changes with the same session and sequence, and answers with results from its own node's learner.
 *
 * <p>Guarantees: each request is answered once, within its timeout; {@link Outcome.Refused} only if
 * the request was never sent; a retried write is applied at most once. Deterministic, and belongs
 * to one thread; time is passed in, as nanoseconds of any monotonic clock.
 */
public final class Gateway {
  /**
   * Limit on batches of commands in flight; commands that arrive meanwhile are buffered for the
   * next.
   */
  static final int MAX_SUBMISSIONS = 4;

  /** Limit on rounds of linearizable reads in flight to the leader. */
  static final int MAX_READ_ROUNDS = 2;

  /** Limit on the timeout of a request; longer ones are cut. */
  static final long MAX_TIMEOUT_MILLIS = 3_600_000;

  /** The ttl of the session for clients without one, by the log's time. */
  static final long SESSION_TTL_MILLIS = 600_000;

  /** Receives a gateway's messages and replies. */
  public interface Output {
    /** Sends a message to the proposer of the presumed leader. */
    void send(String node, Message message);

    /** Sends queries to this node's learner. */
    void read(LocalRead read);

    /**
     * @param handle as given with the request
     */
    void reply(long handle, Outcome outcome);

    /** Reports that a batch of this many requests was sent for the first time. For metrics only. */
    default void batched(boolean writes, int requests) {}

    /** Reports that this many messages were sent again. For metrics only. */
    default void repeated(int messages) {}
  }

  /**
   * Queries for this node's learner, which answers them together.
   *
   * @param id increases within a gateway's incarnation; a retry carries the same one and replaces
   *     the first
   * @param minSlot answer once this slot is applied
   * @param minRevision answer once the store has reached this revision
   * @param deadline the time, by the gateway's clock, from which nobody waits for the answer
   */
  public record LocalRead(
      long incarnation,
      long id,
      long minSlot,
      long minRevision,
      long deadline,
      List<Query> queries) {
    public LocalRead {
      queries = List.copyOf(queries);
    }
  }

  private final String node;
  private final long incarnation;
  private final int maxRequests;
  private final PaxosSettings settings;
  private final Output output;

  private Ballot leader = Ballot.NONE;
  private long lastNumber;

  /** Requests not answered yet. */
  private int inFlight;

  private final TreeSet<Pending> deadlines =
      new TreeSet<>(
          Comparator.comparingLong((Pending pending) -> pending.deadline)
              .thenComparingLong(pending -> pending.handle));

  /**
   * Writes that aren't submitted yet. Those that need the gateway's session wait in {@code
   * unstamped}.
   */
  private final Deque<Write> stamped = new ArrayDeque<>();

  private final Deque<Write> unstamped = new ArrayDeque<>();

  /** Writes that were submitted, by tag. */
  private final Map<Long, Write> sent = new HashMap<>();

  private final TreeMap<Long, Submission> submissions = new TreeMap<>();

  /** Linearizable reads that no round covers yet. */
  private final Deque<Read> arrivedReads = new ArrayDeque<>();

  private final TreeMap<Long, ReadRound> readRounds = new TreeMap<>();

  /** Nodes whose disk quota is used up; while there are any, puts are refused. */
  private Set<String> overQuota = Set.of();

  /** The session for clients without one; null while it is not open. */
  private SessionId session;

  private boolean opening;
  private long lastSequence;
  private long sessionUsedAt;

  /** Invariant: the sequences of the gateway's session whose results aren't known yet. */
  private final TreeSet<Long> outstanding = new TreeSet<>();

  /**
   * @param incarnation a random positive value, new for each incarnation of this role
   */
  public Gateway(
      String node, long incarnation, int maxRequests, PaxosSettings settings, Output output) {
    this.node = node;
    this.incarnation = incarnation;
    this.maxRequests = maxRequests;
    this.settings = settings;
    this.output = output;
  }

  // State of requests

  private abstract static class Pending {
    /** {@link #OWN} for the gateway's own commands. */
    final long handle;

    final long deadline;
    boolean done;

    Pending(long handle, long deadline) {
      this.handle = handle;
      this.deadline = deadline;
    }

    abstract Outcome expired();
  }

  private static final long OWN = -1;

  private static final class Write extends Pending {
    final Command command;

    /** The client's, or the gateway's once it is submitted. */
    Request.Stamp stamp;

    final boolean inOwnSession;
    Submission submission;

    Write(long handle, long deadline, Command command, Request.Stamp stamp, boolean inOwnSession) {
      super(handle, deadline);
      this.command = command;
      this.stamp = stamp;
      this.inOwnSession = inOwnSession;
    }

    @Override
    Outcome expired() {
      return submission == null
          ? new Outcome.Refused(
              Outcome.Reason.UNAVAILABLE, "no leader took the request in time; it was not applied")
          : new Outcome.Unknown("the write may or may not be applied");
    }
  }

  private static final class Read extends Pending {
    final Query query;

    Read(long handle, long deadline, Query query) {
      super(handle, deadline);
      this.query = query;
    }

    @Override
    Outcome expired() {
      return new Outcome.Refused(
          Outcome.Reason.UNAVAILABLE, "no quorum confirmed the read, or the replica lags behind");
    }
  }

  /** A message to another node that is retried until it is answered. */
  private static class Exchange {
    private long interval;
    private long repeatAt;

    Exchange(PaxosSettings settings, long now) {
      // Well above a usual round trip, so that load alone causes no retries.
      interval = 4 * settings.retransmitInterval().toNanos();
      repeatAt = now + interval;
    }

    /** Whether a retry is due; if so, schedules the next one. */
    boolean isDue(PaxosSettings settings, long now) {
      if (now < repeatAt) {
        return false;
      }
      long longest = PaxosSettings.MAX_BACKOFF * settings.retransmitInterval().toNanos();
      interval = Math.min(2 * interval, longest);
      repeatAt = now + interval;
      return true;
    }
  }

  private static final class Submission extends Exchange {
    final long id;
    final byte[] commands;

    /** Tags of its commands that are neither answered nor given up. */
    final TreeSet<Long> tags;

    Submission(long id, byte[] commands, TreeSet<Long> tags, PaxosSettings settings, long now) {
      super(settings, now);
      this.id = id;
      this.commands = commands;
      this.tags = tags;
    }
  }

  private static final class ReadRound extends Exchange {
    final long id;
    final List<Read> reads;

    /**
     * The queries sent to the learner, null while the leader hasn't answered. They are sent once:
     * within a process only messages to a stopped role are lost, and a learner announces its
     * restart. Retries would only make a slow learner slower.
     */
    LocalRead local;

    ReadRound(long id, List<Read> reads, PaxosSettings settings, long now) {
      super(settings, now);
      this.id = id;
      this.reads = reads;
    }
  }

  // Requests

  /** The highest ballot of a leader that this gateway knows of. */
  public Ballot leader() {
    return leader;
  }

  /** Requests not answered yet. */
  public int inFlight() {
    return inFlight;
  }

  /** Requests that have not been sent yet. */
  public int waiting() {
    return stamped.size() + unstamped.size() + arrivedReads.size();
  }

  /**
   * Takes a request. Call {@link #flush} when no more are at hand.
   *
   * @param handle returned with the one reply; not negative, and never used twice
   */
  public void request(long handle, Request request, long now) {
    Optional<String> problem = problemWith(request);
    if (problem.isPresent()) {
      output.reply(handle, new Outcome.Refused(Outcome.Reason.INVALID, problem.get()));
      return;
    }
    if (!overQuota.isEmpty() && adds(request.operation())) {
      output.reply(
          handle,
          new Outcome.Refused(
              Outcome.Reason.QUOTA_EXCEEDED,
              "the disk quota of "
                  + String.join(", ", overQuota)
                  + " is used up: nothing is added to the store until there is room again"));
      return;
    }
    if (inFlight >= maxRequests) {
      output.reply(
          handle,
          new Outcome.Refused(
              Outcome.Reason.OVERLOADED, maxRequests + " requests are in flight at this node"));
      return;
    }
    long deadline = now + Math.min(request.timeoutMillis(), MAX_TIMEOUT_MILLIS) * 1_000_000;
    inFlight++;
    if (request.operation() instanceof Operation.Write write) {
      boolean ownSession =
          request.session() == null && !(write.command().bare() instanceof Command.OpenSession);
      Write pending = new Write(handle, deadline, write.command(), request.session(), ownSession);
      deadlines.add(pending);
      (ownSession ? unstamped : stamped).add(pending);
    } else if (request.operation() instanceof Operation.LinearizableRead read) {
      Read pending = new Read(handle, deadline, read.query());
      deadlines.add(pending);
      arrivedReads.add(pending);
    } else if (request.operation() instanceof Operation.StaleRead read) {
      Read pending = new Read(handle, deadline, read.query());
      deadlines.add(pending);
      ReadRound round = new ReadRound(++lastNumber, List.of(pending), settings, now);
      readRounds.put(round.id, round);
      askLearner(round, 0, read.minRevision());
    }
  }

  /** Names the nodes whose disk quota is used up, in the order in which they are shown. */
  public void overQuota(Set<String> nodes) {
    overQuota = nodes;
  }

  /** Whether an operation makes the store larger for good; log entries are trimmed again. */
  private static boolean adds(Operation operation) {
    return operation instanceof Operation.Write write && adds(write.command());
  }

  private static boolean adds(Command sent) {
    Command command = sent.bare();
    return command instanceof Command.Put
        || command instanceof Command.GrantLease
        || (command instanceof Command.Transact transact && transact.transaction().mayPut());
  }

  private Optional<String> problemWith(Request request) {
    if (request.timeoutMillis() <= 0) {
      return Optional.of("the timeout must be positive: " + request.timeoutMillis() + " ms");
    }
    if (request.operation() instanceof Operation.Write write) {
      Request.Stamp stamp = request.session();
      if (stamp != null && write.command().bare() instanceof Command.OpenSession) {
        return Optional.of("a session is opened without a session");
      }
      if (stamp == null && ofItsOwnSession(write.command().bare())) {
        return Optional.of("a session is kept alive or closed by a command of that session");
      }
      if (stamp != null && stamp.session().equals(session)) {
        return Optional.of("the session " + session + " is this node's own: open another one");
      }
      Optional<String> misplaced =
          stamp == null
              ? Optional.empty()
              : KvLimits.checkPlace(stamp.sequence(), stamp.acknowledged());
      return misplaced.or(() -> KvLimits.check(write.command()));
    }
    Query query =
        request.operation() instanceof Operation.LinearizableRead read
            ? read.query()
            : ((Operation.StaleRead) request.operation()).query();
    return KvLimits.check(query);
  }

  /** Whether a command only makes sense in the session that its client opened. */
  private static boolean ofItsOwnSession(Command command) {
    return command instanceof Command.KeepAlive || command instanceof Command.CloseSession;
  }

  // Answers

  /** Handles a message from a proposer, or from this node's learner. */
  public void receive(String from, Message message, long now) {
    if (message instanceof Message.ReadIndex index) {
      ReadRound round = index.incarnation() == incarnation ? readRounds.get(index.id()) : null;
      if (round != null && round.local == null) {
        askLearner(round, index.slot(), 0);
      }
    } else if (message instanceof Message.LeaderKnown known) {
      follow(known.leader(), now);
    } else if (message instanceof Message.NotLeader refusal) {
      follow(refusal.leader(), now);
    } else if (message instanceof Message.Unusable refusal) {
      Submission submission =
          refusal.incarnation() == incarnation ? submissions.get(refusal.id()) : null;
      if (submission != null) {
        giveUp(submission, refusal.problem());
      }
    } else {
      throw new IllegalArgumentException("not for a gateway: " + message);
    }
  }

  /**
   * Answers the clients of a submission that the leader refused. The outcome is unknown, since a
   * leader with an older program, which checks less, may have accepted an earlier attempt. The
   * gateway's own commands are still retried, with backoff: new ones would only be refused as fast.
   */
  private void giveUp(Submission submission, String problem) {
    for (long tag : List.copyOf(submission.tags)) {
      Write write = sent.get(tag);
      if (write.handle != OWN) {
        forget(tag, write);
        finish(write, new Outcome.Unknown("the leader could not use the write: " + problem));
      }
    }
  }

  private void follow(Ballot ballot, long now) {
    if (ballot.isAbove(leader)) {
      leader = ballot;
      submissions.values().forEach(this::submit);
      readRounds.values().stream().filter(round -> round.local == null).forEach(this::askLeader);
      flush(now);
    }
  }

  /** Handles the results of commands that this node's learner has applied, in the log's order. */
  public void applied(List<AppliedCommand> results, long now) {
    for (AppliedCommand applied : results) {
      if (applied.incarnation() == incarnation && applied.origin().equals(node)) {
        Write write = sent.get(applied.tag());
        if (write != null) {
          forget(applied.tag(), write);
          answer(write, applied, now);
        }
      }
    }
  }

  private void answer(Write write, AppliedCommand applied, long now) {
    Result result = applied.result();
    if (result == null) {
      finish(
          write,
          new Outcome.Unknown(
              "this node has no memory for the write's result now; a retry in the same session"
                  + " returns it"));
    } else if (write.inOwnSession && result instanceof Result.SessionExpired) {
      if (write.stamp.session().equals(session)) {
        session = null;
        outstanding.clear();
      }
      finish(
          write,
          new Outcome.Unknown(
              "the gateway's session expired; the write may or may not be applied"));
    } else if (write.handle == OWN && result instanceof Result.SessionOpened opened) {
      session = opened.session();
      opening = false;
      lastSequence = 0;
      sessionUsedAt = now;
    } else if (write.handle == OWN && result instanceof Result.TooManySessions) {
      opening = false;
      while (!unstamped.isEmpty()) {
        finish(
            unstamped.remove(),
            new Outcome.Refused(
                Outcome.Reason.OVERLOADED, "the limit on open sessions is reached"));
      }
    } else {
      finish(write, new Outcome.Written(result, applied.slot()));
    }
  }

  /** Handles the learner's answers to one {@link LocalRead}, in the order of its queries. */
  public void answered(long id, List<Query.Answer> answers, long appliedSlot) {
    ReadRound round = readRounds.remove(id);
    if (round == null) {
      return;
    }
    for (int i = 0; i < answers.size(); i++) {
      finish(round.reads.get(i), new Outcome.Answered(answers.get(i), appliedSlot));
    }
  }

  /** The learner will never be able to answer one {@link LocalRead}. */
  public void readRefused(long id, String reason) {
    ReadRound round = readRounds.remove(id);
    if (round != null) {
      round.reads.forEach(
          read -> finish(read, new Outcome.Refused(Outcome.Reason.INVALID, reason)));
    }
  }

  /**
   * This gateway has missed results: it submits its commands again, and gets the results from their
   * sessions.
   */
  public void resultsLost() {
    submissions.values().forEach(this::submit);
  }

  /** The learner has also lost its queries. */
  public void learnerRestarted() {
    resultsLost();
    readRounds.values().stream()
        .filter(round -> round.local != null)
        .forEach(round -> output.read(round.local));
  }

  private void finish(Pending pending, Outcome outcome) {
    if (!pending.done && pending.handle != OWN) {
      inFlight--;
      deadlines.remove(pending);
      output.reply(pending.handle, outcome);
    }
    pending.done = true;
  }

  /** A write's result is known, or nobody waits for it any more. */
  private void forget(long tag, Write write) {
    sent.remove(tag);
    write.submission.tags.remove(tag);
    if (write.submission.tags.isEmpty()) {
      submissions.remove(write.submission.id);
    }
    if (write.inOwnSession && write.stamp.session().equals(session)) {
      outstanding.remove(write.stamp.sequence());
    }
  }

  // Sending

  /** Whether {@link #flush} would send something. */
  public boolean wantsFlush() {
    if (leader.equals(Ballot.NONE)) {
      return false;
    }
    boolean canWrite =
        !stamped.isEmpty() || (!unstamped.isEmpty() && (session != null ? hasRoom() : !opening));
    return (canWrite && submissions.size() < MAX_SUBMISSIONS)
        || (!arrivedReads.isEmpty() && mayAskLeader());
  }

  /** Reads that already wait for the replica, some of them for long, don't count. */
  private boolean mayAskLeader() {
    return readRounds.values().stream().filter(round -> round.local == null).count()
        < MAX_READ_ROUNDS;
  }

  /** Sends buffered requests, within the limits on messages in flight. */
  public void flush(long now) {
    if (leader.equals(Ballot.NONE)) {
      return;
    }
    if (!unstamped.isEmpty() && session == null && !opening) {
      opening = true;
      stamped.add(
          new Write(OWN, Long.MAX_VALUE, new Command.OpenSession(SESSION_TTL_MILLIS), null, false));
    }
    while (submissions.size() < MAX_SUBMISSIONS && submitBatch(now)) {
      // the next one
    }
    if (!arrivedReads.isEmpty() && mayAskLeader()) {
      ReadRound round = new ReadRound(++lastNumber, List.copyOf(arrivedReads), settings, now);
      arrivedReads.clear();
      readRounds.put(round.id, round);
      output.batched(false, round.reads.size());
      askLeader(round);
    }
  }

  private boolean submitBatch(long now) {
    List<Write> batch = new ArrayList<>();
    int bytes = 0;
    for (Write next = nextWrite(now); next != null; next = nextWrite(now)) {
      batch.add(next);
      bytes += next.command.payloadBytes();
      if (bytes >= settings.maxBatchBytes()) {
        break;
      }
    }
    if (batch.isEmpty()) {
      return false;
    }
    TreeSet<Long> tags = new TreeSet<>();
    List<SessionCommand> commands = new ArrayList<>(batch.size());
    for (Write write : batch) {
      long tag = ++lastNumber;
      tags.add(tag);
      sent.put(tag, write);
      commands.add(
          write.stamp == null
              ? new SessionCommand(tag, null, 0, 0, write.command)
              : new SessionCommand(
                  tag,
                  write.stamp.session(),
                  write.stamp.sequence(),
                  write.stamp.acknowledged(),
                  write.command));
    }
    Submission submission =
        new Submission(
            ++lastNumber, CommandCodec.encode(incarnation, node, commands), tags, settings, now);
    batch.forEach(write -> write.submission = submission);
    submissions.put(submission.id, submission);
    output.batched(true, commands.size());
    submit(submission);
    return true;
  }

  /** The next write that may be sent, with its place in a session; null if there is none. */
  private Write nextWrite(long now) {
    Write write = stamped.poll();
    if (write != null || unstamped.isEmpty() || session == null) {
      return write;
    }
    if (!hasRoom()) {
      return null;
    }
    write = unstamped.remove();
    outstanding.add(++lastSequence);
    write.stamp = new Request.Stamp(session, lastSequence, outstanding.first() - 1);
    sessionUsedAt = now;
    return write;
  }

  /** Whether the gateway's session may number one more write. */
  private boolean hasRoom() {
    return outstanding.isEmpty()
        || lastSequence + 1 - outstanding.first() < KvLimits.SESSION_WINDOW;
  }

  private void submit(Submission submission) {
    output.send(
        leader.proposer(), new Message.Submit(incarnation, submission.id, submission.commands));
  }

  private void askLeader(ReadRound round) {
    output.send(leader.proposer(), new Message.ReadIndexRequest(incarnation, round.id));
  }

  private void askLearner(ReadRound round, long minSlot, long minRevision) {
    round.local =
        new LocalRead(
            incarnation,
            round.id,
            minSlot,
            minRevision,
            round.reads.stream().mapToLong(read -> read.deadline).max().orElseThrow(),
            round.reads.stream().map(read -> read.query).toList());
    output.read(round.local);
  }

  // Time

  /** When {@link #tick} is next due, if nothing else happens before. */
  public long wakeUpAt() {
    long next = sessionKeepAliveAt();
    if (!deadlines.isEmpty()) {
      next = Math.min(next, deadlines.first().deadline);
    }
    for (Submission submission : submissions.values()) {
      next = Math.min(next, ((Exchange) submission).repeatAt);
    }
    for (ReadRound round : readRounds.values()) {
      if (round.local == null) {
        next = Math.min(next, ((Exchange) round).repeatAt);
      }
    }
    return next;
  }

  private long sessionKeepAliveAt() {
    return session == null ? Long.MAX_VALUE : sessionUsedAt + SESSION_TTL_MILLIS * 1_000_000 / 3;
  }

  /** Expires overdue requests, retries unanswered messages and keeps the session alive. */
  public void tick(long now) {
    while (!deadlines.isEmpty() && deadlines.first().deadline <= now) {
      expire(deadlines.first());
    }
    int repeated = 0;
    for (Submission submission : submissions.values()) {
      if (submission.isDue(settings, now)) {
        repeated++;
        submit(submission);
      }
    }
    for (ReadRound round : readRounds.values()) {
      if (round.local == null && round.isDue(settings, now)) {
        repeated++;
        askLeader(round);
      }
    }
    if (repeated > 0) {
      output.repeated(repeated);
    }
    if (now >= sessionKeepAliveAt()) {
      sessionUsedAt = now;
      unstamped.add(new Write(OWN, Long.MAX_VALUE, new Command.KeepAlive(), null, true));
    }
    flush(now);
  }

  private void expire(Pending pending) {
    finish(pending, pending.expired());
    if (pending instanceof Write write) {
      if (write.submission == null) {
        stamped.remove(write);
        unstamped.remove(write);
      } else {
        write.submission.tags.stream()
            .filter(tag -> sent.get(tag) == write)
            .findFirst()
            .ifPresent(tag -> forget(tag, write));
      }
    } else {
      arrivedReads.remove(pending);
      readRounds.values().removeIf(round -> round.reads.stream().allMatch(read -> read.done));
    }
  }
}
