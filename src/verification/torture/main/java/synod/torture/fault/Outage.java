package synod.torture.fault;

import java.util.ArrayList;
import java.util.List;
import java.util.Optional;
import synod.cli.local.LocalNode;
import synod.torture.machine.Network;
import synod.torture.machine.Network.Drop;

/**
 * What happens to the network of a node that starts on a bad disk. The node is cut off only from
 * its peers, so clients see everything that it serves.
 */
enum Outage {
  NONE(""),
  /** The node starts without its peers. */
  LATE(", with a late network"),
  /** The node loses its peers as soon as it has heard from them. */
  FAILING(", with a failing network");

  /** Longer than the 2.4 s for which a node waits for a silent peer. */
  private static final int SHORTEST_MILLIS = 3_000;

  private static final int LONGEST_MILLIS = 4_000;

  private final String remark;

  Outage(String remark) {
    this.remark = remark;
  }

  /** Draws one of the choices. Returns {@link #NONE} if the nodes have no networks of their own. */
  static Outage draw(Injection fault, Outage... choices) {
    Outage drawn = choices[fault.random().nextInt(choices.length)];
    return fault.lab().machines().network().isPresent() ? drawn : NONE;
  }

  String remark() {
    return remark;
  }

  /**
   * Starts a stopped node, and returns when the outage is over. The node must neither write nor
   * read linearizably while it is cut off. The caller must check whether it has exited.
   */
  void start(Injection fault, LocalNode node) {
    if (this == LATE) {
      cutOff(fault, node);
    }
    fault.lab().start(node);
    if (this == NONE) {
      return;
    }
    if (this == FAILING) {
      fault.awaitState(node, "hears from its peers", state -> !state.matches("forming|checking"));
      cutOff(fault, node);
    }
    if (fault.awaitStart(node)) {
      endure(fault, node);
    } else {
      heal(fault);
    }
  }

  /** Checks a node that has been cut off for a few seconds, and then heals the network. */
  static void endure(Injection fault, LocalNode node) {
    Injection.watch(
        fault.random().nextInt(SHORTEST_MILLIS, LONGEST_MILLIS),
        () -> fault.requireNoQuorum(node, "is cut off from its peers"));
    heal(fault);
  }

  /** Drops all packets between a node and its peers, if the nodes have networks of their own. */
  static void cutOff(Injection fault, LocalNode node) {
    Optional<Network> network = fault.lab().machines().network();
    if (network.isPresent()) {
      List<Drop> drops = new ArrayList<>();
      for (LocalNode peer : fault.nodesExcept(node)) {
        drops.add(new Drop(node.name(), network.get().address(peer.name()), 1));
        drops.add(new Drop(peer.name(), network.get().address(node.name()), 1));
      }
      network.get().drop(drops);
    }
  }

  static void heal(Injection fault) {
    fault.lab().machines().network().ifPresent(Network::heal);
  }
}
