package synod.node.health;

import java.util.Set;

/** The Akka cluster's view of the nodes, by name. It is only a hint; safety never depends on it. */
public record Reachability(Set<String> up, Set<String> unreachable) {}
