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
 * A rule that must hold after every step. It is told what happens, remembers what it needs, and
 * throws a {@link SimulationFailure} at the step that breaks it. What is told with a {@link
 * SimNode} can only be seen where nodes are made of cores.
 */
public interface Watcher {
  /** A core has decided on the records of one write. */
  default void writing(SimNode node, List<DurableRecord> records) {}

  /** The records of one write are on the node's disk from now on. */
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
   * @param results what became of every command in them, in order
   */
  default void applied(
      SimNode node, long firstSlot, List<byte[]> values, List<AppliedCommand> results) {}

  /** The state of a replica is to be compared with that of others at the same slot. */
  default void compared(Computer node, KvStateMachine machine) {}

  /** A client was told the result of a write. */
  default void acknowledged(Command command, Result result) {}
}
