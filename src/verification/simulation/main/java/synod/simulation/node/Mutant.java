package synod.simulation.node;

import java.util.List;
import java.util.function.BiConsumer;
import java.util.function.Function;
import synod.membership.Address;
import synod.membership.LocalState;
import synod.membership.MembershipEffect;
import synod.membership.MembershipSettings;
import synod.membership.MembershipView;
import synod.membership.NodeRecord;
import synod.membership.PeerReport;
import synod.model.request.Operation;
import synod.node.message.RoleProtocol;
import synod.paxos.Configuration;
import synod.paxos.Effect;
import synod.paxos.Message;
import synod.paxos.Quorums;
import synod.paxos.Role;
import synod.paxos.ValueInspector;
import synod.paxos.acceptor.AcceptorLog;
import synod.paxos.proposer.Witnesses;
import synod.store.backend.MemoryStore;
import synod.store.backend.OrderedStore;
import synod.store.log.EntryCodec;

/**
 * A deliberate bug, injected between the cores and the rest of the node by changing the cores'
 * inputs and outputs. The default methods change nothing. Each instance is used for one run.
 */
public interface Mutant {
  /**
   * The origin name of the commands that a mutant submits itself. The results of these commands are
   * not sent to any client.
   */
  String ORIGIN = "mutant";

  /** The mutant that injects no bug. */
  Mutant NONE = new Mutant() {};

  /** The name in reports. */
  default String name() {
    return getClass().getSimpleName();
  }

  /** Transforms the effects that a role is about to execute. */
  default List<Effect> effects(SimNode node, Role role, List<Effect> effects) {
    return effects;
  }

  /**
   * Delivers a message to a role.
   *
   * @param core passes a sender's name and a message to the protocol core; may be called any number
   *     of times
   */
  default void deliver(
      SimNode node, Role role, String from, Message message, BiConsumer<String, Message> core) {
    core.accept(from, message);
  }

  /** Returns the message by which a role's driver decides whether a message may be dropped. */
  default RoleProtocol asQueued(RoleProtocol message) {
    return message;
  }

  /** Called when a learner has answered a request for its digest. */
  default void digestAnswered(SimNode node) {}

  /** Transforms a client's request. */
  default Operation request(SimNode node, Operation operation) {
    return operation;
  }

  /** The quorums that a node uses. */
  default Quorums quorums(SimNode node, Quorums configured) {
    return configured;
  }

  /** The configuration that a node uses, including its quorums. */
  default Configuration configuration(SimNode node, Configuration members) {
    Quorums quorums = quorums(node, members.quorums());
    return quorums == members.quorums()
        ? members
        : new Configuration(
            members.epoch(), members.from(), quorums, members.proposers(), members.learners());
  }

  /** Whether a node's acceptor votes. */
  default boolean mayVote(SimNode node, MembershipView view) {
    return view.state().mayVote();
  }

  /** The view from which a node decides whether its roles run and serve. */
  default MembershipView followed(MembershipView view) {
    return view;
  }

  /** Transforms the settings of a node's membership core. */
  default MembershipSettings settings(SimNode node, MembershipSettings configured) {
    return configured;
  }

  /** Returns the record that a membership core reads from its disk at startup. */
  default NodeRecord recordFound(NodeRecord stored) {
    return stored;
  }

  /** Transforms the input of a membership core about its own node. */
  default LocalState local(LocalState local) {
    return local;
  }

  /** Transforms a report that a membership core receives. */
  default PeerReport heard(SimNode node, PeerReport report) {
    return report;
  }

  /** The address to which a membership core attributes a report. */
  default Address heardFrom(SimNode node, Address from, PeerReport report) {
    return from;
  }

  /** The address to which a node sends the messages for a peer. */
  default Address route(SimNode node, String peer, Address verified) {
    return verified;
  }

  /** Transforms the effects of a membership core. */
  default List<MembershipEffect> decided(SimNode node, List<MembershipEffect> effects) {
    return effects;
  }

  /** Whether a node listens to the unknown nodes that connect to it. */
  default boolean callsBack() {
    return true;
  }

  /** Whether a node sends a message about its disk although its view forbids that. */
  default boolean sendsAnyway(Message message) {
    return false;
  }

  /** Returns the inspector that a proposer uses to examine values. */
  default ValueInspector values(SimNode node) {
    return EntryCodec::endsEpoch;
  }

  /** Transforms the witnesses that a proposer's phase 1 waits for. */
  default Witnesses witnesses(Witnesses needed) {
    return needed;
  }

  /** Transforms the log as an acceptor reads it. */
  default AcceptorLog acceptorLog(AcceptorLog log) {
    return log;
  }

  /** Returns the round that a proposer reads from its disk at startup. */
  default long roundFound(SimNode node, long round) {
    return round;
  }

  /**
   * The function with which a leader encodes entries.
   *
   * @param measured the correct function, which stamps entries with the log time
   */
  default Function<List<byte[]>, byte[]> clock(
      SimNode node, Function<List<byte[]>, byte[]> measured) {
    return measured;
  }

  /** Returns the number of leases that a leader's clock sees. */
  default int leases(SimNode node) {
    return node.leases();
  }

  /** Returns the store in which a state machine keeps its state. */
  default OrderedStore store(SimNode node, OrderedStore store) {
    return store;
  }

  /** Transforms the value of a slot before a node's state machine applies it. */
  default byte[] toApply(SimNode node, long slot, byte[] value) {
    return value;
  }

  /** Called before a learner replays its log. */
  default void recovering(SimNode node) {}

  /** Called when a node's process starts. */
  default void starting(SimNode node) {}

  /** Called when a write has completed. */
  default void written(SimNode node) {}

  /** Transforms the state from which a snapshot is taken. */
  default MemoryStore snapshotTaken(MemoryStore state) {
    return state;
  }

  /** Whether a failed snapshot goes unreported. */
  default boolean hidesFailedSnapshots() {
    return false;
  }

  /** Called before a snapshot replaces a node's current state. */
  default void installing(MemoryStore present, MemoryStore state) {}

  /** Whether a failed write is treated as successful. */
  default boolean ignoresFailedWrites() {
    return false;
  }

  /** Whether a failed write goes unreported while later writes continue to be processed. */
  default boolean hidesFailedWrites() {
    return false;
  }

  /**
   * Whether a role may restart while writes from before the restart are still in flight. The
   * restarted role then mistakes the completion of those writes for the completion of its own.
   */
  default boolean mixesIncarnations() {
    return false;
  }
}
