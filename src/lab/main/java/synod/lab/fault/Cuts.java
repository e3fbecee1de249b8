package synod.lab.fault;

import java.util.ArrayList;
import java.util.Collections;
import java.util.List;
import java.util.Locale;
import java.util.Random;
import java.util.stream.Collectors;
import synod.cli.local.LocalNode;
import synod.lab.fault.DropFault.Cut;
import synod.lab.machine.Lab;
import synod.lab.machine.Network;
import synod.lab.machine.Network.Drop;

/** Network faults. */
final class Cuts {
  private static final double LEAST_LOSS = 0.05;
  private static final double MOST_LOSS = 0.3;

  private Cuts() {}

  /** Partition into a majority and a minority, with the leader in either. */
  static Cut halves(Lab lab, Network network, LocalNode leader, Random random) {
    List<LocalNode> minority = new ArrayList<>();
    List<LocalNode> majority = new ArrayList<>(lab.nodes());
    Collections.shuffle(majority, random);
    if (random.nextBoolean()) {
      majority.remove(leader);
      minority.add(leader);
    }
    while (minority.size() < lab.size() / 2) {
      minority.add(majority.remove(0));
    }
    List<Drop> drops = new ArrayList<>();
    for (LocalNode one : minority) {
      for (LocalNode other : majority) {
        bothWays(network, one, other, drops);
      }
    }
    return new Cut(names(minority, leader) + " from " + names(majority, leader), drops);
  }

  /** One-way partition: a node receives from the others but can't send to them, or the reverse. */
  static Cut oneWay(Lab lab, Network network, LocalNode leader, Random random) {
    LocalNode victim = someone(lab, leader, random);
    boolean mute = random.nextBoolean();
    List<Drop> drops =
        lab.nodes().stream()
            .filter(node -> node != victim)
            .map(node -> mute ? way(network, victim, node) : way(network, node, victim))
            .toList();
    return new Cut(name(victim, leader) + (mute ? " can't send" : " can't receive"), drops);
  }

  /** Ring partition: each node can reach only its two neighbors. */
  static Cut ring(Lab lab, Network network, LocalNode leader, Random random) {
    List<LocalNode> ring = new ArrayList<>(lab.nodes());
    Collections.shuffle(ring, random);
    List<Drop> drops = new ArrayList<>();
    for (int i = 0; i < ring.size(); i++) {
      for (int j = i + 2; j < ring.size() && j - i < ring.size() - 1; j++) {
        bothWays(network, ring.get(i), ring.get(j), drops);
      }
    }
    return new Cut(names(ring, leader), drops);
  }

  /** Isolates the leader from all clients, but not from the nodes. */
  static Cut clients(Lab lab, Network network, LocalNode leader, Random random) {
    return new Cut(
        name(leader, leader) + " from all clients",
        List.of(new Drop(leader.name(), network.clients(), 1)));
  }

  /** Drops a fraction of the packets between all nodes. */
  static Cut loss(Lab lab, Network network, LocalNode leader, Random random) {
    double share = random.nextDouble(LEAST_LOSS, MOST_LOSS);
    List<Drop> drops = new ArrayList<>();
    for (LocalNode to : lab.nodes()) {
      for (LocalNode from : lab.nodes()) {
        if (from != to) {
          drops.add(new Drop(to.name(), network.address(from.name()), share));
        }
      }
    }
    return new Cut(String.format(Locale.ROOT, "%.0f %% between all nodes", 100 * share), drops);
  }

  private static LocalNode someone(Lab lab, LocalNode leader, Random random) {
    LocalNode any = lab.nodes().get(random.nextInt(lab.size()));
    return random.nextBoolean() ? leader : any;
  }

  private static void bothWays(Network network, LocalNode one, LocalNode other, List<Drop> drops) {
    drops.add(way(network, one, other));
    drops.add(way(network, other, one));
  }

  private static Drop way(Network network, LocalNode from, LocalNode to) {
    return new Drop(to.name(), network.address(from.name()), 1);
  }

  private static String names(List<LocalNode> nodes, LocalNode leader) {
    return nodes.stream().map(node -> name(node, leader)).collect(Collectors.joining(" "));
  }

  private static String name(LocalNode node, LocalNode leader) {
    return node.name() + (node == leader ? " (leader)" : "");
  }
}
