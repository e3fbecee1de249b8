package synod.sim.client;

import java.util.List;
import synod.model.Command;
import synod.model.Result;
import synod.paxos.Ballot;
import synod.paxos.DurableRecord;
import synod.paxos.Effect;
import synod.paxos.Message;
import synod.paxos.Role;
import synod.sim.SimulationFailure;
import synod.sim.node.Computer;
import synod.sim.node.SimNode;
import synod.store.KvStateMachine;
import synod.store.log.AppliedCommand;

/**
 * A rule that must hold after every step. It observes events, keeps the state that it needs, and
 * throws a {@link SimulationFailure} at the step that breaks the rule. Callbacks with a {@link
 * SimNode} are available only when nodes consist of cores.
 */
public interface Watcher {
  /** A core has requested a write of these records. */
  default void writing(SimNode node, List<DurableRecord> records) {}

  /** The records of one write have become durable. */
  default void written(Computer node, List<DurableRecord> records) {}

  /** A phase-2 quorum of disks holds this value at this ballot. */
  default void chosen(long slot, Ballot ballot, byte[] value) {}

  /** A message has reached a role that is up. */
  default void received(SimNode node, Role role, String from, Message message) {}

  /** A message leaves a role. */
  default void sent(Computer from, Effect.Send send) {}

  /**
   * A node applied the values of consecutive slots in one step.
   *
   * @param results the result of every command in those values, in order
   */
  default void applied(
      SimNode node, long firstSlot, List<byte[]> values, List<AppliedCommand> results) {}

  /** Offers a replica's state for comparison with other replicas at the same slot. */
  default void compared(Computer node, KvStateMachine machine) {}

  /** A client received the result of a write. */
  default void acknowledged(Command command, Result result) {}
}
