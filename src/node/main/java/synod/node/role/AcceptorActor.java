package synod.node.role;

import static akka.actor.typed.javadsl.Behaviors.supervise;

import akka.actor.typed.Behavior;
import akka.actor.typed.SupervisorStrategy;
import akka.actor.typed.javadsl.Receive;
import java.util.List;
import java.util.Optional;
import java.util.function.Supplier;
import org.jspecify.annotations.Nullable;
import synod.membership.MembershipView;
import synod.node.health.NodeEvent;
import synod.node.message.AcceptorMessage;
import synod.node.message.RoleProtocol;
import synod.node.state.NodeFacts;
import synod.paxos.Effect;
import synod.paxos.InvariantViolation;
import synod.paxos.Message;
import synod.paxos.ProtocolEvent;
import synod.paxos.Role;
import synod.paxos.acceptor.Acceptor;
import synod.storage.file.StorageFailure;

/**
 * The Paxos acceptor: answers prepare and accept requests using the {@link Acceptor} core. A
 * promise or vote is sent only after its record is durable, and a restart recovers both from the
 * log.
 */
public final class AcceptorActor extends RoleActor {

  private final Acceptor acceptor;
  private final BlockingWork work = new BlockingWork(false);

  /**
   * Returns the supervised actor. It is restarted after a failure, unless it can no longer trust
   * its log, in which case it must not vote again.
   */
  public static Behavior<AcceptorMessage> create(RoleEnvironment env) {
    Behavior<AcceptorMessage> actor =
        RoleIncarnation.create(env, Role.ACCEPTOR, AcceptorActor::new);
    actor = supervise(actor).onFailure(InvariantViolation.class, SupervisorStrategy.stop());
    actor = supervise(actor).onFailure(StorageFailure.class, SupervisorStrategy.stop());
    return supervise(actor).onFailure(Exception.class, RoleActor.RESTART);
  }

  /** Recovers the promise and the votes from the log. Runs at every start and restart. */
  private AcceptorActor(RoleIncarnation incarnation) {
    super(incarnation);

    this.acceptor =
        new Acceptor(node.name(), node.paxos(), node.storage().acceptorLog(), node.now());
    enterEpoch();
    acceptor.setLowSpace(node.facts().view().lowSpace());
  }

  @Override
  public Receive<RoleProtocol> createReceive() {
    return newRoleReceiveBuilder()
        .onMessage(AcceptorMessage.SpaceChanged.class, this::onSpaceChanged)
        .build();
  }

  private Behavior<RoleProtocol> onSpaceChanged(AcceptorMessage.SpaceChanged space) {
    acceptor.setLowSpace(space.low());
    return proceed();
  }

  @Override
  void resumed() {
    ProtocolEvent recovered =
        new ProtocolEvent.AcceptorRecovered(acceptor.promised(), acceptor.lastSlot());
    node.events().publish(new NodeEvent.Protocol(node.name(), Role.ACCEPTOR, recovered));
  }

  /** Answers a prepare or accept request, on a storage thread if the log has to be read. */
  @Override
  List<Effect> onPaxos(String from, Message message, long now) {
    return work.doOrDefer(
        () -> acceptor.readsLog(message), () -> acceptor.receive(from, message, now));
  }

  @Override
  @Nullable Supplier<List<Effect>> takeBlocking() {
    return work.take();
  }

  @Override
  long heldValueBytes() {
    return acceptor.pendingBytes();
  }

  @Override
  boolean wantsFlush() {
    return acceptor.wantsFlush();
  }

  @Override
  List<Effect> flush(long now) {
    return work.doOrDefer(BlockingWork.NEVER, () -> acceptor.flush(now));
  }

  @Override
  List<Effect> membersChanged(long now) {
    return work.doOrDefer(
        BlockingWork.NEVER,
        () ->
            enterEpoch()
                .map(early -> onPaxos(early.ballot().proposer(), early, now))
                .orElse(List.of()));
  }

  /**
   * Enters the current epoch. Returns the prepare request, if any, that arrived before the epoch
   * began and can now be handled.
   */
  private Optional<Message.Prepare> enterEpoch() {
    MembershipView view = node.membership().view();
    acceptor.guard(view.guardedUpTo());
    return acceptor.enter(view.configuration(), view.state().right());
  }

  @Override
  void persisted(long id) {
    acceptor.persisted(id);
  }

  /** Publishes the acceptor's promise and progress in the node's facts. */
  @Override
  void publish() {
    node.load().acceptor(acceptor.lastSlot() - acceptor.trimmedBelow() + 1);
    NodeFacts.View seen = node.facts().view();
    if (acceptor.lastSlot() != seen.progress().acceptedSlot()
        || acceptor.trimmedBelow() != seen.progress().trimmedBelow()
        || !acceptor.promised().equals(seen.promised())) {
      node.facts()
          .update(
              view ->
                  view.withAcceptor(
                      acceptor.promised(), acceptor.trimmedBelow(), acceptor.lastSlot()));
    }
  }
}
