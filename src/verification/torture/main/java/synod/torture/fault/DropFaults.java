package synod.torture.fault;

import java.util.ArrayList;
import java.util.Collections;
import java.util.List;
import java.util.Locale;
import java.util.stream.Collectors;
import synod.cli.local.LocalNode;
import synod.torture.fault.Fault.Effect;
import synod.torture.machine.Network;
import synod.torture.machine.Network.Drop;

/** Faults that drop packets: several kinds of partitions, and random loss. */
final class DropFaults {
  private static final double LEAST_LOSS = 0.05;
  private static final double MOST_LOSS = 0.3;

  private final Injection fault;
  private final Network network;
  private final int millis;

  /** The current leader, or any node if there is none. */
  private final LocalNode leader;

  private final List<Drop> drops = new ArrayList<>();

  /** Prepares a single fault, which is injected by calling one of this object's methods. */
  DropFaults(Injection fault, Network network) {
    this.fault = fault;
    this.network = network;
    millis = fault.random().nextInt(3_500, 7_000);
    leader = fault.awaitLeader().orElse(fault.anyNode());
  }

  /** Partitions the cluster into a majority and a minority. The leader may be on either side. */
  Effect halves() {
    List<LocalNode> minority = new ArrayList<>();
    List<LocalNode> majority = fault.shuffledNodes();
    if (fault.random().nextBoolean()) {
      majority.remove(leader);
      minority.add(leader);
    }
    while (minority.size() < fault.lab().size() / 2) {
      minority.add(majority.remove(0));
    }
    minority.forEach(one -> majority.forEach(other -> separate(one, other)));
    return apply(names(minority) + " from " + names(majority));
  }

  /**
   * Creates a one-way partition: one node can receive from the other nodes but cannot send to them,
   * or vice versa.
   */
  Effect oneWay() {
    LocalNode any = fault.anyNode();
    LocalNode victim = fault.random().nextBoolean() ? leader : any;
    boolean mute = fault.random().nextBoolean();
    for (LocalNode node : fault.nodesExcept(victim)) {
      drop(mute ? victim : node, mute ? node : victim, 1);
    }
    return apply(name(victim) + (mute ? " cannot send" : " cannot receive"));
  }

  /** Ring partition: each node can reach only its two neighbors. */
  Effect ring() {
    List<LocalNode> ring = fault.shuffledNodes();
    for (int i = 0; i < ring.size(); i++) {
      for (int j = i + 2; j < ring.size() && j - i < ring.size() - 1; j++) {
        separate(ring.get(i), ring.get(j));
      }
    }
    return apply(names(ring));
  }

  /** Isolates the leader from all clients, but not from the other nodes. */
  Effect clients() {
    drops.add(new Drop(leader.name(), network.clients(), 1));
    return apply(name(leader) + " from all clients");
  }

  /** Drops a fraction of the packets between all nodes. */
  Effect loss() {
    double share = fault.random().nextDouble(LEAST_LOSS, MOST_LOSS);
    for (LocalNode to : fault.lab().nodes()) {
      fault.nodesExcept(to).forEach(from -> drop(from, to, share));
    }
    return apply(String.format(Locale.ROOT, "%.0f %% between all nodes", 100 * share));
  }

  private void separate(LocalNode one, LocalNode other) {
    drop(one, other, 1);
    drop(other, one, 1);
  }

  private void drop(LocalNode from, LocalNode to, double share) {
    drops.add(new Drop(to.name(), network.address(from.name()), share));
  }

  /**
   * Applies the drop rules. The fault counts as effective only if packets were sent on every
   * blocked link.
   */
  private Effect apply(String what) {
    network.drop(drops);
    fault.hold(what, millis);
    List<Long> tried = network.tried(drops);
    List<Long> dropped = network.dropped(drops);
    network.heal();
    int silent = Collections.frequency(tried, 0L);
    long lost = dropped.stream().mapToLong(Long::longValue).sum();
    String unused = silent == 0 ? "" : ", " + silent + " of which matched no packet";
    return new Effect(
        tried.size() == drops.size() && silent == 0 && lost > 0,
        "%d packets dropped by %d rules%s".formatted(lost, dropped.size(), unused));
  }

  private String names(List<LocalNode> nodes) {
    return nodes.stream().map(this::name).collect(Collectors.joining(" "));
  }

  private String name(LocalNode node) {
    return node.name() + (node == leader ? " (leader)" : "");
  }
}
