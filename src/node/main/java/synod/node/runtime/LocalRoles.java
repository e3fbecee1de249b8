package synod.node.runtime;

import synod.node.message.AcceptorMessage;
import synod.node.message.GatewayMessage;
import synod.node.message.LearnerMessage;
import synod.node.message.ProposerMessage;
import synod.node.message.RoleMessage;
import synod.paxos.Role;

/** The addresses of this node's four role actors, each typed by its protocol. */
public record LocalRoles(
    RoleRef<ProposerMessage> proposer,
    RoleRef<AcceptorMessage> acceptor,
    RoleRef<LearnerMessage> learner,
    RoleRef<GatewayMessage> gateway) {
  public LocalRoles() {
    this(new RoleRef<>(), new RoleRef<>(), new RoleRef<>(), new RoleRef<>());
  }

  /** Returns a role's address for the messages that all roles accept. */
  public RoleRef<? super RoleMessage> get(Role role) {
    return switch (role) {
      case PROPOSER -> proposer;
      case ACCEPTOR -> acceptor;
      case LEARNER -> learner;
      case GATEWAY -> gateway;
    };
  }

  public void tellAll(RoleMessage message) {
    for (Role role : Role.values()) {
      get(role).tell(message);
    }
  }
}
