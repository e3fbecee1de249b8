package synod.node.actor;

import static akka.actor.typed.javadsl.Behaviors.supervise;

import akka.actor.typed.Behavior;
import akka.actor.typed.SupervisorStrategy;
import java.util.List;
import java.util.Optional;
import java.util.function.Supplier;
import synod.node.message.AcceptorMessage;
import synod.node.runtime.LocalRoles;
import synod.node.runtime.NodeContext;
import synod.node.runtime.Participation;
import synod.node.runtime.Peers;
import synod.node.status.NodeStatus;
import synod.paxos.Effect;
import synod.paxos.InvariantViolation;
import synod.paxos.Message;
import synod.paxos.Role;
import synod.paxos.acceptor.Acceptor;
import synod.storage.file.StorageFailure;

/**
 * The Paxos acceptor: answers prepare and accept requests using the {@link Acceptor} core. A
 * promise or vote is sent only after its record is durable, and a restart recovers both from the
 * log.
 */
public final class AcceptorActor implements RoleHandler<AcceptorMessage> {
  private final NodeContext node;
  private final Participation participation;
  private final Acceptor acceptor;
  private final BlockingWork work = new BlockingWork(false);

  /** Returns the supervised actor. An acceptor that cannot trust its log must not vote again. */
  public static Behavior<AcceptorMessage> create(
      NodeContext node, LocalRoles roles, Participation participation, Peers peers) {
    Supplier<RoleHandler<AcceptorMessage>> recover = () -> new AcceptorActor(node, participation);
    var actor =
        RoleActor.create(
            node,
            roles.lifecycle(Role.ACCEPTOR),
            participation,
            peers,
            AcceptorMessage.class,
            recover);
    actor = supervise(actor).onFailure(InvariantViolation.class, SupervisorStrategy.stop());
    actor = supervise(actor).onFailure(StorageFailure.class, SupervisorStrategy.stop());
    return supervise(actor).onFailure(Exception.class, RoleActor.RESTART);
  }

  AcceptorActor(NodeContext node, Participation participation) {
    this.node = node;
    this.participation = participation;
    this.acceptor =
        new Acceptor(
            node.name(),
            node.config().has(Role.LEARNER),
            node.paxos(),
            node.storage().acceptorLog(),
            node.now());
    enter();
    acceptor.setLowSpace(node.status().view().lowSpace());
  }

  /** Enters the current epoch. Returns a prepare that arrived too early and can be handled now. */
  private Optional<Message.Prepare> enter() {
    return acceptor.enter(
        participation.members().configuration(),
        participation.isVoter() && participation.isDiskConfirmed());
  }

  @Override
  public List<Effect> membersChanged(long now) {
    return work.doOrDefer(
        BlockingWork.NEVER,
        () ->
            enter().map(early -> receive(early.ballot().proposer(), early, now)).orElse(List.of()));
  }

  @Override
  public List<Effect> receive(String from, Message message, long now) {
    return work.doOrDefer(
        () -> acceptor.readsLog(message), () -> acceptor.receive(from, message, now));
  }

  @Override
  public Supplier<List<Effect>> takeBlocking() {
    return work.take();
  }

  @Override
  public boolean wantsFlush() {
    return acceptor.wantsFlush();
  }

  @Override
  public List<Effect> flush(long now) {
    return work.doOrDefer(BlockingWork.NEVER, () -> acceptor.flush(now));
  }

  @Override
  public List<Effect> onMessage(AcceptorMessage message, long now) {
    if (message instanceof AcceptorMessage.SpaceChanged space) {
      acceptor.setLowSpace(space.low());
      return List.of();
    }
    return RoleHandler.super.onMessage(message, now);
  }

  @Override
  public void persisted(long id) {
    acceptor.persisted(id);
  }

  @Override
  public void settle() {
    node.status().load().acceptor(acceptor.lastSlot() - acceptor.trimmedBelow() + 1);
    NodeStatus.View seen = node.status().view();
    if (acceptor.lastSlot() != seen.progress().acceptedSlot()
        || !acceptor.promised().equals(seen.promised())) {
      node.status().update(view -> view.withAcceptor(acceptor.promised(), acceptor.lastSlot()));
    }
  }
}
