package synod.node.role;

import static akka.actor.typed.javadsl.Behaviors.supervise;

import akka.Done;
import akka.actor.typed.ActorRef;
import akka.actor.typed.Behavior;
import akka.actor.typed.SupervisorStrategy;
import akka.actor.typed.javadsl.Receive;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.function.Supplier;
import synod.bytes.CodecException;
import synod.concurrent.Causes;
import synod.log.Log;
import synod.node.message.ProposerMessage;
import synod.node.message.RoleMessage;
import synod.node.message.RoleProtocol;
import synod.node.peer.Peers;
import synod.node.state.LogTime;
import synod.paxos.Configuration;
import synod.paxos.Effect;
import synod.paxos.InvariantViolation;
import synod.paxos.Message;
import synod.paxos.Role;
import synod.paxos.ValueInspector;
import synod.paxos.proposer.Proposer;
import synod.storage.file.StorageFailure;
import synod.store.log.CommandCodec;
import synod.store.log.EntryCodec;
import synod.store.log.LogClock;

/**
 * The Paxos proposer: campaigns for leadership and, as leader, gets the gateways' commands chosen,
 * using the {@link Proposer} core. Its round is durable, so a restart never reuses a ballot.
 */
public final class ProposerActor extends RoleActor {
  private static final Log LOG = Log.of(ProposerActor.class);

  private final Peers peers;
  private final Proposer proposer;
  private final boolean campaignsEarly;

  /** Whether the node's facts show this proposer as the leader. */
  private boolean wasLeading;

  /** The actors to notify when the leadership transfer has succeeded or failed. */
  private final List<ActorRef<Done>> awaitingHandOver = new ArrayList<>();

  /** The stop that the chaos scheduler has ordered for the next proposal, if any. */
  private Optional<RoleMessage.Stop> plannedStop = Optional.empty();

  /**
   * Returns the supervised actor. It is restarted after a failure, unless it can no longer record
   * its round, in which case it could reuse a ballot.
   *
   * @param logTime the log time of the local replica; timestamps of new entries continue from that
   *     time
   */
  public static Behavior<ProposerMessage> create(RoleEnvironment env, Supplier<LogTime> logTime) {
    Behavior<ProposerMessage> actor =
        RoleIncarnation.create(
            env, Role.PROPOSER, incarnation -> new ProposerActor(incarnation, logTime));
    actor = supervise(actor).onFailure(InvariantViolation.class, SupervisorStrategy.stop());
    actor = supervise(actor).onFailure(StorageFailure.class, SupervisorStrategy.stop());
    return supervise(actor).onFailure(Exception.class, RoleActor.RESTART);
  }

  /** Recovers the last round from the log. Runs at every start and restart. */
  private ProposerActor(RoleIncarnation incarnation, Supplier<LogTime> logTime) {
    super(incarnation);
    RoleEnvironment env = incarnation.env();
    this.peers = env.peers();
    Configuration configuration = node.membership().view().configuration();
    long round = node.storage().round();
    this.campaignsEarly = round > 0 || configuration.proposers().headSet(node.name()).isEmpty();
    this.proposer =
        new Proposer(
            node.name(),
            node.incarnation(),
            round,
            configuration,
            node.paxos(),
            () ->
                new LogClock(
                        () -> logTime.get().millis(), this::progressTime, node.random().nextLong())
                    ::entry,
            ValueInspector.inPrimaryOrder(EntryCodec::endsEpoch),
            bound -> node.random().nextLong(bound),
            node.now());
    proposer.guard(node.membership().view().guardedUpTo(), node.now());
  }

  private long progressTime() {
    return proposer.clock().read(node.now());
  }

  @Override
  public Receive<RoleProtocol> createReceive() {
    return newRoleReceiveBuilder()
        .onMessage(ProposerMessage.HandOver.class, this::onHandOver)
        .onMessage(ProposerMessage.LearnerWentBack.class, this::onLearnerWentBack)
        .onMessage(ProposerMessage.StopAfterProposing.class, this::onStopAfterProposing)
        .build();
  }

  private Behavior<RoleProtocol> onHandOver(ProposerMessage.HandOver handOver) {
    awaitingHandOver.add(handOver.replyTo());
    return perform(proposer.handOver(node.now()));
  }

  private Behavior<RoleProtocol> onLearnerWentBack(ProposerMessage.LearnerWentBack unused) {
    throw new IntendedRestart("the learner has lost its latest commits");
  }

  private Behavior<RoleProtocol> onStopAfterProposing(ProposerMessage.StopAfterProposing stop) {
    plannedStop = Optional.of(new RoleMessage.Stop(stop.downtime()));
    return proceed();
  }

  /**
   * The proposers of a new cluster all start at the same moment. If they all campaigned early, a
   * second ballot would often depose the first leader. A proposer that has never campaigned
   * therefore waits for a whole election timeout, unless it is the first by name.
   */
  @Override
  void resumed() {
    if (campaignsEarly) {
      proposer.start(node.now());
    }
  }

  @Override
  List<Effect> onPaxos(String from, Message message, long now) {
    if (message instanceof Message.Submit submit && proposer.phase() == Proposer.Phase.LEADING) {
      try {
        CommandCodec.requireApplicable(submit.commands(), node.formatVersion());
      } catch (CodecException e) {
        return refuse(from, submit, Causes.message(e));
      }
    }
    return proposer.receive(from, message, now);
  }

  /** Refuses commands that would permanently stop every replica if the commands reached the log. */
  private static List<Effect> refuse(String gateway, Message.Submit submit, String problem) {
    LOG.warn(
        "commands from the gateway of {} are refused, since no replica could apply them: {}",
        gateway,
        problem);
    return List.of(
        new Effect.Send(
            gateway,
            Role.GATEWAY,
            new Message.Unusable(submit.incarnation(), submit.id(), problem)));
  }

  @Override
  List<Effect> membersChanged(long now) {
    return proposer.guard(node.membership().view().guardedUpTo(), now);
  }

  @Override
  boolean wantsFlush() {
    return proposer.wantsFlush();
  }

  @Override
  List<Effect> flush(long now) {
    return proposer.flush(now);
  }

  @Override
  List<Effect> tick(long now) {
    List<Effect> effects = proposer.tick(now);
    // Update the acceptors' progress here so that it stays current while the leader is idle.
    node.load().contacts(proposer.contacts(now));
    return effects;
  }

  @Override
  long wakeUpAt() {
    return proposer.wakeUpAt();
  }

  @Override
  void persisted(long id) {
    proposer.persisted(id);
  }

  /** Publishes the proposer's load and leadership. */
  @Override
  void publish() {
    if (!proposer.isHandingOver()) {
      finishHandOver();
    }
    node.load().proposer(proposer.submissionsQueued(), proposer.slotsInFlight());
    node.load().electionTimer(proposer.electionTimer());
    boolean leads = proposer.phase() == Proposer.Phase.LEADING;
    if (plannedStop.isPresent() && (!leads || proposer.slotsInFlight() > 0)) {
      if (leads) {
        // The votes for a slot that was proposed in this turn arrive after this message.
        getContext().getSelf().tell(plannedStop.get());
      }
      plannedStop = Optional.empty();
    }
    if (leads != wasLeading || proposer.leader().isAbove(node.facts().view().leader())) {
      boolean isElected = leads && !wasLeading;
      wasLeading = leads;
      if (!leads) {
        node.load().contacts(Map.of());
      }
      node.facts().update(view -> view.withProposer(proposer.leader(), leads, isElected));
    }
  }

  private void finishHandOver() {
    awaitingHandOver.forEach(caller -> caller.tell(Done.done()));
    awaitingHandOver.clear();
  }

  @Override
  void close() {
    for (Effect effect : proposer.stop()) {
      if (effect instanceof Effect.Send send) {
        peers.send(send.node(), send.role(), send.message());
      }
    }
    finishHandOver();
    node.load().proposer(0, 0);
    node.load().electionTimer(Optional.empty());
    node.load().contacts(Map.of());
    node.facts().update(view -> view.withProposer(view.leader(), false, false));
  }
}
