package synod.node.actor;

import java.util.List;
import java.util.Optional;
import java.util.function.Supplier;
import synod.node.message.RoleMessage;
import synod.node.runtime.NodeContext;
import synod.node.status.NodeStatus;
import synod.paxos.Effect;
import synod.paxos.Message;
import synod.paxos.Role;
import synod.paxos.acceptor.Acceptor;

/** One incarnation of this node's acceptor. */
public final class AcceptorShell implements RoleShell {
  private final NodeContext node;
  private final Acceptor acceptor;
  private final BlockingWork work = new BlockingWork(false);

  public AcceptorShell(NodeContext node) {
    this.node = node;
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

  /**
   * @return a prepare that came too early, to be received now
   */
  private Optional<Message.Prepare> enter() {
    return acceptor.enter(node.members().configuration(), node.isVoter() && node.isDiskConfirmed());
  }

  @Override
  public List<Effect> membersChanged(long now) {
    return work.doOrLeave(
        BlockingWork.NEVER,
        () ->
            enter().map(early -> receive(early.ballot().proposer(), early, now)).orElse(List.of()));
  }

  @Override
  public List<Effect> receive(String from, Message message, long now) {
    return work.doOrLeave(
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
    return work.doOrLeave(BlockingWork.NEVER, () -> acceptor.flush(now));
  }

  @Override
  public List<Effect> receiveHere(RoleMessage message, long now) {
    if (message instanceof RoleMessage.SpaceChanged space) {
      acceptor.setLowSpace(space.low());
      return List.of();
    }
    return RoleShell.super.receiveHere(message, now);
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
