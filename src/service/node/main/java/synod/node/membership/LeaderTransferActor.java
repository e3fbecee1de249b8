package synod.node.membership;

import akka.actor.typed.Behavior;
import akka.actor.typed.javadsl.AbstractBehavior;
import akka.actor.typed.javadsl.ActorContext;
import akka.actor.typed.javadsl.Behaviors;
import akka.actor.typed.javadsl.Receive;
import akka.actor.typed.javadsl.TimerScheduler;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import java.util.concurrent.CompletableFuture;
import synod.logging.Log;
import synod.node.admin.LeaderTransfer;
import synod.node.admin.LeaderTransfer.Result;
import synod.node.health.NodeMonitor;
import synod.node.message.LeaderTransferMessage;
import synod.node.peer.Peers;
import synod.node.runtime.NodeContext;
import synod.node.state.NodeSummary;
import synod.paxos.Ballot;
import synod.paxos.Effect;
import synod.paxos.Message;

/**
 * Transfers leadership to a chosen node; may run on any node. Like a leader that is shutting down,
 * the actor repeatedly asks the target's proposer to take over. The old leader continues until a
 * higher ballot deposes it, so an unresponsive target causes no outage.
 */
public final class LeaderTransferActor extends AbstractBehavior<LeaderTransferMessage> {
  private static final Log LOG = Log.of(LeaderTransferActor.class);

  public static final String NAME = "leader";

  private final NodeContext node;
  private final Peers peers;
  private final NodeMonitor monitor;
  private final TimerScheduler<LeaderTransferMessage> timers;
  private final List<Transfer> transfers = new ArrayList<>();

  private final class Transfer {
    private final LeaderTransferMessage.Move move;
    private final long deadline;
    private final CompletableFuture<Boolean> moved;
    private long askAt;
    private boolean hasEnded;

    Transfer(LeaderTransferMessage.Move move) {
      this.move = move;
      askAt = node.now();
      deadline = askAt + move.timeout().toNanos();
      moved =
          monitor.waiters().until(() -> monitor.summary().leader().proposer().equals(move.to()));
      getContext().pipeToSelf(moved, (done, failure) -> LeaderTransferMessage.Timer.CHECK);
    }

    /** Resends the takeover request when due, and ends the transfer on success or timeout. */
    void advance() {
      NodeSummary view = monitor.summary();
      long now = node.now();
      if (view.leader().proposer().equals(move.to())) {
        end(Result.MOVED, view.leader());
      } else if (now - deadline >= 0) {
        end(Result.NOT_IN_TIME, view.leader());
      } else if (now - askAt >= 0) {
        askAt = now + node.paxos().retransmitInterval().toNanos();
        peers.send(new Effect.ToProposer(move.to(), new Message.Handover(view.leader())));
      }
    }

    private void end(Result result, Ballot leader) {
      moved.complete(false);
      LOG.info(
          "leadership transfer to {}: {}, the leader is {}", move.to(), result, leader.proposer());
      move.replyTo().tell(new LeaderTransfer(result, leader));
      hasEnded = true;
    }
  }

  private LeaderTransferActor(
      ActorContext<LeaderTransferMessage> context,
      TimerScheduler<LeaderTransferMessage> timers,
      NodeContext node,
      Peers peers,
      NodeMonitor monitor) {
    super(context);
    this.timers = timers;
    this.node = node;
    this.peers = peers;
    this.monitor = monitor;
  }

  public static Behavior<LeaderTransferMessage> create(
      NodeContext node, Peers peers, NodeMonitor monitor) {
    return Behaviors.setup(
        context ->
            Behaviors.withTimers(
                timers -> new LeaderTransferActor(context, timers, node, peers, monitor)));
  }

  @Override
  public Receive<LeaderTransferMessage> createReceive() {
    return newReceiveBuilder()
        .onMessage(LeaderTransferMessage.Move.class, this::onMove)
        .onMessageEquals(LeaderTransferMessage.Timer.CHECK, this::onCheck)
        .build();
  }

  private Behavior<LeaderTransferMessage> onMove(LeaderTransferMessage.Move move) {
    NodeSummary view = monitor.summary();
    if (!view.leadership().isHeard()) {
      move.replyTo().tell(new LeaderTransfer(Result.NO_LEADER, view.leader()));
    } else if (view.leader().proposer().equals(move.to())) {
      move.replyTo().tell(new LeaderTransfer(Result.LED_ALREADY, view.leader()));
    } else {
      transfers.add(new Transfer(move));
      return onCheck();
    }
    return this;
  }

  private Behavior<LeaderTransferMessage> onCheck() {
    transfers.forEach(Transfer::advance);
    transfers.removeIf(transfer -> transfer.hasEnded);
    transfers.stream()
        .mapToLong(transfer -> Math.min(transfer.askAt, transfer.deadline) - node.now())
        .min()
        .ifPresentOrElse(
            nanos ->
                timers.startSingleTimer(LeaderTransferMessage.Timer.CHECK, Duration.ofNanos(nanos)),
            timers::cancelAll);
    return this;
  }
}
