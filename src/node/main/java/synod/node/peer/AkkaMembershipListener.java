package synod.node.peer;

import akka.actor.Address;
import akka.actor.AddressFromURIString;
import akka.actor.typed.ActorRef;
import akka.actor.typed.Behavior;
import akka.actor.typed.javadsl.AbstractBehavior;
import akka.actor.typed.javadsl.ActorContext;
import akka.actor.typed.javadsl.Adapter;
import akka.actor.typed.javadsl.Behaviors;
import akka.actor.typed.javadsl.Receive;
import akka.actor.typed.javadsl.TimerScheduler;
import akka.cluster.Cluster;
import akka.cluster.ClusterEvent;
import akka.cluster.Member;
import akka.cluster.MemberStatus;
import java.time.Duration;
import java.util.List;
import java.util.Set;
import java.util.TreeSet;
import java.util.concurrent.CompletableFuture;
import java.util.function.Supplier;
import java.util.stream.Stream;
import synod.membership.Members;
import synod.node.health.NodeEvent;
import synod.node.health.Reachability;
import synod.node.runtime.NodeContext;
import synod.node.state.NodeFacts;

/**
 * Joins the Akka cluster and publishes its membership in the node's status. The membership is only
 * informational: nothing in the protocol depends on it. Joining is expensive, so it waits until the
 * node is ready.
 */
public final class AkkaMembershipListener extends AbstractBehavior<AkkaMembershipListener.Command> {
  /** The time after which a node joins although it is not ready, for example without a quorum. */
  private static final Duration READY_WITHIN = Duration.ofSeconds(5);

  /** The time that the first requests have to themselves. */
  private static final Duration JOIN_DELAY = Duration.ofSeconds(1);

  /** The messages that this actor sends to itself. */
  public sealed interface Command {}

  private enum Step implements Command {
    READY,
    JOIN,
    /** Akka's view or Synod's members have changed. */
    CHANGED
  }

  private record AkkaState(ClusterEvent.CurrentClusterState state) implements Command {}

  private final TimerScheduler<Command> timers;
  private final NodeContext node;
  private final Supplier<Members> members;
  private final List<String> configuredSeeds;
  private final Cluster cluster;
  private final ActorRef<ClusterEvent.CurrentClusterState> states;
  private CompletableFuture<Boolean> membersChanged = new CompletableFuture<>();

  private AkkaMembershipListener(
      ActorContext<Command> context,
      TimerScheduler<Command> timers,
      NodeContext node,
      Supplier<Members> members,
      List<String> seeds) {
    super(context);
    this.timers = timers;
    this.node = node;
    this.members = members;
    configuredSeeds = seeds;
    cluster = Cluster.get(context.getSystem());
    states = context.messageAdapter(ClusterEvent.CurrentClusterState.class, AkkaState::new);
    context.pipeToSelf(
        node.facts().waiters().until(() -> node.facts().view().ready(), READY_WITHIN),
        (isReady, failure) -> Step.READY);
  }

  /**
   * The peer port must already forward Akka's connections: a peer that knows this process but
   * cannot connect to it may quarantine it.
   *
   * @param seeds the addresses of the configured seed nodes
   */
  public static Behavior<Command> create(
      NodeContext node, Supplier<Members> members, List<String> seeds) {
    return Behaviors.setup(
        context ->
            Behaviors.withTimers(
                timers -> new AkkaMembershipListener(context, timers, node, members, seeds)));
  }

  @Override
  public Receive<Command> createReceive() {
    return newReceiveBuilder()
        .onMessageEquals(Step.READY, this::onReady)
        .onMessageEquals(Step.JOIN, this::onJoin)
        .onMessageEquals(Step.CHANGED, this::onChanged)
        .onMessage(AkkaState.class, this::onState)
        .build();
  }

  private Behavior<Command> onReady() {
    timers.startSingleTimer(Step.JOIN, JOIN_DELAY);
    return this;
  }

  private Behavior<Command> onJoin() {
    if (!node.facts().view().stopping()) {
      var events =
          getContext().messageAdapter(ClusterEvent.ClusterDomainEvent.class, event -> Step.CHANGED);
      cluster.subscribe(
          Adapter.toClassic(events),
          ClusterEvent.initialStateAsEvents(),
          ClusterEvent.MemberEvent.class,
          ClusterEvent.ReachabilityEvent.class);
      cluster.joinSeedNodes(seeds().stream().map(AddressFromURIString::parse).toList());
    }
    return this;
  }

  /**
   * Returns the seed nodes, followed by the other members. A rolling restart stops the second seed
   * before the first has joined, which would found a second Akka cluster if it asked only seeds.
   */
  private List<String> seeds() {
    Members present = members.get();
    // After a membership change, the configured seed nodes may have been replaced.
    Stream<String> first = present.epoch() == 0 ? configuredSeeds.stream() : Stream.empty();
    String name = node.config().clusterName();
    return Stream.concat(first, present.nodes().stream().map(member -> member.akkaAddress(name)))
        .distinct()
        .toList();
  }

  /** Asks for the state, because {@link Cluster#state} may not reflect the latest event yet. */
  private Behavior<Command> onChanged() {
    cluster.sendCurrentClusterState(Adapter.toClassic(states));
    return this;
  }

  private Behavior<Command> onState(AkkaState akka) {
    Members known = members.get();
    boolean isCurrent = isCurrent(known);
    show(known, akka.state());
    if (isCurrent) {
      forgetFormerMembers(known, akka.state());
    }
    ActorRef<Command> self = getContext().getSelf();
    membersChanged.cancel(false);
    membersChanged =
        node.facts()
            .waiters()
            .until(
                () ->
                    !members.get().nodes().equals(known.nodes()) || isCurrent(known) != isCurrent);
    membersChanged.thenRun(() -> self.tell(Step.CHANGED));
    return this;
  }

  private boolean isCurrent(Members known) {
    NodeFacts.View view = node.facts().view();
    return view.leadership().isHeard() && view.leader().epoch() == known.epoch();
  }

  /**
   * Marks unreachable former members as down, because they would keep new nodes from fully joining.
   * Akka bans a downed process permanently. A node therefore marks others as down only while it is
   * in contact with the current leader, and thus knows the current members.
   */
  private void forgetFormerMembers(Members known, ClusterEvent.CurrentClusterState state) {
    for (Member member : state.getUnreachable()) {
      boolean hasLeft =
          known.former().stream().anyMatch(former -> isAt(former, member.address()))
              && known.nodes().stream().noneMatch(present -> isAt(present, member.address()));
      if (hasLeft && member.status() != MemberStatus.down()) {
        cluster.down(member.address());
      }
    }
  }

  private static boolean isAt(synod.membership.Member node, Address address) {
    return node.akkaAddress(address.system()).equals(address.toString());
  }

  private void show(Members known, ClusterEvent.CurrentClusterState state) {
    Set<String> up = new TreeSet<>();
    for (Member member : state.getMembers()) {
      if (member.status().equals(MemberStatus.up())) {
        up.add(name(known, member));
      }
    }
    Set<String> unreachable = new TreeSet<>();
    state.getUnreachable().forEach(member -> unreachable.add(name(known, member)));
    var now = new Reachability(Set.copyOf(up), Set.copyOf(unreachable));
    if (!now.equals(node.status().akka())) {
      node.status().akka(now);
      node.events().publish(new NodeEvent.MembershipChanged(node.name(), up, unreachable));
    }
  }

  private static String name(Members known, Member member) {
    Address address = member.address();
    return Stream.concat(known.nodes().stream(), known.former().stream())
        .filter(peer -> isAt(peer, address))
        .map(peer -> peer.name())
        .findFirst()
        .orElse(address.toString());
  }
}
