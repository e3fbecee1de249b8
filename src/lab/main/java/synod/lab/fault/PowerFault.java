package synod.lab.fault;

import java.util.ArrayList;
import java.util.Collections;
import java.util.List;
import java.util.Random;
import java.util.stream.Collectors;
import synod.cli.local.LocalNode;
import synod.lab.machine.Disks;
import synod.lab.machine.FaultKind;
import synod.lab.machine.Lab;

/**
 * Several machines lose power at once: their processes die, and their disks lose everything that
 * was not synced. A file that is written without a sync just before the cut proves the loss.
 */
record PowerFault(Lab lab, Disks disks, String variant, int count) implements Fault {
  private static final int SHORTEST_MILLIS = 500;
  private static final int LONGEST_MILLIS = 3_000;

  @Override
  public FaultKind kind() {
    return FaultKind.POWER_LOSS;
  }

  @Override
  public Strike strike(Random random) {
    List<LocalNode> nodes = new ArrayList<>(lab.nodes());
    Collections.shuffle(nodes, random);
    List<LocalNode> victims = nodes.subList(0, count);
    // Pause first: a running node would see disk errors, which never happens in a real power loss.
    victims.parallelStream().forEach(LocalNode::pause);
    victims.forEach(node -> disks.cutPower(node.name()));
    victims.parallelStream().forEach(LocalNode::kill);
    long lossy = victims.stream().filter(node -> disks.restorePower(node.name())).count();
    return new Dark(lab, victims, random.nextInt(SHORTEST_MILLIS, LONGEST_MILLIS), lossy);
  }

  private record Dark(Lab lab, List<LocalNode> victims, long millis, long lossy) implements Strike {
    @Override
    public String what() {
      return victims.stream().map(LocalNode::name).sorted().collect(Collectors.joining(" "));
    }

    @Override
    public void heal() {
      victims.forEach(lab::start);
    }

    @Override
    public Effect effect() {
      return new Effect(
          lossy == victims.size(),
          "%d of %d disks lost data that was not synced".formatted(lossy, victims.size()));
    }
  }
}
