package synod.node.runtime;

import static java.util.Objects.requireNonNull;

import java.util.Arrays;
import java.util.EnumMap;
import java.util.List;
import java.util.Map;
import java.util.concurrent.atomic.AtomicBoolean;
import synod.node.health.NodeMonitor;
import synod.node.message.AcceptorMessage;
import synod.node.message.GatewayMessage;
import synod.node.message.LearnerMessage;
import synod.node.message.PaxosEnvelope;
import synod.node.message.ProposerMessage;
import synod.node.message.RoleMessage;
import synod.node.state.Publisher;
import synod.node.state.RoleStatus;
import synod.paxos.Role;

/**
 * This node's four roles: their addresses, typed by protocol, and their lifecycles. Thread-safe.
 */
public final class LocalRoles {
  private final RoleRef<ProposerMessage> proposer = new RoleRef<>();
  private final RoleRef<AcceptorMessage> acceptor = new RoleRef<>();
  private final RoleRef<LearnerMessage> learner = new RoleRef<>();
  private final RoleRef<GatewayMessage> gateway = new RoleRef<>();
  private final Map<Role, RoleRestartState> restartStates = new EnumMap<>(Role.class);
  private final AtomicBoolean isViewAwaited = new AtomicBoolean();

  public LocalRoles(NodeContext node, Publisher<Map<Role, RoleStatus>> statuses) {
    for (Role role : Role.values()) {
      restartStates.put(role, new RoleRestartState(node, role, get(role), statuses));
    }
  }

  public RoleRef<ProposerMessage> proposer() {
    return proposer;
  }

  public RoleRef<AcceptorMessage> acceptor() {
    return acceptor;
  }

  public RoleRef<LearnerMessage> learner() {
    return learner;
  }

  public RoleRef<GatewayMessage> gateway() {
    return gateway;
  }

  /** Requests that the gateway be notified when the learner publishes its next view. */
  public void awaitView() {
    isViewAwaited.set(true);
  }

  /** Wakes the gateway if it has reads that are waiting for a view. */
  public void viewPublished() {
    if (isViewAwaited.getAndSet(false)) {
      gateway.send(new GatewayMessage.ViewPublished());
    }
  }

  /** Returns a role's address, typed for the messages that all roles accept. */
  public RoleRef<? super RoleMessage> get(Role role) {
    return switch (role) {
      case PROPOSER -> proposer;
      case ACCEPTOR -> acceptor;
      case LEARNER -> learner;
      case GATEWAY -> gateway;
    };
  }

  /** Passes a Paxos message to the role for which its envelope was made. */
  public void deliver(PaxosEnvelope envelope) {
    switch (envelope) {
      case AcceptorMessage.Paxos paxos -> acceptor.send(paxos);
      case ProposerMessage.Paxos paxos -> proposer.send(paxos);
      case LearnerMessage.Paxos paxos -> learner.send(paxos);
      case GatewayMessage.Paxos paxos -> gateway.send(paxos);
    }
  }

  public void broadcast(RoleMessage message) {
    for (Role role : Role.values()) {
      get(role).send(message);
    }
  }

  public RoleRestartState restartState(Role role) {
    return requireNonNull(restartStates.get(role));
  }

  /**
   * Returns the roles whose storage work has taken {@link NodeMonitor#HUNG_AFTER} or longer.
   *
   * @param writeNanos how long the current write to the acceptor's log has taken
   */
  public List<Role> hung(long writeNanos) {
    return Arrays.stream(Role.values())
        .filter(
            role ->
                Math.max(
                        restartState(role).offloadedNanos(), role == Role.ACCEPTOR ? writeNanos : 0)
                    >= NodeMonitor.HUNG_AFTER.toNanos())
        .toList();
  }

  /** Permanently stops the roles that write to stable storage, after a storage failure. */
  public void storageLost(RuntimeException cause) {
    restartState(Role.ACCEPTOR).storageLost(cause);
    restartState(Role.PROPOSER).storageLost(cause);
  }

  /** Permanently stops the learner, after damage was found. */
  public void replicaLost(RuntimeException cause) {
    restartState(Role.LEARNER).storageLost(cause);
  }

  /**
   * Shows in the status why the acceptor and the proposer are waiting, such as a stalled disk.
   *
   * @param reason the cause of the delay; empty when the delay is over
   */
  public void votingDelayed(String reason) {
    restartState(Role.ACCEPTOR).delayed(reason);
    restartState(Role.PROPOSER).delayed(reason);
  }
}
