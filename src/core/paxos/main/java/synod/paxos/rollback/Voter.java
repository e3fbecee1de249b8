package synod.paxos.rollback;

import java.util.Set;
import synod.paxos.Message;

/**
 * The sender of one promise, vote or heartbeat acknowledgment, with the conditions of that reply
 * (see {@link Message.Provisional}). The conditions belong to the reply and not to the acceptor,
 * because the replies of an acceptor's earlier and later processes may arrive in any order.
 */
public record Voter(String name, Set<String> companions, long chosenElsewhere) {
  /** Returns the sender of a reply that has no conditions. */
  public static Voter full(String name) {
    return new Voter(name, Set.of(), 0);
  }

  public boolean isFull() {
    return companions.isEmpty() && chosenElsewhere == 0;
  }
}
