package synod.paxos;

import java.util.Collections;
import java.util.SortedSet;
import java.util.TreeSet;

/**
 * How an acceptor may vote in an epoch. An epoch names the process of each acceptor. A later
 * process may run on an older copy of the disk, so it votes only {@linkplain Provisional
 * provisionally} until another epoch names it.
 */
public sealed interface VotingRight {
  /** The acceptor answers no ballot. */
  VotingRight NONE = Fixed.NONE;

  /** The acceptor's replies count in every quorum. */
  VotingRight FULL = Fixed.FULL;

  /** The rights that have no parameters. */
  enum Fixed implements VotingRight {
    NONE,
    FULL
  }

  /**
   * The right of an acceptor that may have forgotten promises and votes. Quorums that do not need
   * this acceptor are not affected by any of the conditions.
   *
   * @param companions the acceptor's replies count only in a quorum in which the replies of all
   *     these acceptors count too. Names that are not acceptors of the epoch are ignored
   * @param appliedElsewhere the highest slot that a reachable member has applied, or 0. The
   *     acceptor ignores requests for slots up to this one, so a proposer must learn their values
   * @param chosenElsewhere a slot up to which some member has reported <em>all</em> slots as
   *     chosen, or 0. The acceptor's replies do not count for a proposer that would put a no-op or
   *     a new value into one of these slots
   */
  record Provisional(SortedSet<String> companions, long appliedElsewhere, long chosenElsewhere)
      implements VotingRight {
    public Provisional {
      companions = Collections.unmodifiableSortedSet(new TreeSet<>(companions));
    }
  }
}
