package synod.node.cluster;

import akka.actor.typed.ActorRef;
import akka.actor.typed.ActorRefResolver;
import akka.actor.typed.Behavior;
import akka.actor.typed.javadsl.AbstractBehavior;
import akka.actor.typed.javadsl.ActorContext;
import akka.actor.typed.javadsl.Behaviors;
import akka.actor.typed.javadsl.Receive;
import akka.actor.typed.javadsl.TimerScheduler;
import java.time.Duration;
import java.util.ArrayList;
import java.util.Collections;
import java.util.HashSet;
import java.util.List;
import java.util.Map;
import java.util.SortedMap;
import java.util.TreeMap;
import java.util.function.Consumer;
import java.util.stream.Stream;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;
import synod.bytes.CodecException;
import synod.model.Command;
import synod.model.Result;
import synod.model.request.Operation;
import synod.model.request.Outcome;
import synod.model.request.Reply;
import synod.model.request.Request;
import synod.node.config.Members;
import synod.node.config.NodeConfig;
import synod.node.message.CborSerializable;
import synod.node.message.GatewayMessage;
import synod.node.message.MembersMessage;
import synod.node.message.MembersMessage.Changed;
import synod.node.message.MembersMessage.Report;
import synod.node.message.MembersMessage.Seen;
import synod.node.runtime.NodeContext;
import synod.node.runtime.Participation;
import synod.node.runtime.Peers;
import synod.node.runtime.RoleRef;
import synod.node.status.MemberStates;
import synod.node.status.NodeStatus;
import synod.paxos.Quorums;
import synod.paxos.Role;
import synod.store.Epoch;

/**
 * Replaces the members of the cluster, from any node: asks all of them for their progress, and
 * submits a {@link Command.Configure} if the new members can form a working quorum. Also surveys
 * the members periodically, for the log and the metrics.
 */
public final class ReconfigurationActor extends AbstractBehavior<MembersMessage> {
  public static final String NAME = "members";

  private static final Logger LOG = LoggerFactory.getLogger("synod.members");

  private static final Duration LOOK_INTERVAL = Duration.ofMillis(10);
  private static final Duration SURVEY_INTERVAL = Duration.ofSeconds(5);

  /** How long to wait for nodes that may be down. */
  private static final Duration ANSWER_TIMEOUT = Duration.ofSeconds(1);

  /** The timeout for nodes that Akka considers unreachable, which may have just returned. */
  private static final Duration UNREACHABLE_TIMEOUT = Duration.ofMillis(100);

  /** Maximum number of former members to remember, so that they learn of their removal. */
  private static final int FORMER = 8;

  private static final String KEEP_RUNNING =
      ". Leave all machines running until the members are known again";

  private enum Timer implements MembersMessage.Internal {
    LOOK,
    SURVEY
  }

  private record Answered(List<Reply> replies) implements MembersMessage.Internal {}

  private final NodeContext node;
  private final Participation participation;
  private final RoleRef<GatewayMessage> gateway;
  private final TimerScheduler<MembersMessage> timers;
  private final ActorRef<GatewayMessage.Replies> answers;

  /** Pending operations, which are polled until they are over. */
  private final List<Waiting> waiting = new ArrayList<>();

  /**
   * The actors that wait for the latest round of {@link MembersMessage.Look}; empty once it is
   * over.
   */
  private List<ActorRef<Seen>> lookers = List.of();

  /** The members that this round asks. */
  private Members lookedAt;

  private final Map<Long, Proposed> proposed = new TreeMap<>();
  private long lastId;

  /**
   * Why the last change wasn't made. Logged once, since commands that wait for a new node keep
   * retrying.
   */
  private String lastDetail = "";

  private interface Waiting {
    boolean isOver(long now);
  }

  private record Proposed(MembersMessage.Change change, long deadline) {}

  /** A question to all nodes. */
  private final class Round implements Waiting {
    private final long nonce = node.randomPositive();
    private final long began = node.now();
    private final Members members = participation.members();
    private final List<String> asked;
    private final SortedMap<String, Report> reports = new TreeMap<>();
    private final Consumer<Seen> then;

    Round(Stream<String> names, Consumer<Seen> then) {
      this.asked = names.distinct().filter(name -> members.known(name).isPresent()).toList();
      this.then = then;
      for (String name : asked) {
        if (name.equals(node.name())) {
          reports.put(name, report());
        } else {
          peer(name).tell(new MembersMessage.Ask(fingerprint(), node.name(), nonce));
        }
      }
    }

    @Override
    public boolean isOver(long now) {
      if (asked.stream().anyMatch(name -> isAwaited(name, now))) {
        return false;
      }
      then.accept(new Seen(members, Collections.unmodifiableSortedMap(reports)));
      return true;
    }

    private boolean isAwaited(String name, long now) {
      boolean isUnreachable = node.status().view().unreachable().contains(name);
      Duration timeout = isUnreachable ? UNREACHABLE_TIMEOUT : ANSWER_TIMEOUT;
      return !reports.containsKey(name) && now - began < timeout.toNanos();
    }
  }

  private ReconfigurationActor(
      ActorContext<MembersMessage> context,
      TimerScheduler<MembersMessage> timers,
      NodeContext node,
      Participation participation,
      RoleRef<GatewayMessage> gateway) {
    super(context);
    this.node = node;
    this.participation = participation;
    this.gateway = gateway;
    this.timers = timers;
    this.answers =
        context.messageAdapter(
            GatewayMessage.Replies.class, answered -> new Answered(answered.replies()));
    timers.startTimerWithFixedDelay(Timer.SURVEY, SURVEY_INTERVAL);
  }

  public static Behavior<MembersMessage> create(
      NodeContext node, Participation participation, RoleRef<GatewayMessage> gateway) {
    return Behaviors.setup(
        context ->
            Behaviors.withTimers(
                timers -> new ReconfigurationActor(context, timers, node, participation, gateway)));
  }

  @Override
  public Receive<MembersMessage> createReceive() {
    return newReceiveBuilder()
        .onMessage(MembersMessage.Look.class, this::onLookAround)
        .onMessage(MembersMessage.Change.class, this::onChange)
        .onMessage(MembersMessage.Ask.class, this::onAsk)
        .onMessage(MembersMessage.Answer.class, this::onAnswer)
        .onMessage(MembersMessage.Introduce.class, this::onIntroduce)
        .onMessage(Answered.class, this::onAnswered)
        .onMessageEquals(Timer.LOOK, this::onLook)
        .onMessageEquals(Timer.SURVEY, this::onSurvey)
        .build();
  }

  private Behavior<MembersMessage> onLook() {
    long now = node.now();
    // An operation that ends may add another one.
    List<Waiting> all = List.copyOf(waiting);
    waiting.clear();
    all.stream().filter(one -> !one.isOver(now)).forEach(waiting::add);
    if (waiting.isEmpty()) {
      timers.cancel(Timer.LOOK);
    } else if (!timers.isTimerActive(Timer.LOOK)) {
      timers.startTimerWithFixedDelay(Timer.LOOK, LOOK_INTERVAL);
    }
    return this;
  }

  private Behavior<MembersMessage> await(Waiting one) {
    waiting.add(one);
    return onLook();
  }

  // The nodes' progress

  /** Concurrent requests share one round, so that many cost no more than one. */
  private Behavior<MembersMessage> onLookAround(MembersMessage.Look look) {
    if (!lookers.isEmpty() && lookedAt == participation.members()) {
      lookers.add(look.replyTo());
      return this;
    }
    List<ActorRef<Seen>> together = new ArrayList<>(List.of(look.replyTo()));
    lookers = together;
    lookedAt = participation.members();
    return await(
        new Round(
            lookedAt.nodes().stream().map(NodeConfig.Node::name),
            seen -> {
              together.forEach(one -> one.tell(seen));
              together.clear();
            }));
  }

  private Behavior<MembersMessage> onSurvey() {
    // Until the cluster has formed, no disk has a vote.
    return node.status().view().membership() == NodeStatus.Membership.FORMING
        ? this
        : await(
            new Round(
                participation.members().nodes().stream().map(NodeConfig.Node::name), this::show));
  }

  private void show(Seen seen) {
    if (seen.isOutdated(node.config())) {
      return; // a node that is catching up would warn about outdated members
    }
    MemberStates states = MemberStates.of(seen);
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
    if (question.fingerprint().equals(fingerprint())
        && participation.members().known(question.from()).isPresent()) {
      peer(question.from())
          .tell(new MembersMessage.Answer(fingerprint(), node.name(), question.nonce(), report()));
    }
    return this;
  }

  private Report report() {
    NodeStatus.View view = node.status().view();
    boolean isSound =
        Stream.of(Role.ACCEPTOR, Role.LEARNER)
            .map(view.roles()::get)
            .allMatch(role -> role != null && role.state() != NodeStatus.RoleState.FAILED);
    Members members = participation.members();
    return new Report(
        node.storage().disk(),
        members.epoch(),
        // The learner enters an epoch at once, but updates the status only after its current batch.
        Math.max(view.appliedSlot(), members.from() - 1),
        isSound,
        participation.isVoter(),
        view.leader().epoch());
  }

  private Behavior<MembersMessage> onAnswer(MembersMessage.Answer answer) {
    if (answer.fingerprint().equals(fingerprint())) {
      for (Waiting one : waiting) {
        if (one instanceof Round round && round.nonce == answer.nonce()) {
          round.reports.put(answer.from(), answer.report());
        }
      }
    }
    return onLook();
  }

  private Behavior<MembersMessage> onIntroduce(MembersMessage.Introduce question) {
    ActorRefResolver.get(getContext().getSystem())
        .<CborSerializable>resolveActorRef(question.replyTo())
        .tell(RunningCluster.of(node.config(), participation.members()));
    return this;
  }

  // Changes

  private Behavior<MembersMessage> onChange(MembersMessage.Change change) {
    List<String> problems = MembersCheck.problems(change.nodes());
    if (!problems.isEmpty()) {
      return answer(change, MembersMessage.Result.INVALID, String.join("; ", problems));
    }

    long deadline = node.now() + change.timeout().toNanos();
    Stream<String> names = change.nodes().stream().map(NodeConfig.Node::name);
    // Read now, like the reports, since waiting for a dead node would make them look outdated.
    long chosen = node.status().view().progress().chosenSlot();
    return await(new Round(names, seen -> propose(change, seen, chosen, deadline)));
  }

  /**
   * @param chosen the highest slot known to be chosen when the nodes were asked
   */
  private void propose(MembersMessage.Change change, Seen seen, long chosen, long deadline) {
    Members present = seen.members();
    if (present.epoch() < change.from()) {
      answer(
          change,
          MembersMessage.Result.REFUSED,
          node.name() + " hasn't heard of epoch " + change.from() + " yet");
      return;
    }
    if (present.epoch() != change.from()) {
      answer(change, MembersMessage.Result.OTHER_EPOCH, "the members have changed meanwhile");
      return;
    }
    Members next;
    byte[] bytes;
    try {
      next = next(change, seen);
      bytes = next.encode(participation.clusterId());
      // Check that the entry can be decoded: an unreadable entry would stop every node permanently.
      Members.of(new Epoch(change.from() + 1, 1, bytes), node.config(), participation.clusterId());
    } catch (IllegalArgumentException | CodecException e) {
      answer(change, MembersMessage.Result.INVALID, e.getMessage());
      return;
    }
    long highest =
        seen.reports().values().stream().mapToLong(Report::applied).reduce(chosen, Math::max);
    String objection = MembersCheck.objection(next, seen, highest);
    if (!objection.isEmpty()) {
      answer(change, MembersMessage.Result.REFUSED, objection);
      return;
    }
    proposed.put(++lastId, new Proposed(change, deadline));
    Command command = new Command.Configure(change.from(), bytes);
    long millis = Math.max(1, Duration.ofNanos(deadline - node.now()).toMillis());
    Request request = new Request(lastId, new Operation.Write(command), null, millis);
    gateway.tell(new GatewayMessage.Requests(List.of(request), answers));
  }

  private Members next(MembersMessage.Change change, Seen seen) {
    List<String> acceptors =
        change.nodes().stream()
            .filter(each -> each.roles().contains(Role.ACCEPTOR))
            .map(NodeConfig.Node::name)
            .toList();
    Quorums before = seen.members().quorums();
    int majority = acceptors.size() / 2 + 1;
    boolean isSameSize = acceptors.size() == before.size();
    int phase1 = isSameSize ? before.phase1() : majority;
    int phase2 = isSameSize ? before.phase2() : majority;
    SortedMap<String, String> disks = new TreeMap<>();
    for (String acceptor : acceptors) {
      Report report = seen.reports().get(acceptor);
      String now = report == null ? seen.members().disks().get(acceptor) : report.disk();
      String disk = change.disks().getOrDefault(acceptor, now);
      if (disk != null) {
        disks.put(acceptor, disk);
      }
    }
    if (new HashSet<>(disks.values()).size() < disks.size()) {
      throw new IllegalArgumentException("two acceptors have the same disk: " + disks);
    }
    List<NodeConfig.Node> former =
        Stream.concat(seen.members().nodes().stream(), seen.members().former().stream())
            .filter(old -> change.nodes().stream().noneMatch(one -> one.name().equals(old.name())))
            .limit(FORMER)
            .toList();
    return new Members(
        change.from() + 1,
        0,
        change.nodes(),
        former,
        List.of(),
        new Quorums(
            acceptors,
            change.phase1() == 0 ? phase1 : change.phase1(),
            change.phase2() == 0 ? phase2 : change.phase2()),
        disks);
  }

  private Behavior<MembersMessage> onAnswered(Answered answered) {
    answered.replies().forEach(reply -> onReply(proposed.remove(reply.id()), reply.outcome()));
    return this;
  }

  private Behavior<MembersMessage> onReply(Proposed done, Outcome outcome) {
    if (outcome instanceof Outcome.Written written
        && written.result() instanceof Result.Configured configured) {
      return await(now -> hasLeader(done, configured.epoch(), now));
    } else if (outcome instanceof Outcome.Written) {
      return answer(
          done.change(),
          MembersMessage.Result.OTHER_EPOCH,
          "somebody else has changed the members at the same time");
    } else if (outcome instanceof Outcome.Refused refused) {
      return answer(done.change(), MembersMessage.Result.REFUSED, refused.detail());
    }
    return answer(
        done.change(),
        MembersMessage.Result.UNKNOWN,
        "no answer in time: the change may still take effect" + KEEP_RUNNING);
  }

  /**
   * Only when the new epoch has a leader do enough new acceptors hold all earlier chosen values.
   */
  private boolean hasLeader(Proposed done, long epoch, long now) {
    Members members = participation.members();
    if (members.epoch() >= epoch && node.status().view().leader().epoch() >= epoch) {
      answer(done.change(), MembersMessage.Result.DONE, "");
      return true;
    } else if (now - done.deadline() >= 0) {
      answer(
          done.change(),
          MembersMessage.Result.UNKNOWN,
          "epoch " + epoch + " has begun, but no leader of it is heard" + KEEP_RUNNING);
      return true;
    } else if (members.epoch() >= epoch && members.node(node.name()).isEmpty()) {
      // Leaders do not contact a removed node, so it has to ask.
      waiting.add(askForLeader(done, epoch));
      return true;
    }
    return false;
  }

  private Round askForLeader(Proposed done, long epoch) {
    return new Round(
        participation.members().nodes().stream().map(NodeConfig.Node::name),
        seen -> {
          if (seen.reports().values().stream().anyMatch(one -> one.leaderEpoch() >= epoch)) {
            answer(done.change(), MembersMessage.Result.DONE, "");
          } else {
            waiting.add(later -> hasLeader(done, epoch, later));
          }
        });
  }

  private Behavior<MembersMessage> answer(
      MembersMessage.Change change, MembersMessage.Result result, String detail) {
    if (!detail.isEmpty() && !detail.equals(lastDetail)) {
      getContext().getLog().info("a change of members: {}, {}", result, detail);
    }
    lastDetail = detail;
    change.replyTo().tell(new Changed(result, participation.members(), detail));
    return this;
  }

  private String fingerprint() {
    return node.config().fingerprint();
  }

  private ActorRef<CborSerializable> peer(String name) {
    return ActorRefResolver.get(getContext().getSystem())
        .resolveActorRef(
            Peers.systemPath(
                node.config(), participation.members().known(name).orElseThrow(), NAME));
  }
}
