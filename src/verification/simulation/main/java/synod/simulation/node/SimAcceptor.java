package synod.simulation.node;

import com.google.errorprone.annotations.CheckReturnValue;
import synod.node.runtime.Step;
import synod.paxos.Ballot;
import synod.paxos.Invariant;
import synod.paxos.Message;
import synod.paxos.Role;
import synod.paxos.acceptor.GatedAcceptor;
import synod.testsupport.WatchedReads;

/** One incarnation of an acceptor, from its start until it stops. */
@CheckReturnValue
public final class SimAcceptor extends SimRole {
  private GatedAcceptor acceptor;

  /**
   * Whether the acceptor has declared that it may read its log while handling the current message.
   */
  private boolean mayRead;

  SimAcceptor(SimNode node, int number) {
    super(node, Role.ACCEPTOR, number);
    recover();
  }

  /** Recovers the acceptor's state from disk. */
  public void recover() {
    acceptor =
        new GatedAcceptor(
            node.name(),
            node.configuration(),
            mayVote(),
            sim.swarm().settings(),
            new WatchedReads(
                sim.mutant().acceptorLog(node.disk().acceptorLog()),
                () -> Invariant.check(mayRead, "the log was read unannounced")),
            node.now());
    acceptor.setLowSpace(node.isSpaceLow());
  }

  /** Enters the epoch of the node's view, and votes if the view allows it. */
  void enter() {
    call(
        () ->
            acceptor
                .enter(node.configuration(), mayVote())
                .map(early -> handle(early.ballot().proposer(), early))
                .orElse(Step.DONE));
  }

  private boolean mayVote() {
    return sim.mutant().mayVote(node, node.membership().view());
  }

  @Override
  public void publishStatus() {
    node.facts().accepted = acceptor.lastSlot();
  }

  /** The highest ballot promised, even if the promise isn't durable yet. */
  public Ballot promised() {
    return acceptor.promised();
  }

  void setLowSpace(boolean low) {
    call(
        () -> {
          acceptor.setLowSpace(low);
          return Step.DONE;
        });
  }

  @Override
  Step receive(String from, Message message) {
    Message.ForAcceptor request = (Message.ForAcceptor) message;
    mayRead = acceptor.readsLog(request);
    return Step.blockingIf(mayRead, () -> perform(acceptor.receive(from, request, node.now())));
  }

  @Override
  public boolean wantsFlush() {
    return acceptor.wantsFlush();
  }

  @Override
  public Step flush(long now) {
    return perform(acceptor.flush(now));
  }

  @Override
  public long pendingBytes() {
    return acceptor.pendingBytes();
  }

  @Override
  void persisted(long id) {
    acceptor.persisted(id);
  }
}
