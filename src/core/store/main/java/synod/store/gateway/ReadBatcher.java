package synod.store.gateway;

import java.util.ArrayDeque;
import java.util.ArrayList;
import java.util.Collection;
import java.util.Deque;
import java.util.List;
import java.util.TreeMap;
import java.util.function.Consumer;
import org.jspecify.annotations.Nullable;
import synod.model.Reason;
import synod.model.internal.Query;
import synod.model.request.Outcome;
import synod.paxos.Effect;
import synod.paxos.Message;
import synod.paxos.read.QuorumReads;
import synod.store.gateway.Gateway.LocalRead;

/**
 * The read path of a {@link Gateway}. Linearizable reads are grouped into rounds. Each round
 * obtains a read index through {@link QuorumReads}, and is answered once this node's learner has
 * applied the log up to that index. Each stale read forms a separate round, which needs no read
 * index.
 *
 * <p>Invariant: no read joins a round whose request has been sent, because acceptors may have
 * confirmed that round before the read began.
 *
 * <p>Invariant: a round holds only unanswered reads, so the gateway's limit on requests bounds the
 * reads here. A round whose reads have all timed out stays in flight until it is answered or
 * overdue. Otherwise, reads with short timeouts would escape the {@link BatchPacer}.
 */
final class ReadBatcher {
  static final long PAUSE_NANOS = 250_000;

  private final GatewayContext context;
  private final QuorumReads quorum;
  private final BatchPacer pacer = new BatchPacer(PAUSE_NANOS);

  /** Linearizable reads that have not been assigned to a round yet. */
  private final Deque<Read> queued = new ArrayDeque<>();

  private final TreeMap<Long, Round> rounds = new TreeMap<>();

  private final class Read extends GatewayContext.PendingRequest {
    final Query query;

    /** Null while the read is queued. */
    @Nullable Round round;

    /** The index of the query in the round's {@link LocalRead}, once that exists. */
    int position;

    Read(Consumer<Outcome> caller, long deadline, Query query) {
      super(caller, deadline);
      this.query = query;
    }

    @Override
    void expire() {
      context.reply(
          this,
          new Outcome.Refused(
              Reason.UNAVAILABLE, "no quorum confirmed the read, or the replica lags behind"));
      if (round == null) {
        queued.remove(this);
        return;
      }
      round.reads.remove(this);
      if (round.reads.isEmpty() && round.local != null) {
        rounds.remove(round.id);
      }
    }

    @Override
    Outcome abandoned(String reason) {
      return new Outcome.Refused(Reason.UNAVAILABLE, reason);
    }
  }

  private static final class Round {
    final long id;
    final List<Read> reads;

    /** Until when the round stays in flight, even if all its reads have timed out. */
    final long keptUntil;

    /**
     * The queries sent to the learner; null until the round has a read index. The queries are not
     * retried, because retries would only add load to a slow learner. A local message is lost only
     * if its receiver has stopped, and a learner announces its restart.
     */
    @Nullable LocalRead local;

    Round(long id, List<Read> reads, long keptUntil) {
      this.id = id;
      this.reads = reads;
      this.keptUntil = keptUntil;
    }
  }

  ReadBatcher(GatewayContext context, String node) {
    this.context = context;
    this.quorum = new QuorumReads(node, context.settings);
  }

  void addLinearizable(Consumer<Outcome> caller, long deadline, Query query) {
    Read read = new Read(caller, deadline, query);
    context.add(read);
    queued.add(read);
  }

  void addStale(Consumer<Outcome> caller, long deadline, Query query, long minRevision, long now) {
    Read read = new Read(caller, deadline, query);
    context.add(read);
    askLearner(startRound(List.of(read), now), 0, minRevision);
  }

  int queued() {
    return queued.size();
  }

  /**
   * Whether a new read round can start. Rounds that wait for the learner, possibly for a long time,
   * do not count for the {@link BatchPacer}.
   */
  boolean wantsFlush(long now) {
    return !queued.isEmpty() && pacer.allows(inFlight(), now);
  }

  private int inFlight() {
    int count = 0;
    for (Round round : rounds.values()) {
      count += round.local == null ? 1 : 0;
    }
    return count;
  }

  void flush(long now) {
    if (wantsFlush(now)) {
      pacer.sent(now);
      Round round = startRound(queued, now);
      queued.clear();
      context.emit(new GatewayEffect.Batched(false, round.reads.size()));
      confirm(sends -> quorum.start(requestOf(round.id), now, sends));
    }
  }

  void indexReceived(long id, long slot) {
    quorum.end(requestOf(id));
    Round round = rounds.get(id);
    if (round != null && round.reads.isEmpty()) {
      rounds.remove(id);
    } else if (round != null && round.local == null) {
      askLearner(round, slot, 0);
    }
  }

  void answered(long id, List<Query.Answer> answers, long appliedSlot) {
    Round round = rounds.remove(id);
    if (round != null) {
      for (Read read : round.reads) {
        context.reply(read, new Outcome.Answered(answers.get(read.position), appliedSlot));
      }
    }
  }

  void refused(long id, String reason) {
    Round round = rounds.remove(id);
    if (round != null) {
      Outcome refusal = new Outcome.Refused(Reason.INVALID, reason);
      round.reads.forEach(read -> context.reply(read, refusal));
    }
  }

  void leaderChanged(long now) {
    confirm(sends -> quorum.follow(context.leader, now, sends));
  }

  void progressed(Message.Progress progress, long now) {
    confirm(sends -> quorum.progressed(progress, now, sends));
  }

  void lastVote(String acceptor, Message.LastVote answer, long now) {
    confirm(sends -> quorum.answered(acceptor, answer, now, sends));
  }

  void vouched(Message.Unasked statement, long now) {
    confirm(sends -> quorum.vouched(statement, now, sends));
  }

  /** Lets the quorum reads take a step, and starts the rounds that they have confirmed. */
  private void confirm(Consumer<List<Effect.Send>> step) {
    List<Effect.Send> sends = new ArrayList<>();
    step.accept(sends);
    for (Effect.Send send : sends) {
      if (send.message() instanceof Message.ReadIndex index) {
        indexReceived(index.id(), index.slot());
      } else {
        context.emit(new GatewayEffect.Send(send));
      }
    }
  }

  void learnerRestarted() {
    for (Round round : rounds.values()) {
      if (round.local != null) {
        context.emit(new GatewayEffect.Read(round.local));
      }
    }
  }

  /** The time of the next round or retry; {@link Long#MAX_VALUE} if there is none. */
  long wakeUpAt() {
    long next = queued.isEmpty() ? Long.MAX_VALUE : pacer.pauseEndsAt(inFlight());
    return Math.min(next, quorum.wakeUpAt());
  }

  /** Drops the rounds that nobody waits for any more, and repeats the questions of the others. */
  void tick(long now) {
    for (Round round : List.copyOf(rounds.values())) {
      if (round.reads.isEmpty() && now >= round.keptUntil) {
        rounds.remove(round.id);
        quorum.end(requestOf(round.id));
      }
    }
    confirm(sends -> quorum.tick(now, sends));
  }

  private Round startRound(Collection<Read> reads, long now) {
    Round round =
        new Round(
            context.nextId(),
            new ArrayList<>(reads),
            now + 4 * context.settings.retransmitInterval().toNanos());
    reads.forEach(read -> read.round = round);
    rounds.put(round.id, round);
    return round;
  }

  private Message.ReadIndexRequest requestOf(long round) {
    return new Message.ReadIndexRequest(context.incarnation, round);
  }

  private void askLearner(Round round, long minSlot, long minRevision) {
    List<Query> queries = new ArrayList<>(round.reads.size());
    long deadline = Long.MIN_VALUE;
    for (Read read : round.reads) {
      read.position = queries.size();
      queries.add(read.query);
      deadline = Math.max(deadline, read.deadline);
    }
    round.local =
        new LocalRead(context.incarnation, round.id, minSlot, minRevision, deadline, queries);
    context.emit(new GatewayEffect.Read(round.local));
  }
}
