package synod.paxos;

import java.util.Collection;
import java.util.Collections;
import java.util.Optional;
import java.util.SortedSet;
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
 * @param proposers the nodes that may lead
 * @param learners the nodes that have a replica
 */
public record Configuration(
    long epoch,
    long from,
    Quorums quorums,
    SortedSet<String> proposers,
    SortedSet<String> learners) {

  public Configuration {
    proposers = Collections.unmodifiableSortedSet(new TreeSet<>(proposers));
    learners = Collections.unmodifiableSortedSet(new TreeSet<>(learners));
  }

  /**
   * Returns the quorums with which a node may count votes. They are empty in epoch 0 on a node that
   * has joined later. Such a node never learns the founders, and only fetches their slots.
   */
  public Optional<Quorums> knownQuorums() {
    return proposers.isEmpty() ? Optional.empty() : Optional.of(quorums);
  }

  /** Returns the configuration of epoch 0. */
  public static Configuration first(
      Quorums quorums, Collection<String> proposers, Collection<String> learners) {
    return new Configuration(0, 1, quorums, new TreeSet<>(proposers), new TreeSet<>(learners));
  }
}
