package synod.node.peer.akka;

import java.util.Comparator;
import java.util.List;
import java.util.SortedMap;
import synod.node.state.NodeHealth.Akka;
import synod.node.state.NodeHealth.Nomination;

/**
 * Decides from the members' reports which node founds the Akka cluster. Akka cannot merge two
 * clusters, so a node founds one only when every member that it hears has nominated it. Two groups
 * that each contain a quorum share a member, which nominates one node at a time.
 *
 * <p>A delayed report can still cause a second cluster. That is harmless, because the {@link
 * InboxDirectory} also reaches nodes outside its cluster. All maps contain the members that answer
 * and use Akka, including this node.
 *
 * <p>Akka's own way to found a cluster is not used, because it needs its first seed to be up.
 */
final class AkkaFounderElection {
  /** The rank of a node that is not among its own seed nodes. */
  private static final int NO_SEED = Integer.MAX_VALUE - 1;

  /** The rank of a node that Akka has removed, and that can never found a cluster. */
  static final int REMOVED = Integer.MAX_VALUE;

  private AkkaFounderElection() {}

  /** Returns a node's position in a list of seed nodes. The lowest rank is nominated. */
  static int rank(String node, List<String> seeds) {
    return seeds.contains(node) ? seeds.indexOf(node) : NO_SEED;
  }

  /**
   * Returns the node to nominate. Each member reports its own rank, so the members agree even if
   * their lists of seed nodes differ.
   *
   * @param previous this node's last nominee; empty if there is none
   * @param seeds ranks the members that report no rank
   */
  static String nominee(
      String self, String previous, List<String> seeds, SortedMap<String, Akka> members) {
    Akka candidate = members.get(previous);
    if (!previous.equals(self) && candidate != null && nominates(candidate, previous)) {
      return previous; // it may be founding a cluster on the strength of this nomination
    }
    Comparator<String> byRank =
        Comparator.comparingInt(
            name -> {
              Nomination reported = members.getOrDefault(name, Akka.STARTING).nomination();
              return reported == null ? rank(name, seeds) : reported.rank();
            });
    return members.keySet().stream()
        .min(byRank.thenComparing(Comparator.naturalOrder()))
        .orElse(self);
  }

  /** Whether a node may found the cluster, provided that the members include a quorum. */
  static boolean mayFound(String self, SortedMap<String, Akka> members) {
    return members.values().stream()
        .allMatch(member -> !member.hasJoined() && nominates(member, self));
  }

  private static boolean nominates(Akka member, String name) {
    return member.nomination() != null && member.nomination().founder().equals(name);
  }
}
