package synod.lab.fault;

import java.util.List;
import java.util.Random;
import synod.cli.local.LocalNode;
import synod.lab.machine.FaultKind;
import synod.lab.machine.Lab;
import synod.lab.machine.Network;
import synod.lab.machine.Network.Drop;

/** Dropped packets: several kinds of partitions, and random loss. */
record DropFault(Lab lab, Network network, FaultKind kind, String variant, Plan plan)
    implements Fault {
  private static final int SHORTEST_MILLIS = 3_500;
  private static final int LONGEST_MILLIS = 7_000;

  /** Chooses the packets to drop. */
  interface Plan {
    /**
     * @param leader the current leader, or any node if there is none
     */
    Cut draw(Lab lab, Network network, LocalNode leader, Random random);
  }

  /**
   * @param what a human-readable description
   */
  record Cut(String what, List<Drop> drops) {}

  @Override
  public Strike strike(Random random) {
    int millis = random.nextInt(SHORTEST_MILLIS, LONGEST_MILLIS);
    LocalNode any = lab.nodes().get(random.nextInt(lab.size()));
    return new Dropping(plan.draw(lab, network, lab.awaitLeader().orElse(any), random), millis);
  }

  private final class Dropping implements Strike {
    private final Cut cut;
    private final int millis;
    private List<Long> tried = List.of();
    private List<Long> dropped = List.of();

    Dropping(Cut cut, int millis) {
      this.cut = cut;
      this.millis = millis;
      network.drop(cut.drops());
    }

    @Override
    public String what() {
      return cut.what();
    }

    @Override
    public long millis() {
      return millis;
    }

    @Override
    public void heal() {
      tried = network.tried(cut.drops());
      dropped = network.dropped(cut.drops());
      network.heal();
    }

    /** The fault has an effect only if packets were sent on every blocked link. */
    @Override
    public Effect effect() {
      long silent = tried.stream().filter(count -> count == 0).count();
      long lost = dropped.stream().mapToLong(Long::longValue).sum();
      return new Effect(
          tried.size() == cut.drops().size() && silent == 0 && lost > 0,
          "%d packets dropped by %d rules%s"
              .formatted(
                  lost,
                  dropped.size(),
                  silent == 0 ? "" : ", none came to " + silent + " of them"));
    }
  }
}
