package synod.simulation;

import static org.assertj.core.api.Assertions.assertThat;
import static synod.simulation.base.Swarm.MILLI;

import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.SplittableRandom;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import synod.paxos.Ballot;
import synod.paxos.Effect;
import synod.paxos.Message;
import synod.paxos.Quorums;
import synod.simulation.base.Swarm;
import synod.simulation.node.Computer;
import synod.simulation.node.Mutant;
import synod.simulation.node.Watcher;
import synod.testseeds.Seeds;

/**
 * Random schedules in which the leader sends slots late. That needs a fast network, fast disks, and
 * eager clients that leave most nodes alone, which the usual schedules never combine.
 */
class BusyLeaderTest {
  private static final List<String> NODES = List.of("n1", "n2", "n3", "n4", "n5");

  /** Counts the accept requests that leave after their slot has been announced as chosen. */
  private static final class LateRequests implements Watcher {
    private final Map<Ballot, Long> chosenUpTo = new HashMap<>();
    long count;

    @Override
    public void sent(Computer from, Effect.Send send) {
      if (send.message() instanceof Message.Chosen notice) {
        chosenUpTo.merge(notice.ballot(), notice.upTo(), Math::max);
      } else if (send.message() instanceof Message.Accept accept
          && accept.slot() <= chosenUpTo.getOrDefault(accept.ballot(), 0L)) {
        count++;
      }
    }
  }

  @Test
  @Tag("slow")
  void noRuleIsBrokenWhileAcceptorsAreLate() {
    simulate(Seeds.FIRST, 2);
  }

  @Test
  @Tag("nightly")
  void noRuleIsBrokenInManySuchSchedules() {
    simulate(Seeds.FIRST + 2, 60);
  }

  private static void simulate(long firstSeed, int count) {
    int withLateRequests = 0;
    for (long seed = firstSeed; seed < firstSeed + count; seed++) {
      System.out.println("Simulating a busy leader with seed " + seed);
      SplittableRandom random = new SplittableRandom(seed);
      Simulation simulation = new Simulation(random, busy(Swarm.draw(random)), Mutant.NONE, false);
      simulation.sendClientsTo(simulation.node("n2"));
      LateRequests late = new LateRequests();
      simulation.watch().add(late);

      simulation.checked(simulation::run);

      withLateRequests += late.count > 0 ? 1 : 0;
    }
    assertThat(withLateRequests).isGreaterThanOrEqualTo(count / 2);
  }

  private static Swarm busy(Swarm drawn) {
    Swarm.Net net = drawn.net();
    Swarm.Disk disk = drawn.disk();
    long fast = MILLI / 10;
    return new Swarm(
        NODES,
        List.of(),
        List.of(),
        Quorums.majority(NODES),
        drawn.settings(),
        new Swarm.Net(
            fast,
            fast,
            net.lossPerMille() / 10,
            net.doublePerMille(),
            net.latePerMille() / 10,
            net.lateBy(),
            net.healthy().slow()),
        new Swarm.Disk(fast, fast, disk.stallPerMille(), disk.stallFor()),
        drawn.faults(),
        3,
        600,
        drawn.changes(),
        drawn.keys(),
        10 * MILLI,
        drawn.commitBytes(),
        drawn.snapshots());
  }
}
