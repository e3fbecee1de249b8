package synod.paxos;

import java.util.Collection;
import java.util.Collections;
import java.util.SortedMap;
import java.util.SortedSet;
import java.util.TreeMap;
import java.util.TreeSet;

/**
 * The members of one epoch. They decide every slot from {@code from} until a chosen value ends the
 * epoch (compare the end of "Paxos Made Simple" §3). Names are sorted, so that messages are sent in
 * the same order in every run.
 *
 * <p>Invariant: the epoch and configuration of a slot are a function of the chosen log below it.
 * All nodes therefore agree on them, and each slot is decided by the ballots of a single epoch.
 *
 * @param epoch 0 for the cluster's initial members
 * @param from the first slot of the epoch
 * @param disks the ID of each acceptor's disk. A different disk under the same node name may not
 *     vote, because it lacks the promises of the original disk. Empty while the cluster has its
 *     initial members, for which {@link synod.paxos.acceptor.Formation} enforces the same rule
 * @param proposers the nodes that may lead
 * @param learners the nodes that the leader notifies of chosen slots
 */
public record Configuration(
    long epoch,
    long from,
    Quorums quorums,
    SortedMap<String, String> disks,
    SortedSet<String> proposers,
    SortedSet<String> learners) {

  public Configuration {
    disks = Collections.unmodifiableSortedMap(new TreeMap<>(disks));
    proposers = Collections.unmodifiableSortedSet(new TreeSet<>(proposers));
    learners = Collections.unmodifiableSortedSet(new TreeSet<>(learners));
  }

  /** Returns the configuration of epoch 0. */
  public static Configuration first(
      Quorums quorums, Collection<String> proposers, Collection<String> learners) {
    return new Configuration(
        0,
        1,
        quorums,
        Collections.emptySortedMap(),
        new TreeSet<>(proposers),
        new TreeSet<>(learners));
  }

  /** Whether a node's acceptor may vote in this epoch with the given disk. */
  public boolean admits(String node, String disk) {
    return quorums.acceptors().contains(node) && disk.equals(disks.getOrDefault(node, disk));
  }
}
