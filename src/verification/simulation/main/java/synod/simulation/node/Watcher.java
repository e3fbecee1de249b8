package synod.simulation.node;

import java.util.List;
import synod.membership.MemberState;
import synod.membership.Members;
import synod.membership.NodeRecord;
import synod.model.internal.Command;
import synod.model.internal.Result;
import synod.paxos.Ballot;
import synod.paxos.DurableRecord;
import synod.paxos.Effect;
import synod.paxos.Message;
import synod.paxos.Role;
import synod.simulation.base.SimulationFailure;
import synod.store.Epoch;
import synod.store.KvStateMachine;
import synod.store.log.AppliedCommand;

/**
 * A rule that must hold after every step. A watcher observes events, keeps the state that it needs,
 * and throws a {@link SimulationFailure} at the step that breaks the rule. Callbacks that take a
 * {@link SimNode} are called only in simulations without actors.
 */
public interface Watcher {
  /** Called when a core requests a write of the given records. */
  default void writing(Computer node, List<DurableRecord> records) {}

  /** Called when the records of one write become durable. */
  default void written(Computer node, List<DurableRecord> records) {}

  /** Called when a new leader starts the clock that stamps its entries. */
  default void termBegan(SimNode node) {}

  /** Called when a leader creates a new entry, before it proposes the entry. */
  default void created(SimNode node, Ballot ballot, byte[] entry) {}

  /** Called when a phase-2 quorum of disks holds the given value at the given ballot. */
  default void chosen(long slot, Ballot ballot, byte[] value) {}

  /** Called when a role begins to handle a message. */
  default void received(SimNode node, Role role, String from, Message message) {}

  /** Called when a core returns effects. The messages of offloaded work are sent later. */
  default void returned(SimNode node, List<Effect> effects) {}

  /** Called when a role passes work to a storage thread. */
  default void offloaded(SimNode node, Role role) {}

  /** Called when a role sends a message. */
  default void sent(Computer from, Effect.Send send) {}

  /**
   * Called when a node has applied the values of consecutive slots in one step.
   *
   * @param results the result of every command in those values, in order
   */
  default void applied(
      SimNode node, long firstSlot, List<byte[]> values, List<AppliedCommand> results) {}

  /**
   * Submits a replica's state for comparison with the states of other replicas at the same slot.
   */
  default void compared(Computer node, KvStateMachine machine) {}

  /** A state machine has just applied these values. */
  default void advanced(SimNode node, List<byte[]> values, KvStateMachine machine) {}

  /** Called when the record of a node's membership core becomes durable. */
  default void saved(Computer node, NodeRecord stored) {}

  /**
   * Called when a membership core draws a disk ID, which it may report before the ID is durable.
   */
  default void drewId(SimNode node, String id) {}

  /** Called when a disk that keeps its data has durably given up an ID. */
  default void renamed(Computer node, NodeRecord from) {}

  /** Called when a process enters another kind of state. */
  default void changedState(SimNode node, MemberState.Kind from, MemberState.Kind to) {}

  /** Called when a node has durably applied every slot before an epoch. */
  default void entered(Computer node, Epoch epoch) {}

  /** Called when a node submits the members of the next epoch without an operator's request. */
  default void decided(Computer node, Members next) {}

  /** Called when a node has become the leader. */
  default void elected(Computer node) {}

  /** Called before a node moves its data aside. */
  default void discarding(Computer node) {}

  /** Called when a role's message leaves for another computer. */
  default void routed(Computer from, Computer to, Message message) {}

  /** Called when a node admits a message from the network, which its role handles later. */
  default void admitted(Computer node, String from, Message message) {}

  /** Called when a gateway receives a linearizable read, which the given object identifies. */
  default void readBegan(SimNode node, Object read) {}

  /** Called when a gateway passes a round of reads with its index to the replica. */
  default void readConfirmed(SimNode node, Message.ReadIndexRequest round, long index) {}

  /** Called when a gateway answers a linearizable read from the state after a slot. */
  default void readAnswered(SimNode node, Object read, long slot) {}

  /** Called when a client receives the result of a write. */
  default void acknowledged(Command command, Result result) {}
}
