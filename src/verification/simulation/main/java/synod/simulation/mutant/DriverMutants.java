package synod.simulation.mutant;

import synod.node.message.PaxosEnvelope;
import synod.node.message.RoleProtocol;
import synod.paxos.Message;
import synod.simulation.node.Mutant;
import synod.simulation.node.SimNode;

/** Bugs in the loop around a core. */
final class DriverMutants {
  private DriverMutants() {}

  /** A learner that has finished a digest begins another one, for which nobody has asked. */
  static final class RepeatsItsDigest implements Mutant {
    @Override
    public void digestAnswered(SimNode node) {
      node.here(() -> node.learner().ifPresent(learner -> learner.askForDigest(() -> {})));
    }
  }

  /** A role that waits for its disk keeps every notice of chosen slots, as if it came only once. */
  static final class QueuesEveryNotice implements Mutant {
    private record Completion() implements RoleProtocol.Internal {}

    @Override
    public RoleProtocol asQueued(RoleProtocol message) {
      return message instanceof PaxosEnvelope sent && sent.message() instanceof Message.Chosen
          ? new Completion()
          : message;
    }
  }
}
