package synod.node.membership;

import akka.actor.typed.ActorRef;
import akka.actor.typed.Behavior;
import akka.actor.typed.PostStop;
import akka.actor.typed.PreRestart;
import akka.actor.typed.javadsl.AbstractBehavior;
import akka.actor.typed.javadsl.ActorContext;
import akka.actor.typed.javadsl.Behaviors;
import akka.actor.typed.javadsl.Receive;
import akka.actor.typed.javadsl.TimerScheduler;
import java.time.Duration;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import org.jspecify.annotations.Nullable;
import synod.log.Log;
import synod.node.config.ClusterId;
import synod.node.config.Members;
import synod.node.health.NodeEvent;
import synod.node.message.CborSerializable;
import synod.node.message.RoleMessage;
import synod.node.peer.PeerActors;
import synod.node.role.RoleEnvironment;
import synod.node.runtime.LocalRoles;
import synod.node.runtime.NodeContext;
import synod.node.runtime.Participation;
import synod.node.state.NodeFacts;
import synod.paxos.DiskHistory;
import synod.paxos.DurableRecord;
import synod.paxos.Quorums;
import synod.paxos.acceptor.DiskMarks;
import synod.paxos.acceptor.Formation;
import synod.paxos.acceptor.Formation.Standing;

/**
 * Forms a new cluster or finds the existing one ({@link Formation}), and decides whether this
 * node's acceptor may vote. The acceptor may vote only if no node knows of a later state of its
 * disk ({@link DiskMarks}). The actor polls the other acceptors until both questions are decided,
 * and always answers their polls. It blocks while it writes the node's identity.
 */
public final class FormationActor extends AbstractBehavior<FormationActor.Command> {
  /** The name of this actor below the guardian. */
  public static final String NAME = "formation";

  private static final Log LOG = Log.of(FormationActor.class);

  private static final Duration ASK_INTERVAL = Duration.ofMillis(100);

  /**
   * The poll interval used when this node already votes but other nodes have not yet recorded its
   * latest disk mark.
   */
  private static final Duration ANNOUNCE_INTERVAL = Duration.ofSeconds(1);

  /** Number of polls between log messages that report what this node is waiting for. */
  private static final long ROUNDS_UNTIL_NOTICE = 50;

  interface Command {}

  /**
   * @param nonce echoed in the answer, so that answers meant for an earlier process are ignored
   * @param clusterId null while the sender does not know its cluster
   * @param disks the acceptors' disk marks that the sender knows
   */
  public record Ask(
      String fingerprint,
      String from,
      long nonce,
      @Nullable String clusterId,
      Map<String, DiskHistory> disks)
      implements Command, CborSerializable {}

  /**
   * The answer to an {@link Ask}: the sender's {@link Formation.Report} and its known marks.
   *
   * @param standing a {@link Standing#code}
   */
  public record Answer(
      String fingerprint,
      String from,
      long nonce,
      String standing,
      @Nullable String clusterId,
      String restoredFrom,
      String founders,
      Map<String, DiskHistory> disks)
      implements Command, CborSerializable {
    public Answer {
      // These calls reject a malformed message while it is decoded.
      Standing.ofCode(standing);
      Quorums.decode(founders);
    }

    private Formation.Report report() {
      return new Formation.Report(Standing.ofCode(standing), clusterId, restoredFrom, founders);
    }
  }

  /**
   * @param question the question to answer now that the records are durable; may be null
   */
  private record Recorded(List<DurableRecord> records, @Nullable Ask question) implements Command {}

  private enum Internal implements Command {
    ASK_AGAIN,
    MARK,
    /** The members or their disks have changed. */
    MEMBERS_CHANGED
  }

  private final NodeContext node;
  private final LocalRoles roles;
  private final Participation participation;
  private final TimerScheduler<Command> timers;
  private final PeerActors peers;
  private final Formation formation;
  private final long nonce;
  private final Runnable stopListening;
  private long rounds;

  /** The members to which the disk marks refer. */
  private Members members;

  private DiskMarks marks;

  /**
   * The acceptor's promise and last slot when the disk was last marked; null before the first mark.
   */
  private @Nullable List<Object> marked;

  private FormationActor(
      ActorContext<Command> context, TimerScheduler<Command> timers, RoleEnvironment env) {
    super(context);
    this.node = env.node();
    this.roles = env.roles();
    this.participation = env.participation();
    this.timers = timers;
    this.peers = env.peers().connect(NAME, context.getSelf());
    ActorRef<Command> self = context.getSelf();
    this.stopListening =
        node.events()
            .listen(
                event -> {
                  if (event instanceof NodeEvent.EpochBegan) {
                    self.tell(Internal.MEMBERS_CHANGED);
                  }
                });
    loadMembers();
    this.formation =
        new Formation(node.name(), participation.founders().acceptors(), participation.standing());
    this.nonce = node.randomPositive();
    participation.waitingFor(formation.waitingFor());
    participation.standing(formation.self());
    onAskAgain();
    timers.startTimerWithFixedDelay(Internal.MARK, node.config().housekeeping().compareInterval());
  }

  public static Behavior<Command> create(RoleEnvironment env) {
    return Behaviors.setup(
        context -> Behaviors.withTimers(timers -> new FormationActor(context, timers, env)));
  }

  @Override
  public Receive<Command> createReceive() {
    return newReceiveBuilder()
        .onMessage(Ask.class, this::onAsk)
        .onMessage(Answer.class, this::onAnswer)
        .onMessage(Recorded.class, this::onRecorded)
        .onMessageEquals(Internal.ASK_AGAIN, this::onAskAgain)
        .onMessageEquals(Internal.MARK, this::onMark)
        .onMessageEquals(Internal.MEMBERS_CHANGED, this::onMembersChanged)
        .onSignal(PostStop.class, stopped -> onEnd())
        .onSignal(PreRestart.class, failed -> onEnd())
        .build();
  }

  private Behavior<Command> onEnd() {
    stopListening.run();
    return this;
  }

  /**
   * Each disk has its own marks, even if the disk replaces another one under the same node name.
   */
  private void loadMembers() {
    members = participation.members();
    marks =
        new DiskMarks(
            participation.isOtherDiskRegistered()
                ? node.storage().disk()
                : members.markedAs(node.name()),
            members.quorumsOfDisks(),
            node.incarnation(),
            node.storage().histories(),
            node.now());
    marked = null;
  }

  private Behavior<Command> onMembersChanged() {
    loadMembers();
    proceed();
    return this;
  }

  private Behavior<Command> onAsk(Ask question) {
    if (question.fingerprint().equals(node.config().fingerprint())) {
      List<DurableRecord> news =
          isOfThisCluster(question.clusterId()) ? marks.heard(question.disks()) : List.of();
      if (news.isEmpty()) {
        answer(question);
      } else {
        record(news, question);
      }
      proceed();
    }
    return this;
  }

  private void answer(Ask question) {
    Formation.Report self = formation.self();
    peers.reply(
        question.from(),
        new Answer(
            question.fingerprint(),
            node.name(),
            question.nonce(),
            (marks.isSetBack() ? Standing.DATA_LOST : self.standing()).code(),
            self.clusterId(),
            self.restoredFrom(),
            self.founders(),
            marks.histories()));
  }

  private Behavior<Command> onAnswer(Answer answer) {
    if (answer.nonce() == nonce && answer.fingerprint().equals(node.config().fingerprint())) {
      formation.heard(answer.from(), answer.report());
      if (isOfThisCluster(answer.clusterId())) {
        boolean votes = answer.report().standing() != Standing.DATA_LOST;
        String disk = members.markedAs(answer.from());
        record(marks.answered(disk, votes, answer.disks(), node.now()), null);
      }
      proceed();
    }
    return this;
  }

  private boolean isOfThisCluster(@Nullable String clusterId) {
    return clusterId != null && clusterId.equals(formation.self().clusterId());
  }

  private Behavior<Command> onAskAgain() {
    proceed();
    String claim = participation.conflict();
    participation.waitingFor(claim.isEmpty() ? formation.waitingFor() : claim);
    boolean isDecided = isDecided();
    if (!isDecided && ++rounds % ROUNDS_UNTIL_NOTICE == 0) {
      logWaiting();
    }
    if (!isDecided || (isVoter() && !marks.isKnownToAll())) {
      ask();
    }
    timers.startSingleTimer(Internal.ASK_AGAIN, isDecided ? ANNOUNCE_INTERVAL : ASK_INTERVAL);
    return this;
  }

  private void logWaiting() {
    if (isVoter()) {
      String reason =
          "waits to hear from more of the other acceptors whether this is the latest state of its disk";
      roles.votingDelayed(reason);
      LOG.info("this acceptor {}", reason);
    } else {
      LOG.warn("{}", node.facts().view().cluster().whyForming());
    }
  }

  private boolean isVoter() {
    return participation.isVoter() && !marks.isSetBack();
  }

  /** Whether this node's membership status has been determined. */
  private boolean isDecided() {
    return formation.self().standing().isFormed()
        && (participation.isDiskConfirmed() || !participation.isVoter());
  }

  private void ask() {
    Ask question =
        new Ask(
            node.config().fingerprint(),
            node.name(),
            nonce,
            formation.self().clusterId(),
            marks.histories());
    members.quorums().acceptors().stream()
        .filter(acceptor -> !acceptor.equals(node.name()))
        .forEach(acceptor -> peers.send(acceptor, question));
  }

  /**
   * Updates this node's membership status from the answers received so far, and notifies the roles.
   */
  private void proceed() {
    if (members != participation.members()) {
      loadMembers();
    }
    for (var step = next(); step.isPresent(); step = next()) {
      if (step.get().standing() == Standing.DATA_LOST) {
        LOG.warn(
            "this acceptor has lost its data: the data directory {} {}. It fetches the data from the"
                + " other members, and must not vote before they have admitted its new disk",
            node.config().dataDirectory(),
            marks.isSetBack()
                ? "is an older copy, which lacks promises and votes that other acceptors have seen"
                : "is empty, but the cluster " + step.get().clusterId() + " is running");
      }
      node.storage().advance(step.get());
      formation.advanced(step.get());
      participation.standing(step.get());
      if (members != participation.members()) {
        loadMembers();
      }
      if (step.get().standing().isFormed()) {
        roles.broadcast(new RoleMessage.MembershipChanged());
      }
    }
    if (marked == null && isVoter() && marks.mayMark(node.now())) {
      mark();
    }
    if (!participation.isDiskConfirmed() && marks.mayVote()) {
      participation.diskConfirmed();
      roles.broadcast(new RoleMessage.MembershipChanged());
    }
  }

  private Optional<Formation.Report> next() {
    Standing standing = formation.self().standing();
    if (standing == Standing.MEMBER && marks.isSetBack()) {
      return Optional.of(formation.self().as(Standing.DATA_LOST));
    } else if (standing != Standing.MEMBER && standing.isFormed() && participation.isVoter()) {
      return Optional.of(
          formation.self().as(Standing.MEMBER)); // the node was admitted with its current disk
    }
    return formation
        .next(() -> ClusterId.draw(node.wallMillis(), node.random()))
        .filter(step -> step.standing() != Standing.FORMING || participation.conflict().isEmpty());
  }

  // Marks on this acceptor's disk

  /** Writes a new disk mark if the acceptor has promised or accepted since the last mark. */
  private Behavior<Command> onMark() {
    if (marked != null && isVoter() && !marked.equals(acceptorState())) {
      mark();
    }
    return this;
  }

  private void mark() {
    marked = acceptorState();
    record(List.of(marks.next()), null);
  }

  private List<Object> acceptorState() {
    NodeFacts.View view = node.facts().view();
    return List.of(view.promised(), view.progress().acceptedSlot());
  }

  private void record(List<DurableRecord> records, @Nullable Ask question) {
    if (!records.isEmpty()) {
      var self = getContext().getSelf();
      node.storage().write(records, () -> self.tell(new Recorded(records, question)));
    }
  }

  private Behavior<Command> onRecorded(Recorded done) {
    marks.recorded(done.records());
    if (done.question() != null) {
      answer(done.question());
    } else if (!marks.isKnownToAll()) {
      ask();
    }
    proceed();
    return this;
  }
}
