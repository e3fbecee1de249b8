package synod.node.health;

import java.util.Set;
import java.util.SortedSet;
import java.util.TreeSet;
import synod.membership.Members;
import synod.membership.MembershipView;

/** The members that answer this node, including itself, and the members that do not, by name. */
public record Reachability(SortedSet<String> up, SortedSet<String> unreachable) {
  /** Both sets are empty while the node has no cluster. */
  public static Reachability of(MembershipView view) {
    Reachability now = new Reachability(new TreeSet<>(), new TreeSet<>());
    Members members = view.members();
    if (members != null) {
      Set<String> answering = view.reports().keySet();
      members.nodes().stream()
          .map(member -> member.name())
          .forEach(name -> (answering.contains(name) ? now.up : now.unreachable).add(name));
    }
    return now;
  }
}
