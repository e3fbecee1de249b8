package synod.paxos.proposer;

import java.util.Set;

/**
 * The acceptors whose logs phase 1 must read before it counts the promise of another acceptor. That
 * acceptor may run on an older copy of its disk, so its promise may lack votes that only the
 * witnesses still hold. The paper's acceptors never forget a vote, and need no witnesses.
 *
 * @param areMandatory whether phase 1 waits for them without a limit. Otherwise it gives up on a
 *     witness after {@link synod.paxos.PaxosSettings#witnessTimeout}
 */
public record Witnesses(Set<String> acceptors, boolean areMandatory) {
  /** The witnesses of an acceptor whose disk is beyond doubt. */
  public static final Witnesses NONE = new Witnesses(Set.of(), false);

  public Witnesses {
    acceptors = Set.copyOf(acceptors);
  }
}
