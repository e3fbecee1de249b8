package synod.node;

import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.function.IntSupplier;
import java.util.function.Supplier;
import synod.membership.Address;
import synod.node.peer.channel.PeerTraffic;
import synod.paxos.Role;
import synod.storage.task.MaintenanceTask;

/**
 * Measures the parts of a real process that are not actors, and so cannot publish while they are
 * stuck. All components are thread-safe.
 *
 * @param peers a live view of the traffic with each known peer, by name
 * @param refusals a live view of why the nodes at some addresses refuse this node
 */
record ProcessProbes(
    Supplier<Optional<String>> whyStuck,
    Supplier<List<Role>> hungRoles,
    Supplier<List<String>> hangingFiles,
    Supplier<Map<MaintenanceTask, String>> failingTasks,
    IntSupplier writesQueued,
    Map<String, PeerTraffic> peers,
    Map<Address, String> refusals) {
  /** The probes of a node that has not started, or that runs in a simulation. */
  static final ProcessProbes NONE =
      new ProcessProbes(Optional::empty, List::of, List::of, Map::of, () -> 0, Map.of(), Map.of());
}
