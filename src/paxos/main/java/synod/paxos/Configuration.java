package synod.paxos;

import java.util.Collection;
import java.util.Collections;
import java.util.SortedMap;
import java.util.SortedSet;
import java.util.TreeMap;
import java.util.TreeSet;

/**
 * The members of one epoch: who decides on the slots from one on, until a chosen value ends the
 * epoch. Names are sorted, so that messages are sent in the same order in every run.
 *
 * <p>Invariant: epoch and configuration at a slot are a function of the chosen log below it. So all
 * nodes agree on them, and each slot is decided by the ballots of one epoch alone.
 *
 * @param epoch 0 for the members that the cluster was formed with
 * @param from the first slot of the epoch
 * @param disks the ids of the acceptors' disks. Another disk under the same name has no vote, as it
 *     lacks what the first one promised. Empty as long as the members are those that the cluster
 *     was formed with: there {@link synod.paxos.acceptor.Formation} sees to that
 * @param proposers the nodes that may lead
 * @param learners the nodes that leaders tell what is chosen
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

  /** The configuration of epoch 0. */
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

  /** Whether a node's acceptor votes in this epoch with the disk that the node has. */
  public boolean admits(String node, String disk) {
    return quorums.acceptors().contains(node) && disk.equals(disks.getOrDefault(node, disk));
  }
}
