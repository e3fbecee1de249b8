package synod.paxos.read;

import java.util.Iterator;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.OptionalLong;
import org.jspecify.annotations.Nullable;
import synod.paxos.Ballot;
import synod.paxos.Configuration;
import synod.paxos.Effect;
import synod.paxos.Message;
import synod.paxos.PaxosSettings;
import synod.paxos.Quorums;

/**
 * Finds out from the acceptors that this node's replica is up to date, so that a read needs neither
 * a slot nor the leader. Charapko and others call this "Paxos Quorum Reads" (2019).
 *
 * <p>Each batch of reads is a round, which counts only answers with its nonce. It ends when the
 * acceptors that had no vote after the replica's last slot intersect every phase-2 quorum. The next
 * slot was then not chosen when the reads began, so no replica had applied it.
 *
 * <p>A round asks only as many acceptors as it needs. Their answers may never suffice, for example
 * if a deposed leader's vote is in a slot that nobody fills. The request then goes to the leader
 * too, which spends a slot on it.
 *
 * <p>This class runs in the gateway, so reads do not wait for a learner that is busy with its disk.
 * A round ends with a {@link Message.ReadIndex} for that gateway. Not thread-safe. The caller
 * supplies the time, in nanoseconds of any monotonic clock.
 */
public final class QuorumReads {
  /** The retransmit intervals without a confirmed round after which requests go to the leader. */
  private static final int INTERVALS_BEFORE_FALLBACK = 3;

  /** The nonce of a question that only measures an acceptor. No round has a negative nonce. */
  static final long PROBE = -1;

  private final String node;
  private final long retransmit;
  private final AnswerTimes times;

  /** The open rounds, by nonce. */
  private final Map<Long, ReadRound> rounds = new LinkedHashMap<>();

  /** Null until the learner has reported an epoch whose members it knows. */
  private @Nullable Position position;

  private Ballot leader = Ballot.NONE;

  /** When the first round began since the acceptors' answers have last sufficed. */
  private OptionalLong waitingSince = OptionalLong.empty();

  /** A slot that the replica has applied, and the epoch that decides the slot after it. */
  private record Position(long applied, long epoch, Quorums quorums) {}

  public QuorumReads(String node, PaxosSettings settings) {
    this.node = node;
    retransmit = settings.retransmitInterval().toNanos();
    times = new AnswerTimes(node, INTERVALS_BEFORE_FALLBACK * retransmit);
  }

  /** Begins a round. No read may join it afterwards. */
  public void start(Message.ReadIndexRequest request, long now, List<Effect.Send> effects) {
    ReadRound round = new ReadRound(request, now);
    round.askAllAt = now + AnswerTimes.MIN_TIMEOUT;
    rounds.put(request.nonce(), round);
    waitingSince = OptionalLong.of(waitingSince.orElse(now));
    if (position != null) {
      askEnough(round, position, now, effects);
      probe(position, now, effects);
    }
    fallBackIfDue(round, now, effects);
  }

  /** Without these questions, an acceptor that was once slow or down would be avoided forever. */
  private void probe(Position at, long now, List<Effect.Send> effects) {
    for (String acceptor : at.quorums.acceptors()) {
      if (times.sinceAsked(acceptor, now) >= AnswerTimes.PROBE_INTERVAL) {
        times.asked(acceptor, now);
        effects.add(new Effect.ToAcceptor(acceptor, new Message.VotesQuery(PROBE, at.applied)));
      }
    }
  }

  /** Forgets a round that the leader has answered, or that nobody waits for. */
  public void end(Message.ReadIndexRequest request) {
    rounds.remove(request.nonce());
  }

  /** Handles a report of this node's learner. */
  public void progressed(Message.Progress progress, long now, List<Effect.Send> effects) {
    Configuration epoch = progress.configuration();
    Quorums quorums = epoch == null ? null : epoch.knownQuorums().orElse(null);
    if (epoch == null || quorums == null) {
      return;
    } else if (position != null && position.epoch != epoch.epoch()) {
      rounds.values().forEach(ReadRound::reset);
    }
    Position reached = new Position(progress.firstUnchosenSlot() - 1, epoch.epoch(), quorums);
    position = reached;
    for (Iterator<ReadRound> open = rounds.values().iterator(); open.hasNext(); ) {
      if (advance(open.next(), reached, now, effects)) {
        open.remove();
      }
    }
  }

  /** Handles an acceptor's answer. */
  public void answered(
      String acceptor, Message.LastVote answer, long now, List<Effect.Send> effects) {
    if (answer.nonce() == PROBE) {
      times.measured(acceptor, times.sinceAsked(acceptor, now));
    }
    times.answered(acceptor, now);
    ReadRound round = rounds.get(answer.nonce());
    if (round != null && position != null && answer.epoch() == position.epoch) {
      if (round.awaits(acceptor)) {
        times.measured(acceptor, now - round.askedAt.getOrDefault(acceptor, now));
      }
      round.answered(acceptor, answer);
      if (advance(round, position, now, effects)) {
        end(round.request);
      }
    }
  }

  /** Handles a leader's statement about a silent acceptor. */
  public void vouched(Message.Unasked statement, long now, List<Effect.Send> effects) {
    ReadRound round = rounds.get(statement.nonce());
    if (round != null && position != null && statement.ballot().epoch() == position.epoch) {
      round.vouched(statement);
      if (advance(round, position, now, effects)) {
        end(round.request);
      }
    }
  }

  /** Sends the requests that need a leader to a new one. */
  public void follow(Ballot next, long now, List<Effect.Send> effects) {
    leader = next;
    for (ReadRound round : rounds.values()) {
      round.fallBackAt = now;
      fallBackIfDue(round, now, effects);
    }
  }

  /** Returns whether a round has ended. Otherwise it asks further acceptors, if that helps. */
  private boolean advance(ReadRound round, Position at, long now, List<Effect.Send> effects) {
    if (round.isConfirmed(at.applied, at.quorums)) {
      waitingSince = rounds.size() > 1 ? OptionalLong.of(now) : OptionalLong.empty();
    } else if (!round.hasStatements() || !round.isVouchedFor(at.applied, at.quorums)) {
      askEnough(round, at, now, effects);
      return false;
    }
    Message.ReadIndexRequest request = round.request;
    effects.add(
        new Effect.ToGateway(
            node, new Message.ReadIndex(request.incarnation(), request.id(), at.applied)));
    return true;
  }

  /**
   * Asks acceptors until the open questions can end the round, in either of two ways. A read quorum
   * may confirm it. Or a phase-2 quorum may have voted for later slots, which the learner then
   * counts and applies.
   */
  private void askEnough(ReadRound round, Position at, long now, List<Effect.Send> effects) {
    int confirming = 0;
    int ahead = 0;
    int awaited = 0;
    long highest = 0;
    for (String acceptor : at.quorums.acceptors()) {
      confirming += round.confirms(acceptor, at.applied) ? 1 : 0;
      ahead += round.lastSlot(acceptor) > at.applied ? 1 : 0;
      awaited += round.awaits(acceptor) && !times.isOverdue(acceptor, now) ? 1 : 0;
      highest = Math.max(highest, round.lastSlot(acceptor));
    }
    int missing = at.quorums.readQuorum() - confirming - awaited;
    if (ahead > 0) {
      missing = Math.min(missing, at.quorums.phase2() - ahead - awaited);
    }
    if (missing <= 0) {
      return;
    }
    for (String acceptor : times.nearestFirst(at.quorums.acceptors(), leader.proposer(), now)) {
      if (missing > 0 && !round.askedAt.containsKey(acceptor)) {
        missing -= times.isOverdue(acceptor, now) ? 0 : 1;
        ask(round, acceptor, at, now, effects);
      }
    }
    if (missing > 0 && ahead > 0) {
      subscribe(round, at, highest, effects);
    }
  }

  private void ask(
      ReadRound round, String acceptor, Position at, long now, List<Effect.Send> effects) {
    if (!times.isOverdue(acceptor, now)) {
      round.askAllAt = Math.max(round.askAllAt, now + times.timeout(acceptor));
    }
    round.askedAt.put(acceptor, now);
    times.asked(acceptor, now);
    effects.add(
        new Effect.ToAcceptor(acceptor, new Message.VotesQuery(round.request.nonce(), at.applied)));
  }

  /**
   * With too few acceptors left, a round must wait for the writes in flight. The learner hears of
   * them sooner from the acceptors than from the leader.
   */
  private void subscribe(ReadRound round, Position at, long slot, List<Effect.Send> effects) {
    for (String acceptor : at.quorums.acceptors()) {
      long last = round.lastSlot(acceptor);
      if (last >= 0 && last < slot && !acceptor.equals(node) && round.subscribed.add(acceptor)) {
        effects.add(new Effect.ToAcceptor(acceptor, new Message.ShareVotes(slot, List.of(node))));
      }
    }
  }

  private void fallBackIfDue(ReadRound round, long now, List<Effect.Send> effects) {
    long timeout = INTERVALS_BEFORE_FALLBACK * retransmit;
    if (now - waitingSince.orElse(now) >= timeout
        && now >= round.fallBackAt
        && !leader.equals(Ballot.NONE)) {
      round.fallBackAt = now + timeout;
      effects.add(new Effect.ToProposer(leader.proposer(), round.request));
    }
  }

  /** The time at which {@link #tick} is next due; {@link Long#MAX_VALUE} if no round is open. */
  public long wakeUpAt() {
    long due = Long.MAX_VALUE;
    for (ReadRound round : rounds.values()) {
      due = Math.min(due, round.askAllAt);
    }
    return due;
  }

  /** Asks all acceptors that have not confirmed an overdue round, and in time the leader. */
  public void tick(long now, List<Effect.Send> effects) {
    for (ReadRound round : rounds.values()) {
      if (now >= round.askAllAt) {
        if (position != null) {
          askAll(round, position, now, effects);
        }
        round.askAllAt = now + retransmit;
        fallBackIfDue(round, now, effects);
      }
    }
  }

  private void askAll(ReadRound round, Position at, long now, List<Effect.Send> effects) {
    for (String acceptor : at.quorums.acceptors()) {
      Long askedAt = round.askedAt.get(acceptor);
      if (!round.confirms(acceptor, at.applied)
          && (askedAt == null || now - askedAt >= retransmit)) {
        ask(round, acceptor, at, now, effects);
      }
    }
  }
}
