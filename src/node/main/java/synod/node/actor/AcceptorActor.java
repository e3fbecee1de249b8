package synod.node.actor;

import static akka.actor.typed.javadsl.Behaviors.supervise;

import akka.actor.typed.Behavior;
import akka.actor.typed.SupervisorStrategy;
import java.util.List;
import java.util.Optional;
import java.util.function.Supplier;
import synod.node.message.AcceptorMessage;
import synod.node.runtime.NodeContext;
import synod.node.runtime.Participation;
import synod.node.runtime.RoleEnvironment;
import synod.node.status.NodeEvent;
import synod.node.status.NodeStatus;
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
public final class AcceptorActor implements RoleHandler<AcceptorMessage> {
  private final NodeContext node;
  private final Participation participation;
  private final Acceptor acceptor;
  private final BlockingWork work = new BlockingWork(false);

  /**
   * Returns the supervised actor. It is restarted after a failure, unless it can no longer trust
   * its log, in which case it must not vote again.
   */
  public static Behavior<AcceptorMessage> create(RoleEnvironment env) {
    Behavior<AcceptorMessage> actor =
        RoleActor.create(env, Role.ACCEPTOR, AcceptorMessage.class, () -> new AcceptorActor(env));
    actor = supervise(actor).onFailure(InvariantViolation.class, SupervisorStrategy.stop());
    actor = supervise(actor).onFailure(StorageFailure.class, SupervisorStrategy.stop());
    return supervise(actor).onFailure(Exception.class, RoleActor.RESTART);
  }

  /** Recovers the promise and the votes from the log. Runs at every start and restart. */
  private AcceptorActor(RoleEnvironment env) {
    this.node = env.node();
    this.participation = env.participation();
    this.acceptor =
        new Acceptor(
            node.name(),
            node.config().has(Role.LEARNER),
            node.paxos(),
            node.storage().acceptorLog(),
            node.now());
    enterEpoch();
    acceptor.setLowSpace(node.status().view().lowSpace());
  }

  @Override
  public void resumed() {
    ProtocolEvent recovered =
        new ProtocolEvent.AcceptorRecovered(acceptor.promised(), acceptor.lastSlot());
    node.events().publish(new NodeEvent.Protocol(node.name(), Role.ACCEPTOR, recovered));
  }

  /** Answers a prepare or accept request, on a storage thread if the log has to be read. */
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
  public List<Effect> membersChanged(long now) {
    return work.doOrDefer(
        BlockingWork.NEVER,
        () ->
            enterEpoch()
                .map(early -> receive(early.ballot().proposer(), early, now))
                .orElse(List.of()));
  }

  /**
   * Enters the current epoch. Returns the prepare request, if any, that arrived before the epoch
   * began and can now be handled.
   */
  private Optional<Message.Prepare> enterEpoch() {
    return acceptor.enter(
        participation.members().configuration(),
        participation.isVoter() && participation.isDiskConfirmed());
  }

  @Override
  public void persisted(long id) {
    acceptor.persisted(id);
  }

  /** Publishes the acceptor's promise and progress in the node's status. */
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
