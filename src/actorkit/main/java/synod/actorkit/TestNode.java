package synod.actorkit;

import akka.actor.testkit.typed.javadsl.ActorTestKit;
import akka.actor.typed.ActorRef;
import akka.actor.typed.Behavior;
import akka.actor.typed.BehaviorInterceptor;
import akka.actor.typed.TypedActorContext;
import akka.actor.typed.javadsl.Behaviors;
import java.util.Collections;
import java.util.IdentityHashMap;
import java.util.List;
import java.util.Map;
import java.util.Random;
import java.util.Set;
import java.util.SortedMap;
import java.util.TreeMap;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.atomic.AtomicReference;
import java.util.function.Function;
import synod.membership.MemberState;
import synod.membership.Members;
import synod.membership.MembershipView;
import synod.membership.NodeRecord;
import synod.membership.PeerReport;
import synod.model.Reason;
import synod.model.internal.FormatVersion;
import synod.model.request.Outcome;
import synod.node.config.NodeConfig;
import synod.node.message.AcceptorMessage;
import synod.node.message.ActorMessage;
import synod.node.message.GatewayMessage;
import synod.node.message.LearnerMessage;
import synod.node.message.MembersMessage;
import synod.node.message.ProposerMessage;
import synod.node.message.RoleMessage;
import synod.node.peer.PeerTransport;
import synod.node.peer.Peers;
import synod.node.request.Requests;
import synod.node.role.AcceptorActor;
import synod.node.role.GatewayActor;
import synod.node.role.LearnerActor;
import synod.node.role.ProposerActor;
import synod.node.role.RoleEnvironment;
import synod.node.runtime.LocalRoles;
import synod.node.runtime.NodeContext;
import synod.node.runtime.NodeDispatchers;
import synod.node.state.LogTime;
import synod.paxos.Message;
import synod.paxos.Role;
import synod.paxos.VotingRight;
import synod.storage.MemoryStorage;

/**
 * The four production role actors of one node. The node runs no membership protocol: it starts as a
 * voter of a cluster that has already formed. Only the test's thread may use it.
 */
final class TestNode {
  final NodeContext context;
  final LocalRoles roles;
  final Requests requests;
  private final TestNetwork network;
  private final Function<String, TestNode> nodes;

  /** The messages from this node to itself that were held, and have since been released. */
  private final Set<Object> released = Collections.newSetFromMap(new IdentityHashMap<>());

  TestNode(
      NodeConfig config,
      ManualScheduler clock,
      TestNetwork network,
      Function<String, TestNode> nodes) {
    this.network = network;
    this.nodes = nodes;
    MembershipView view = founded(config);
    context =
        new NodeContext(
            config,
            new MemoryStorage(view.stored(), clock),
            clock::now,
            () -> clock.now() / 1_000_000,
            new Random(config.self().name().hashCode()),
            FormatVersion.LATEST);
    context.membership().view(view);
    roles = new LocalRoles(context);
    requests =
        new Requests(
            config,
            context.state(),
            context.events(),
            clock::now,
            clock,
            (query, timeout) ->
                CompletableFuture.completedFuture(
                    new Outcome.Refused(Reason.UNAVAILABLE, "the members of a test are fixed")));
  }

  private static MembershipView founded(NodeConfig config) {
    String self = config.self().name();
    Map<String, Members.Vote> votes = new TreeMap<>();
    SortedMap<String, MembershipView.Route> peers = new TreeMap<>();
    for (var member : config.nodes()) {
      votes.put(member.name(), new Members.Vote(member.name(), 1));
      if (!member.name().equals(self)) {
        peers.put(
            member.name(), new MembershipView.Route(member.address(), true, 1, Long.MAX_VALUE));
      }
    }
    Members members = Members.founding("test", "", config.nodes(), config.quorums(), votes);
    NodeRecord stored =
        new NodeRecord(
            NodeRecord.Stage.FORMED, self, "", List.of(), members, members, 0, null, null, false);
    MemberState voting = new MemberState.Voting(VotingRight.FULL);
    return new MembershipView(
        self, voting, stored, members, members, peers, new TreeMap<>(), List.of(), 0, null);
  }

  void spawnRoles(ActorTestKit kit) {
    RoleEnvironment env =
        new RoleEnvironment(context, roles, new Peers(context, roles, new Transport()));
    AtomicReference<LogTime> logTime = new AtomicReference<>(LogTime.INITIAL);
    roles
        .learner()
        .bind(
            spawn(kit, Role.LEARNER, LearnerMessage.class, LearnerActor.create(env, logTime::set)));
    roles
        .acceptor()
        .bind(spawn(kit, Role.ACCEPTOR, AcceptorMessage.class, AcceptorActor.create(env)));
    roles
        .proposer()
        .bind(
            spawn(
                kit,
                Role.PROPOSER,
                ProposerMessage.class,
                ProposerActor.create(env, logTime::get)));
    roles.gateway().bind(spawn(kit, Role.GATEWAY, GatewayMessage.class, GatewayActor.create(env)));
  }

  private <M> ActorRef<M> spawn(
      ActorTestKit kit, Role role, Class<M> protocol, Behavior<M> behavior) {
    return kit.spawn(
        Behaviors.intercept(() -> new Loopback<>(role, protocol), behavior),
        context.name() + "-" + role.label(),
        NodeDispatchers.LOOP);
  }

  /** Subjects the messages between this node's roles, which use no transport, to the network. */
  private final class Loopback<M> extends BehaviorInterceptor<M, M> {
    private final Role role;

    Loopback(Role role, Class<M> protocol) {
      super(protocol);
      this.role = role;
    }

    @Override
    public Behavior<M> aroundReceive(
        TypedActorContext<M> actor, M message, ReceiveTarget<M> target) {
      if (message instanceof RoleMessage.FromHere here && !released.remove(here)) {
        Runnable later =
            () -> {
              released.add(here);
              roles.get(role).send(here);
            };
        if (!network.admits(context.name(), context.name(), here.message(), later)) {
          return Behaviors.same();
        }
      }
      return target.apply(actor, message);
    }
  }

  /** Carries the messages of the roles. The actors that need the other methods do not run. */
  private final class Transport implements PeerTransport {
    @Override
    public void send(String to, Role role, Message message) {
      Runnable delivery =
          () ->
              nodes
                  .apply(to)
                  .roles
                  .get(role)
                  .send(new RoleMessage.FromPeer(context.name(), message));
      if (network.admits(context.name(), to, message, delivery)) {
        delivery.run();
      }
    }

    @Override
    public void send(String to, String actor, ActorMessage message) {}

    @Override
    public void register(String actor, ActorRef<ActorMessage> ref) {}

    @Override
    public void connectTo(MembershipView view) {}

    @Override
    public void publish(PeerReport report) {}

    @Override
    public void deliverReportsTo(ActorRef<MembersMessage> actor) {}
  }
}
