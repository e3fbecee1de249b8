package synod.simulation;

import static org.assertj.core.api.Assertions.assertThatThrownBy;

import java.util.List;
import org.junit.jupiter.api.Test;
import synod.simulation.base.Swarm;
import synod.simulation.node.Mutant;
import synod.simulation.node.SimDisk;
import synod.simulation.node.SimNode;

/**
 * Shows why a new cluster waits for all of its initial members. Nodes a and b try to write a key,
 * and b loses its disk. Nodes b and c then try to write without node a.
 */
class FormationScenariosTest {
  private static final long TRYING = 2_000 * Swarm.MILLI;

  private Script script;
  private SimNode a;
  private SimNode b;
  private SimNode c;

  private void start(long seed) {
    script = new Script(seed, Mutant.NONE, false, List.of("a", "b", "c"), List.of());
    a = script.sim.node("a");
    b = script.sim.node("b");
    c = script.sim.node("c");
  }

  @Test
  void ifAMajorityCouldFormTheClusterOneLostDiskWouldLoseAWrite() {
    start(1);
    script.isolate(c);
    formWithoutTheThird(a, b);
    script.write(a, "first");
    loseBAndSwapAForC();
    formWithoutTheThird(b, c);

    assertThatThrownBy(() -> script.write(b, "second"))
        .hasMessageContaining("only one cluster forms");
  }

  @Test
  void nothingIsWrittenUntilAllInitialMembersHaveMet() {
    start(1);
    script.isolate(c);
    script.refuses(a, Script.put("first"), TRYING);
    loseBAndSwapAForC();
    script.refuses(b, Script.put("second"), TRYING);
  }

  @Test
  void onceAllHaveMetAnyMemberRevealsALostDisk() {
    start(1);
    script.awaitVotes(a, b, c);
    script.isolate(c);
    script.write(a, "first");
    loseBAndSwapAForC();
    script.refuses(b, Script.put("second"), TRYING);
    script.reconnect(a);
    script.read(b, "first", true);
  }

  /** Node b hears late that the cluster has formed, when c has agreed to a second proposal. */
  @Test
  void theClusterServesIfItsFounderIsWipedJustAfterFormingIt() {
    for (long seed = 1; seed <= 6; seed++) {
      start(seed);
      script.await("a forms the cluster", () -> a.disk().membership().isFormed());
      script.sim.network().lag(a, b, 100 * Swarm.MILLI);
      script.sim.network().cut(a, c, 1);
      script.pass(Swarm.MILLI);
      script.sim.network().lag(a, b, -100 * Swarm.MILLI);
      script.sim.network().cut(a, c, -1);
      a.seemDownTo(c);
      a.crash();
      a.disk().replace();
      a.start();
      script.write(c, "first");
    }
  }

  private void formWithoutTheThird(SimNode one, SimNode other) {
    script.sim.operator().pin(one, other.member());
    script.sim.operator().pin(other, one.member());
    script.restart(one, SimDisk::replace);
    script.restart(other, SimDisk::replace);
  }

  private void loseBAndSwapAForC() {
    script.isolate(a);
    script.restart(b, SimDisk::replace);
    script.reconnect(c);
  }
}
