package synod.node.membership;

import static synod.node.message.MembersMessage.Result.DONE;
import static synod.node.message.MembersMessage.Result.INVALID;
import static synod.node.message.MembersMessage.Result.OTHER_EPOCH;
import static synod.node.message.MembersMessage.Result.REFUSED;
import static synod.node.message.MembersMessage.Result.UNKNOWN;

import akka.actor.typed.ActorRef;
import akka.actor.typed.Behavior;
import akka.actor.typed.javadsl.AbstractBehavior;
import akka.actor.typed.javadsl.ActorContext;
import akka.actor.typed.javadsl.Behaviors;
import akka.actor.typed.javadsl.Receive;
import akka.actor.typed.javadsl.TimerScheduler;
import java.time.Duration;
import java.util.HashSet;
import java.util.List;
import java.util.Set;
import java.util.stream.Stream;
import synod.bytes.CodecException;
import synod.concurrent.Causes;
import synod.log.Log;
import synod.model.internal.Command;
import synod.model.internal.Result;
import synod.model.request.Operation;
import synod.model.request.Outcome;
import synod.node.config.Members;
import synod.node.health.ClusterHealth;
import synod.node.health.MemberStates;
import synod.node.message.MembersMessage;
import synod.node.message.MembersMessage.Changed;
import synod.node.message.MembersMessage.Report;
import synod.node.message.MembersMessage.Seen;
import synod.node.peer.PeerActors;
import synod.node.peer.Peers;
import synod.node.request.Requests;
import synod.node.runtime.NodeContext;
import synod.node.runtime.Participation;
import synod.node.state.NodeFacts;
import synod.store.Epoch;

/**
 * Changes the cluster's membership; may run on any node. The actor polls the members for their
 * progress, and submits a {@link Command.Configure} if the new members can form a working quorum.
 * It gives nodes their missing votes ({@link Applications}), and polls the members periodically for
 * logging and metrics.
 */
public final class ReconfigurationActor extends AbstractBehavior<MembersMessage> {
  public static final String NAME = "members";

  private static final Log LOG = Log.of("synod.members");

  /** The pause before a removed node asks the new members again whether they have a leader. */
  private static final Duration ASK_AGAIN = Duration.ofMillis(50);

  private static final Duration SURVEY_INTERVAL = Duration.ofSeconds(5);

  private static final Duration REPAIR_TIMEOUT = Duration.ofSeconds(5);
  private static final String KEEP_RUNNING =
      ". Leave all machines running until the members are known again";

  private enum Timer implements MembersMessage.Internal {
    POLL_TIMEOUT,
    SURVEY,
    APPLY
  }

  private record Answered(Proposed proposed, Outcome outcome) implements MembersMessage.Internal {}

  /** A change for an applicant has ended, with any result. */
  private record RepairEnded() implements MembersMessage.Internal {}

  private final NodeContext node;
  private final Participation participation;
  private final Requests requests;
  private final TimerScheduler<MembersMessage> timers;

  private final MemberPolls polls;
  private final Applications applications;
  private final ActorRef<Changed> repairs;

  /** The applicants for which a poll is running. */
  private final Set<String> deciding = new HashSet<>();

  /** Whether a change for an applicant is in flight. Only one runs at a time. */
  private boolean isRepairing;

  private long surveys;

  /**
   * The reason why the last change was rejected. Each reason is logged only once, because a client
   * that is waiting for a new node keeps retrying.
   */
  private String lastDetail = "";

  /**
   * @param movesSelf see {@link ReconfigurationActor#movesSelf}
   */
  private record Proposed(MembersMessage.Change change, long deadline, boolean movesSelf) {}

  /** A committed change whose epoch may have a leader by now. */
  private record Committed(
      MembersMessage.Change change, long deadline, long epoch, boolean movesSelf)
      implements MembersMessage.Internal {}

  private ReconfigurationActor(
      ActorContext<MembersMessage> context,
      TimerScheduler<MembersMessage> timers,
      NodeContext node,
      Participation participation,
      Peers peers,
      Requests requests) {
    super(context);
    this.node = node;
    this.participation = participation;
    this.requests = requests;
    this.timers = timers;
    PeerActors others = peers.connect(NAME, context.getSelf());
    this.polls = new MemberPolls(node, participation, others);
    this.applications = new Applications(node, participation, others);
    this.repairs = context.messageAdapter(Changed.class, changed -> new RepairEnded());
    timers.startSingleTimer(Timer.APPLY, Applications.INTERVAL);

    timers.startTimerWithFixedDelay(Timer.SURVEY, SURVEY_INTERVAL);
  }

  public static Behavior<MembersMessage> create(
      NodeContext node, Participation participation, Peers peers, Requests requests) {
    return Behaviors.setup(
        context ->
            Behaviors.withTimers(
                timers ->
                    new ReconfigurationActor(
                        context, timers, node, participation, peers, requests)));
  }

  @Override
  public Receive<MembersMessage> createReceive() {
    return newReceiveBuilder()
        .onMessage(MembersMessage.Look.class, this::onLook)
        .onMessage(MembersMessage.Change.class, this::onChange)
        .onMessage(MembersMessage.Ask.class, this::onAsk)
        .onMessage(MembersMessage.Answer.class, this::onAnswer)
        .onMessage(MembersMessage.Apply.class, this::onApplication)
        .onMessage(MembersMessage.Decided.class, this::onDecided)
        .onMessage(RepairEnded.class, this::onRepairEnded)
        .onMessageEquals(Timer.APPLY, this::apply)
        .onMessage(Answered.class, this::onAnswered)
        .onMessage(Committed.class, this::checkForLeader)
        .onMessageEquals(Timer.POLL_TIMEOUT, this::advance)
        .onMessageEquals(Timer.SURVEY, this::onSurvey)
        .build();
  }

  /** Finishes the completed polls. The timer runs only while a poll is open. */
  private Behavior<MembersMessage> advance() {
    polls.finishCompleted();
    polls
        .untilTimeout()
        .ifPresentOrElse(
            left -> timers.startSingleTimer(Timer.POLL_TIMEOUT, left),
            () -> timers.cancel(Timer.POLL_TIMEOUT));
    return this;
  }

  // The nodes' progress

  private Behavior<MembersMessage> onLook(MembersMessage.Look look) {
    polls.startOrJoin(look.replyTo());
    return advance();
  }

  private Behavior<MembersMessage> onSurvey() {
    // Until the cluster has formed, no acceptor is a voter.
    if (node.facts().view().membership() != NodeFacts.Membership.FORMING) {
      polls.start(participation.members().nodes(), this::show);
    }
    if (!timers.isTimerActive(Timer.APPLY)) {
      apply(); // A running node loses its vote if a peer reports a later state of its disk.
    }
    return advance();
  }

  private void show(Seen seen) {
    if (seen.isOutdated(node.config())) {
      return; // a node that is catching up would warn about outdated members
    }
    MemberStates states = MemberStates.of(seen);
    if (states.hasLostQuorum() && participation.hasLostDisk()) {
      applications.refused(states.summary());
    }
    if (++surveys == 1 && states.count(MemberStates.State.SILENT) > 0) {
      return; // the first poll competes with the startup of the nodes, which delays the answers
    }
    node.status().health(ClusterHealth.of(seen));
    if (node.status().memberStates().filter(states::equals).isEmpty()) {
      node.status().memberStates(states);
      if (states.lacksVotes()) {
        LOG.warn(states.summary());
      } else {
        LOG.info(states.summary());
      }
    }
  }

  private Behavior<MembersMessage> onAsk(MembersMessage.Ask question) {
    polls.answer(question);
    return this;
  }

  private Behavior<MembersMessage> onAnswer(MembersMessage.Answer answer) {
    polls.record(answer);
    return advance();
  }

  // Nodes that lack their vote

  private Behavior<MembersMessage> apply() {
    if (applications.apply(getContext().getSelf()::tell)) {
      timers.startSingleTimer(Timer.APPLY, Applications.INTERVAL);
    }
    return this;
  }

  private Behavior<MembersMessage> onDecided(MembersMessage.Decided decided) {
    applications.decided(decided);
    return this;
  }

  private Behavior<MembersMessage> onApplication(MembersMessage.Apply apply) {
    String name = apply.node().name();
    if (isRepairing || !participation.isCoordinator() || !deciding.add(name)) {
      return this;
    }
    long chosen = node.facts().view().progress().chosenSlot();
    polls.start(
        Stream.concat(participation.members().nodes().stream(), Stream.of(apply.node())).toList(),
        seen -> {
          deciding.remove(name);
          if (!isRepairing) {
            applications.decide(apply, seen, chosen).ifPresent(repair -> submit(repair, chosen));
          }
        });
    return advance();
  }

  private void submit(Applications.Repair repair, long chosen) {
    isRepairing = true;
    long epoch = repair.seen().members().epoch();
    MembersMessage.Change change =
        new MembersMessage.Change(
            epoch, repair.nodes(), 0, 0, repair.disks(), REPAIR_TIMEOUT, repairs);
    if (isValid(change)) {
      propose(change, repair.seen(), chosen, node.now() + REPAIR_TIMEOUT.toNanos());
    }
  }

  private Behavior<MembersMessage> onRepairEnded(RepairEnded unused) {
    isRepairing = false;
    return this;
  }

  // Changes

  /** Answers a change whose nodes cannot form a cluster, and returns false in that case. */
  private boolean isValid(MembersMessage.Change change) {
    List<String> problems = MembersCheck.problems(change.nodes());
    if (!problems.isEmpty()) {
      answer(change, INVALID, String.join("; ", problems));
    }
    return problems.isEmpty();
  }

  private Behavior<MembersMessage> onChange(MembersMessage.Change change) {
    if (!isValid(change)) {
      return this;
    }
    long deadline = node.now() + change.timeout().toNanos();

    // Read the chosen slot before polling. The poll may wait for a dead node, and a slot read
    // afterwards would make the other nodes' reports look outdated.
    long chosen = node.facts().view().progress().chosenSlot();
    polls.start(change.nodes(), seen -> propose(change, seen, chosen, deadline));
    return advance();
  }

  /**
   * @param chosen the highest slot known to be chosen when the nodes were asked
   */
  private void propose(MembersMessage.Change change, Seen seen, long chosen, long deadline) {
    Members present = seen.members();
    if (present.epoch() < change.from()) {
      answer(change, REFUSED, node.name() + " hasn't heard of epoch " + change.from() + " yet");
      return;
    }
    if (present.epoch() != change.from()) {
      answer(change, OTHER_EPOCH, "the members have changed meanwhile");
      return;
    }
    Members next;
    byte[] bytes;
    try {
      next = MembersCheck.after(change, seen);
      bytes = next.encode(participation.clusterId());
      // Check that the entry can be decoded: an unreadable entry would stop every node permanently.
      Members.of(
          new Epoch(change.from() + 1, 1, bytes),
          node.config(),
          participation.founders(),
          participation.clusterId());
    } catch (IllegalArgumentException | CodecException e) {
      answer(change, INVALID, Causes.message(e));
      return;
    }
    long highest =
        seen.reports().values().stream().mapToLong(Report::applied).reduce(chosen, Math::max);
    String objection = MembersCheck.objection(next, seen, highest);
    if (!objection.isEmpty()) {
      answer(change, REFUSED, objection);
      return;
    }
    Proposed proposed = new Proposed(change, deadline, movesSelf(present, next));
    Command command = new Command.Configure(change.from(), bytes);
    long millis = Math.max(1, Duration.ofNanos(deadline - node.now()).toMillis());
    ActorRef<MembersMessage> self = getContext().getSelf();
    requests
        .submitAsNode(new Operation.Write(command), null, Duration.ofMillis(millis))
        .thenAccept(outcome -> self.tell(new Answered(proposed, outcome)));
  }

  /**
   * Whether a change gives this node another peer address and keeps all acceptors. This node then
   * hears no leader until it restarts. It need not wait for one, because no acceptor is released.
   */
  private boolean movesSelf(Members present, Members next) {
    return next.node(node.name()).isPresent()
        && MembersCheck.moves(node.name(), present, next)
        && next.quorums().acceptors().equals(present.quorums().acceptors());
  }

  private Behavior<MembersMessage> onAnswered(Answered answered) {
    onReply(answered.proposed(), answered.outcome());
    return this;
  }

  private void onReply(Proposed done, Outcome outcome) {
    MembersMessage.Change change = done.change();
    if (outcome instanceof Outcome.Written written
        && written.result() instanceof Result.Configured configured) {
      checkForLeader(new Committed(change, done.deadline(), configured.epoch(), done.movesSelf()));
    } else if (outcome instanceof Outcome.Written) {
      answer(change, OTHER_EPOCH, "a concurrent request has changed the members");
    } else if (outcome instanceof Outcome.Refused refused) {
      answer(change, REFUSED, refused.detail());
    } else {
      answer(change, UNKNOWN, "no answer in time: the change may still take effect" + KEEP_RUNNING);
    }
  }

  /**
   * Reports success once the new epoch has a leader, because only then do enough new acceptors hold
   * all earlier chosen values.
   */
  private Behavior<MembersMessage> checkForLeader(Committed done) {
    long epoch = done.epoch();
    if (isComplete(done)) {
      answer(done.change(), DONE, "");
    } else if (node.now() - done.deadline() >= 0) {
      answer(
          done.change(),
          UNKNOWN,
          "epoch " + epoch + " has begun, but no leader of it is heard" + KEEP_RUNNING);
    } else if (isRemoved(epoch)) {
      // Leaders do not contact a removed node, so a removed node has to poll the new members.
      polls.start(participation.members().nodes(), seen -> checkReportsForLeader(done, seen));
    } else {
      Duration left = Duration.ofNanos(done.deadline() - node.now());
      getContext()
          .pipeToSelf(
              node.facts().waiters().until(() -> isComplete(done) || isRemoved(epoch), left),
              (holds, failure) -> done);
    }
    return advance();
  }

  /** Whether this node has reached the epoch and, if it can, knows its leader. Thread-safe. */
  private boolean isComplete(Committed done) {
    return participation.members().epoch() >= done.epoch()
        && (done.movesSelf() || node.facts().view().leader().epoch() >= done.epoch());
  }

  /** Whether this node has reached an epoch and is no longer a member. Any thread may call this. */
  private boolean isRemoved(long epoch) {
    Members members = participation.members();
    return members.epoch() >= epoch && members.node(node.name()).isEmpty();
  }

  private void checkReportsForLeader(Committed done, Seen seen) {
    if (seen.reports().values().stream().anyMatch(report -> report.leaderEpoch() >= done.epoch())) {
      answer(done.change(), DONE, "");
    } else {
      timers.startSingleTimer(done, ASK_AGAIN);
    }
  }

  private void answer(MembersMessage.Change change, MembersMessage.Result result, String detail) {
    if (!detail.isEmpty() && !detail.equals(lastDetail)) {
      LOG.info("a change of members: {}, {}", result, detail);
    }
    lastDetail = detail;
    change.replyTo().tell(new Changed(result, participation.members(), detail));
  }
}
