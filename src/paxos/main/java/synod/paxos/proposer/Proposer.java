package synod.paxos.proposer;

import java.time.Duration;
import java.util.ArrayList;
import java.util.Comparator;
import java.util.HashMap;
import java.util.HashSet;
import java.util.List;
import java.util.Map;
import java.util.Set;
import java.util.function.Function;
import java.util.function.LongUnaryOperator;
import java.util.function.Supplier;
import synod.paxos.Ballot;
import synod.paxos.Configuration;
import synod.paxos.DurableRecord;
import synod.paxos.Effect;
import synod.paxos.Invariant;
import synod.paxos.Message;
import synod.paxos.PaxosSettings;
import synod.paxos.ProtocolEvent;
import synod.paxos.Quorums;
import synod.paxos.Role;
import synod.paxos.ValueInspector;

/**
 * The proposer: follows the distinguished proposer, or is it ("Paxos Made Simple" §2.4, §3).
 *
 * <p>A follower that misses the leader asks a phase-1 quorum of acceptors whether they miss it too,
 * which writes nothing to disk and deposes nobody. Only then does it raise its round, make it
 * durable, and prepare. Guarantees: no ballot is used twice; phase 2 starts from a whole phase-1
 * quorum; a leader that hears no phase-2 quorum steps down. Belongs to one thread; time is passed
 * in, as nanoseconds of any monotonic clock, and so is randomness.
 */
public final class Proposer {
  /** The proposer's state. */
  public enum Phase {
    /** Hears a leader, or waits for its randomized election timeout. */
    FOLLOWING,
    /** Asks the acceptors whether they miss the leader too. */
    ASKING,
    /** Makes its round durable, then collects promises. */
    PREPARING,
    /** Proposes. */
    LEADING
  }

  /**
   * A tick that is later than this came after a pause of this role; timers of a busy node are late
   * by less.
   */
  private static final long TIMER_LATENESS = Duration.ofMillis(20).toNanos();

  private final String node;
  private final long incarnation;
  private final PaxosSettings settings;
  private final ValueInspector values;
  private final Supplier<Function<List<byte[]>, byte[]>> assemble;
  private final LongUnaryOperator random;
  private final TimeoutBackoff patience = new TimeoutBackoff();

  private Phase phase = Phase.FOLLOWING;

  /**
   * Invariant: at least every round that this node's proposer ever used; what was used is durable.
   */
  private long round;

  /** Invariant: never goes back. The highest ballot that a leader was heard at. */
  private Ballot leader = Ballot.NONE;

  /** The highest ballot heard of at all, so that a campaign starts above it. */
  private Ballot highestSeen = Ballot.NONE;

  /**
   * Invariant: never goes back; this node's learner has applied every slot below it. 0: not known
   * yet.
   */
  private long firstUnchosen;

  /**
   * Invariant: the one that decides on {@code firstUnchosen}, as this node's learner said at the
   * same moment. A ballot asks one configuration from its first prepare to its end: a leader whose
   * epoch is over proposes nothing, and goes on only with a new ballot.
   */
  private Configuration configuration;

  /** Invariant: never goes back; every slot up to it is chosen, whether or not it is known here. */
  private long chosenUpTo;

  /** When a follower's election timeout ends, and when a campaign is given up. */
  private long deadline;

  /** When a follower is woken only to notice a pause, which it couldn't without a timer. */
  private long checkAt;

  private long repeatAt;
  private long nonce;
  private final Set<String> missing = new HashSet<>();
  private final Set<String> answered = new HashSet<>();

  /** The nodes whose learners have reported their progress since the current question. */
  private final Set<String> reported = new HashSet<>();

  /** Whether the current question is old enough that nodes without an answer may be down. */
  private boolean hasWaited;

  /**
   * {@code firstUnchosen} when this node last postponed a campaign to catch up, during the current
   * question and during the one before; 0 if it didn't.
   */
  private long postponedAt;

  private long postponedBeforeAt;

  private long lastWrite;
  private boolean roundDurable;

  /** Invariant: null unless pieces of the promises are awaited or still to be recovered. */
  private Phase1 phase1;

  private Phase2 phase2;
  private ChosenNotices notices;
  private ReadRounds reads;
  private long heartbeatAt;

  /** When each acceptor last answered this leader, whatever it said. */
  private final Map<String, Long> heardAt = new HashMap<>();

  /** The highest slot that each acceptor voted for, to find the best successor. */
  private final Map<String, Long> votedUpTo = new HashMap<>();

  /**
   * The node asked to take over. Invariant: null unless this proposer leads; it goes on leading
   * until a higher ballot deposes it, so that a successor that doesn't answer leaves no gap.
   */
  private String successor;

  private long askSuccessorAt;
  private long successorDeadline;

  /** The nodes that were asked and didn't take over. */
  private final Set<String> passedOver = new HashSet<>();

  /**
   * @param incarnation a random value that is new for each start of the process
   * @param round the highest round that is durable
   * @param configuration the latest that the node knows; nothing is proposed before its learner has
   *     said which one decides
   * @param assemble supplies, for each leadership of this proposer, the function that joins
   *     submissions into the value of one slot; that function is called once per slot
   * @param random for a bound greater than 0, the next random number in {@code [0, bound)}
   */
  public Proposer(
      String node,
      long incarnation,
      long round,
      Configuration configuration,
      PaxosSettings settings,
      Supplier<Function<List<byte[]>, byte[]>> assemble,
      ValueInspector values,
      LongUnaryOperator random,
      long now) {
    this.node = node;
    this.incarnation = incarnation;
    this.round = round;
    this.configuration = configuration;
    this.settings = settings;
    this.assemble = assemble;
    this.values = values;
    this.random = random;
    awaitLeader(now);
    // Answers to questions of an earlier incarnation must not look like answers to this one's.
    this.nonce = random.applyAsLong(Long.MAX_VALUE / 2);
  }

  public Phase phase() {
    return phase;
  }

  /**
   * The ballot that it prepares or leads at; otherwise the highest ballot that it heard a leader
   * at.
   */
  public Ballot ballot() {
    return switch (phase) {
      case PREPARING -> phase1.ballot();
      case LEADING, FOLLOWING, ASKING -> leader;
    };
  }

  /** Submissions that wait for a slot. */
  public int submissionsQueued() {
    return phase == Phase.LEADING ? phase2.submissionsQueued() : 0;
  }

  /** Slots with a value that isn't chosen yet. */
  public int slotsInFlight() {
    return phase == Phase.LEADING ? phase2.slotsInFlight() : 0;
  }

  /**
   * An acceptor's progress, as its leader sees it.
   *
   * @param slotsBehind by how many slots its latest vote is behind the last chosen one; at most
   *     those of this leadership
   * @param silentNanos since it last answered
   */
  public record Contact(long slotsBehind, long silentNanos) {}

  /** Each acceptor's progress, as this leader sees it; empty if it doesn't lead. */
  public Map<String, Contact> contacts(long now) {
    if (phase != Phase.LEADING) {
      return Map.of();
    }
    Map<String, Contact> contacts = new HashMap<>();
    heardAt.forEach(
        (acceptor, at) -> {
          long votedUpToHere = votedUpTo.getOrDefault(acceptor, phase2.from() - 1);
          long behind = Math.max(0, phase2.chosenUpTo() - votedUpToHere);
          contacts.put(acceptor, new Contact(behind, now - at));
        });
    return contacts;
  }

  /** When {@link #tick} is next due, if nothing else happens before. */
  public long wakeUpAt() {
    return switch (phase) {
      case FOLLOWING -> Math.min(deadline, checkAt);
      case ASKING, PREPARING -> Math.min(deadline, repeatAt);
      case LEADING -> {
        long next = Math.min(heartbeatAt, Math.min(phase2.repeatAt(), notices.dueAt()));
        if (isHandingOver()) {
          next = Math.min(next, Math.min(askSuccessorAt, successorDeadline));
        }
        if (awaitsPromises()) {
          next = Math.min(next, repeatAt);
        }
        yield reads.isInFlight() ? Math.min(next, reads.repeatAt()) : next;
      }
    };
  }

  /**
   * Handles a message from a role of the named node. Call {@link #flush} when no more are at hand.
   */
  public List<Effect> receive(String from, Message message, long now) {
    List<Effect> effects = new ArrayList<>();
    if (message instanceof Message.Accepted accepted) {
      accepted(from, accepted, now, effects);
    } else if (message instanceof Message.Submit submit) {
      if (leads(from, submit.incarnation(), submit.id(), effects)) {
        phase2.submit(from, submit);
      }
    } else if (message instanceof Message.ReadIndexRequest request) {
      if (leads(from, request.incarnation(), request.id(), effects)) {
        reads.request(from, request);
      }
    } else if (message instanceof Message.HeartbeatAck ack) {
      acknowledged(from, ack, now, effects);
    } else if (message instanceof Message.Heartbeat heartbeat) {
      heartbeat(heartbeat.ballot(), now, effects);
    } else if (message instanceof Message.Promise promise) {
      promised(from, promise, now, effects);
    } else if (message instanceof Message.Rejected rejected) {
      rejected(rejected.ballot(), rejected.promised(), now, effects);
    } else if (message instanceof Message.Trimmed trimmed) {
      trimmed(from, trimmed, now, effects);
    } else if (message instanceof Message.PreCampaignReply reply) {
      answered(from, reply, now, effects);
    } else if (message instanceof Message.Progress progress) {
      reported(from, progress, now, effects);
    } else if (message instanceof Message.Handover handover) {
      takeOver(from, handover, now, effects);
    } else {
      throw new IllegalArgumentException("not for a proposer: " + message);
    }
    return effects;
  }

  /** The highest ballot that a leader was heard at, which may be this proposer itself. */
  public Ballot leader() {
    return leader;
  }

  /** Whether {@link #flush} would do something. */
  public boolean wantsFlush() {
    return phase == Phase.LEADING
        && (phase2.canPropose() || canRecoverMore() || (reads.wantsRound() && mayRead()));
  }

  private boolean mayRead() {
    return phase2.isRecovered() && !phase2.isEpochOver();
  }

  /** Proposes and starts a round of reads, if there is anything to do and room for it. */
  public List<Effect> flush(long now) {
    List<Effect> effects = new ArrayList<>();
    if (phase == Phase.LEADING) {
      proposeAndRead(now, effects);
    }
    return effects;
  }

  /** Does what is due. */
  public List<Effect> tick(long now) {
    excusePause(now);
    List<Effect> effects = new ArrayList<>();
    switch (phase) {
      case FOLLOWING -> {
        checkAt = now + checkInterval();
        if (now >= deadline && mayLead()) {
          ask(now, effects);
        } else if (now >= deadline) {
          awaitLeader(now);
        }
      }
      case ASKING -> {
        if (now >= Math.min(deadline, repeatAt)) {
          hasWaited = true;
          campaignIfMissed(now, effects);
        }
        if (phase == Phase.ASKING && now >= deadline) {
          follow(now);
        } else if (phase == Phase.ASKING && now >= repeatAt) {
          repeatQuestion(now, effects);
        }
      }
      case PREPARING -> {
        if (now >= deadline) {
          stepDown("no quorum of promises in time", now, effects);
        } else if (now >= repeatAt) {
          repeatAt = now + prepareInterval();
          if (roundDurable) {
            addRepeated(phase1.prepares(), effects);
          }
        }
      }
      case LEADING -> lead(now, effects);
    }
    return effects;
  }

  /**
   * Nobody is heard while this role doesn't run: messages wait in its queue, and if the whole
   * machine is paused, nobody sends any. So a pause, which shows as a late tick, doesn't count as
   * silence of others. A timeout that ended meanwhile goes on for what was left of it when the tick
   * was due, at most for one heartbeat interval, in which a live leader or acceptor is heard.
   *
   * <p>The time until a tick is due always counts, so that a role that is paused again and again
   * gives up all the same.
   */
  private void excusePause(long now) {
    long late = now - wakeUpAt();
    if (late > TIMER_LATENESS) {
      long silence = longestSilence();
      deadline = excused(deadline, late, now);
      heardAt.replaceAll((acceptor, at) -> excused(at + silence, late, now) - silence);
    }
  }

  private long excused(long timeout, long pause, long now) {
    long latest = now + settings.heartbeatInterval().toNanos();
    return Math.max(timeout, Math.min(timeout + pause, latest));
  }

  /** All writes up to this {@link Effect.Persist#id()} are durable. */
  public void persisted(long id) {
    if (id == lastWrite) {
      roundDurable = true;
    }
  }

  /**
   * Hands leadership over, if this proposer leads: of the nodes that answer, the one whose acceptor
   * voted for the highest slot is asked to campaign at once, then the next one. A node whose
   * replica is far behind declines. Until one of them has campaigned, this proposer leads as
   * before: nothing waits for the outcome.
   */
  public List<Effect> handOver(long now) {
    List<Effect> effects = new ArrayList<>();
    if (phase == Phase.LEADING && !isHandingOver()) {
      passedOver.clear();
      askNextSuccessor(now, effects);
    }
    return effects;
  }

  /** Whether a successor was asked, and may yet take over. */
  public boolean isHandingOver() {
    return successor != null;
  }

  private void askNextSuccessor(long now, List<Effect> effects) {
    Set<String> heard = heardSince(now - settings.electionTimeoutMin().toNanos());
    successor =
        configuration.proposers().stream()
            .filter(other -> !other.equals(node) && !passedOver.contains(other))
            .filter(other -> heard.contains(other) || !heardAt.containsKey(other))
            .max(Comparator.comparingLong(other -> votedUpTo.getOrDefault(other, 0L)))
            .orElse(null);
    if (isHandingOver()) {
      passedOver.add(successor);
      successorDeadline = now + settings.electionTimeoutMax().toNanos();
      askSuccessor(now, effects);
    }
  }

  private void askSuccessor(long now, List<Effect> effects) {
    askSuccessorAt = now + settings.retransmitInterval().toNanos();
    effects.add(toProposer(successor, new Message.Handover(leader, configuration.epoch())));
  }

  private void continueHandover(long now, List<Effect> effects) {
    if (now >= successorDeadline) {
      askNextSuccessor(now, effects);
    } else if (now >= askSuccessorAt) {
      askSuccessor(now, effects);
    }
  }

  // Following

  private void heartbeat(Ballot ballot, long now, List<Effect> effects) {
    if (ballot.isBelow(leader)
        || ballot.epoch() < configuration.epoch()
        || (phase == Phase.PREPARING && ballot.isBelow(phase1.ballot()))) {
      return;
    }
    boolean news = ballot.isAbove(leader);
    if (phase == Phase.LEADING || phase == Phase.PREPARING) {
      if (!news) {
        return; // a late heartbeat of its own ballot
      }
      stepDown("heard the leader of " + ballot, now, effects);
    }
    leader = ballot;
    highestSeen = max(highestSeen, ballot);
    if (news) {
      effects.add(new Effect.Publish(new ProtocolEvent.LeaderObserved(ballot)));
    }
    follow(now);
  }

  private void follow(long now) {
    phase = Phase.FOLLOWING;
    phase1 = null;
    phase2 = null;
    notices = null;
    reads = null;
    successor = null;
    awaitLeader(now);
  }

  private void awaitLeader(long now) {
    deadline = now + electionTimeout();
    checkAt = now + checkInterval();
  }

  /**
   * Half of the shortest timeout, so that enough of it is left after a pause that goes unnoticed.
   */
  private long checkInterval() {
    return settings.electionTimeoutMin().toNanos() / 2;
  }

  private void stepDown(String reason, long now, List<Effect> effects) {
    effects.add(new Effect.Publish(new ProtocolEvent.SteppedDown(ballot(), reason)));
    follow(now);
  }

  private void rejected(Ballot ballot, Ballot by, long now, List<Effect> effects) {
    highestSeen = max(highestSeen, by);
    boolean mine = phase == Phase.LEADING || phase == Phase.PREPARING;
    if (mine && ballot.equals(ballot()) && by.isAbove(ballot)) {
      stepDown("an acceptor promised " + by, now, effects);
    }
  }

  /**
   * A slot that is in flight here is chosen and trimmed. Only this leader tells learners which
   * slots are chosen at its ballot, so they have heard of this one from a later leader.
   */
  private void trimmed(String acceptor, Message.Trimmed trimmed, long now, List<Effect> effects) {
    if (phase == Phase.LEADING
        && trimmed.ballot().equals(leader)
        && phase2.isInFlight(trimmed.slot())) {
      stepDown(acceptor + " has trimmed slot " + trimmed.slot(), now, effects);
    }
  }

  // Epochs

  /** Whether this node has a part in the present epoch that lets it lead. */
  private boolean mayLead() {
    return configuration.proposers().contains(node);
  }

  /**
   * The node has come to the next epoch. Who led at the end of the last one campaigns at once, as
   * nobody else can lead yet; if it has no part in the new one, it asks for a successor. Other
   * ballots of the last epoch are void: its acceptors don't answer any more.
   */
  private void enter(Configuration next, long now, List<Effect> effects) {
    boolean led = phase == Phase.LEADING && phase2.isEpochOver();
    configuration = next;
    if (led && !mayLead()) {
      effects.addAll(handOver(now));
    } else if (phase == Phase.LEADING || phase == Phase.PREPARING) {
      stepDown("epoch " + next.epoch() + " begins", now, effects);
      if (led) {
        campaign(now, effects);
      }
    }
  }

  // Asking

  private void ask(long now, List<Effect> effects) {
    phase = Phase.ASKING;
    deadline = now + electionTimeout();
    missing.clear();
    answered.clear();
    reported.clear();
    hasWaited = false;
    postponedBeforeAt = postponedAt;
    postponedAt = 0;
    nonce++;
    effects.add(new Effect.Publish(new ProtocolEvent.PreCampaignStarted(node)));
    repeatQuestion(now, effects);
  }

  private void repeatQuestion(long now, List<Effect> effects) {
    repeatAt = now + settings.retransmitInterval().toNanos();
    for (String learner : configuration.learners()) {
      if (learner.equals(node) || !reported.contains(learner)) {
        effects.add(new Effect.Send(learner, Role.LEARNER, new Message.ProgressQuery()));
      }
    }
    for (String acceptor : configuration.quorums().acceptors()) {
      if (!answered.contains(acceptor)) {
        effects.add(new Effect.Send(acceptor, Role.ACCEPTOR, new Message.PreCampaign(nonce)));
      }
    }
  }

  private void answered(
      String acceptor, Message.PreCampaignReply reply, long now, List<Effect> effects) {
    boolean isNewCampaign =
        reply.promised().isAbove(highestSeen) && !reply.promised().proposer().equals(node);
    highestSeen = max(highestSeen, reply.promised());
    if (phase != Phase.ASKING || reply.nonce() != nonce) {
      return;
    }
    if (isNewCampaign && patience.factor() > 1) {
      follow(now); // Its promises may still be on their way: it gets a whole timeout.
      return;
    }
    answered.add(acceptor);
    if (reply.missesLeader()) {
      missing.add(acceptor);
    }
    campaignIfMissed(now, effects);
  }

  private void reported(String learner, Message.Progress progress, long now, List<Effect> effects) {
    if (learner.equals(node)) {
      firstUnchosen = Math.max(firstUnchosen, progress.firstUnchosenSlot());
      patience.chosen(firstUnchosen - 1);
      if (progress.configuration().epoch() > configuration.epoch()) {
        enter(progress.configuration(), now, effects);
      }
    } else if (learner.equals(successor)) {
      if (isFarBehind(progress.firstUnchosenSlot(), phase2.chosenUpTo())) {
        askNextSuccessor(now, effects);
      }
    } else if (progress.highestChosen() >= firstUnchosen) {
      effects.add(new Effect.Send(node, Role.LEARNER, progress)); // which fetches what it lacks
    }
    chosenUpTo = Math.max(chosenUpTo, progress.highestChosen());
    reported.add(learner);
    campaignIfMissed(now, effects);
  }

  /**
   * Campaigns if a phase-1 quorum misses the leader. A node that is far behind leaves that to
   * others at first and catches up, since as a leader it would have to recover a long log before it
   * could serve clients. If it makes no progress from one question to the next, no other node can
   * help it: then it campaigns anyway, or the cluster might stay without a leader.
   */
  private void campaignIfMissed(long now, List<Effect> effects) {
    if (phase != Phase.ASKING
        || firstUnchosen == 0
        || !configuration.quorums().isPhase1(missing)
        || !(hasWaited || haveReported(missing))) {
      return;
    }
    if (isFarBehind(firstUnchosen, chosenUpTo) && firstUnchosen != postponedBeforeAt) {
      postponedAt = firstUnchosen;
    } else {
      campaign(now, effects);
    }
  }

  private boolean haveReported(Set<String> nodes) {
    return nodes.stream()
        .allMatch(at -> reported.contains(at) || !configuration.learners().contains(at));
  }

  private static boolean isFarBehind(long firstUnchosen, long chosenUpTo) {
    return chosenUpTo - firstUnchosen >= PaxosSettings.CAUGHT_UP_SLOTS;
  }

  private void takeOver(String asker, Message.Handover handover, long now, List<Effect> effects) {
    boolean quiet = phase == Phase.FOLLOWING || phase == Phase.ASKING;
    boolean isTheLeaders =
        handover.ballot().equals(leader) || handover.epoch() > leader.epoch(); // nobody leads there
    if (!quiet
        || !isTheLeaders
        || firstUnchosen == 0
        || handover.epoch() != configuration.epoch()
        || !mayLead()) {
      return;
    }
    if (isFarBehind(firstUnchosen, chosenUpTo)) {
      effects.add(toProposer(asker, new Message.Progress(firstUnchosen, chosenUpTo)));
    } else {
      campaign(now, effects);
    }
  }

  // Preparing

  private void campaign(long now, List<Effect> effects) {
    Invariant.check(
        firstUnchosen >= configuration.from(),
        "slot %d isn't of epoch %d, which begins at %d",
        firstUnchosen,
        configuration.epoch(),
        configuration.from());
    round = Math.max(Math.max(round, highestSeen.round()), leader.round()) + 1;
    Ballot ballot = new Ballot(configuration.epoch(), round, node, incarnation);
    phase = Phase.PREPARING;
    phase1 = new Phase1(ballot, firstUnchosen, configuration.quorums(), values);
    deadline = now + electionTimeout();
    repeatAt = now + prepareInterval();
    roundDurable = false;
    List<Effect.Released> release = new ArrayList<>(phase1.prepares());
    release.add(new Effect.Publish(new ProtocolEvent.CampaignStarted(ballot, firstUnchosen)));
    effects.add(new Effect.Persist(++lastWrite, List.of(new DurableRecord.Round(round)), release));
  }

  private void promised(String acceptor, Message.Promise promise, long now, List<Effect> effects) {
    allowTimeFor(promise, now);
    if (phase1 != null) {
      if (phase1.promise(acceptor, promise)) {
        effects.addAll(phase1.prepares());
      }
      if (phase == Phase.PREPARING && phase1.isComplete()) {
        becomeLeader(now, effects);
      } // else a leader recovers the piece at its next flush
    }
  }

  /** Even a promise that is too late for its campaign tells what the next one has to wait for. */
  private void allowTimeFor(Message.Promise promise, long now) {
    int before = patience.factor();
    promise.entries().forEach(entry -> patience.proposed(entry.slot(), entry.value()));
    if (patience.factor() > before) {
      deadline = now + electionTimeout();
      repeatAt = now + prepareInterval();
    }
  }

  private void becomeLeader(long now, List<Effect> effects) {
    phase = Phase.LEADING;
    leader = phase1.ballot();
    Quorums quorums = configuration.quorums();
    reads = new ReadRounds(leader, quorums);
    heardAt.clear();
    votedUpTo.clear();
    quorums.acceptors().forEach(acceptor -> heardAt.put(acceptor, now));
    Set<String> promisedBy = phase1.promisedBy();
    Phase1.Piece first = phase1.take();
    phase2 = new Phase2(leader, first, quorums, settings, assemble.get(), values);
    notices = new ChosenNotices(leader, node, configuration.learners(), phase2);
    continuePhase1(first, promisedBy, now, effects);
    sendHeartbeats(now, effects);
    proposeAndRead(now, effects);
  }

  // Recovering

  /** Whether it leads, and waits for acceptors to report the next piece of a long log. */
  private boolean awaitsPromises() {
    return phase1 != null && !phase1.isComplete();
  }

  private boolean canRecoverMore() {
    return phase1 != null && phase1.isComplete() && phase2.wantsNextPiece();
  }

  private void recoverMore(long now, List<Effect> effects) {
    Set<String> promisedBy = phase1.promisedBy();
    Phase1.Piece next = phase1.take();
    if (next.from() > phase2.recoverUpTo() + 1) {
      // The slots that this leader reports as chosen at its ballot are one range without gaps.
      stepDown("slots up to " + (next.from() - 1) + " are chosen and trimmed", now, effects);
    } else {
      phase2.recover(next);
      continuePhase1(next, promisedBy, now, effects);
    }
  }

  /** Asks for the next piece while this one is re-proposed, unless it is the last. */
  private void continuePhase1(
      Phase1.Piece piece, Set<String> promisedBy, long now, List<Effect> effects) {
    if (piece.isLast()) {
      phase1 = null;
      effects.add(
          new Effect.Publish(
              new ProtocolEvent.LeaderElected(
                  leader, phase2.from(), phase2.recoverUpTo(), promisedBy)));
    } else {
      repeatAt = now + prepareInterval();
      effects.addAll(phase1.prepares());
    }
  }

  // Leading

  private void lead(long now, List<Effect> effects) {
    if (!phase2.quorums().isPhase2(heardSince(now - longestSilence()))) {
      stepDown("no quorum heard", now, effects);
      return;
    }
    if (now >= heartbeatAt) {
      sendHeartbeats(now, effects);
    }
    if (isHandingOver()) {
      continueHandover(now, effects);
    } else if (!mayLead()) {
      effects.addAll(handOver(now));
    }
    if (awaitsPromises() && now >= repeatAt) {
      repeatAt = now + prepareInterval();
      addRepeated(phase1.prepares(), effects);
    }
    addRepeated(phase2.repeat(now), effects);
    if (reads.isInFlight() && now >= reads.repeatAt()) {
      addRepeated(reads.repeat(now + settings.retransmitInterval().toNanos()), effects);
    }
    effects.addAll(notices.overdue(now));
    proposeAndRead(now, effects);
  }

  private static void addRepeated(List<? extends Effect> repeats, List<Effect> effects) {
    if (!repeats.isEmpty()) {
      effects.addAll(repeats);
      effects.add(new Effect.Publish(new ProtocolEvent.MessagesRepeated(repeats.size())));
    }
  }

  private Set<String> heardSince(long time) {
    Set<String> heard = new HashSet<>();
    heardAt.forEach(
        (acceptor, at) -> {
          if (at >= time) {
            heard.add(acceptor);
          }
        });
    return heard;
  }

  /**
   * Whether an acceptor has been silent for so long that it isn't sent new values. Values that it
   * doesn't read from its connection would pile up in this node's memory. If its vote is needed
   * after all, {@link Phase2#repeat} asks for it.
   */
  private boolean isSilent(String acceptor, long now) {
    return now - heardAt.get(acceptor) > settings.electionTimeoutMin().toNanos();
  }

  private void proposeAndRead(long now, List<Effect> effects) {
    if (canRecoverMore()) {
      recoverMore(now, effects);
      if (phase != Phase.LEADING) {
        return;
      }
    }
    for (Effect.Send accept : phase2.propose(now)) {
      if (accept.message() instanceof Message.Accept proposal) {
        patience.proposed(proposal.slot(), proposal.value());
      }
      if (!isSilent(accept.node(), now)) {
        effects.add(accept);
        notices.tell(accept.node(), effects);
      }
    }
    if (reads.wantsRound() && mayRead()) {
      effects.addAll(
          reads.start(++nonce, phase2.chosenUpTo(), now + settings.retransmitInterval().toNanos()));
    }
  }

  private void sendHeartbeats(long now, List<Effect> effects) {
    heartbeatAt = now + settings.heartbeatInterval().toNanos();
    Message.Heartbeat heartbeat = new Message.Heartbeat(leader, ++nonce);
    for (String acceptor : phase2.quorums().acceptors()) {
      effects.add(new Effect.Send(acceptor, Role.ACCEPTOR, heartbeat));
    }
    for (String proposer : configuration.proposers()) {
      if (!proposer.equals(node)) {
        effects.add(toProposer(proposer, heartbeat));
      }
    }
    effects.addAll(notices.all());
  }

  private void accepted(
      String acceptor, Message.Accepted accepted, long now, List<Effect> effects) {
    if (phase != Phase.LEADING || !accepted.ballot().equals(leader)) {
      return;
    }
    heardAt.put(acceptor, now);
    votedUpTo.merge(acceptor, accepted.slot(), Math::max);
    Phase2.ChosenSlot chosen = phase2.vote(acceptor, accepted.slot());
    if (chosen == null) {
      return;
    }
    patience.chosen(phase2.chosenUpTo()); // This node's learner may be down.
    effects.add(
        new Effect.Send(node, Role.LEARNER, new Message.ChosenHere(chosen.slot(), chosen.value())));
    effects.add(
        new Effect.Publish(
            new ProtocolEvent.SlotChosen(
                chosen.slot(),
                leader,
                chosen.votes(),
                chosen.value().length,
                (now - chosen.startedAt()) / 1_000)));
    // This leader may be gone before the next notice: the new epoch needs the others there.
    effects.addAll(
        phase2.isEpochOver()
            ? notices.all()
            : notices.chosen(chosen.slot(), chosen.gateways(), now));
  }

  private void acknowledged(
      String acceptor, Message.HeartbeatAck ack, long now, List<Effect> effects) {
    if (phase != Phase.LEADING || !ack.ballot().equals(leader)) {
      return;
    }
    if (ack.promised().isAbove(leader)) {
      rejected(ack.ballot(), ack.promised(), now, effects);
      return;
    }
    heardAt.put(acceptor, now);
    for (Effect.Send readIndex : reads.acknowledge(acceptor, ack)) {
      notices.tell(readIndex.node(), effects);
      effects.add(readIndex);
    }
  }

  private boolean leads(String gateway, long incarnationOfGateway, long id, List<Effect> effects) {
    if (phase == Phase.LEADING) {
      return true;
    }
    effects.add(
        new Effect.Send(
            gateway,
            Role.GATEWAY,
            new Message.NotLeader(
                incarnationOfGateway, id, leader.proposer().equals(node) ? Ballot.NONE : leader)));
    return false;
  }

  private long electionTimeout() {
    long min = settings.electionTimeoutMin().toNanos();
    long drawn = min + random.applyAsLong(settings.electionTimeoutMax().toNanos() - min);
    return drawn * patience.factor();
  }

  /** For how long a leader may hear no quorum. */
  private long longestSilence() {
    return settings.electionTimeoutMin().toNanos() * patience.factor();
  }

  private long prepareInterval() {
    return settings.retransmitInterval().toNanos() * patience.factor();
  }

  private static Ballot max(Ballot a, Ballot b) {
    return a.isBelow(b) ? b : a;
  }

  private static Effect.Send toProposer(String to, Message message) {
    return new Effect.Send(to, Role.PROPOSER, message);
  }
}
