package synod.simulation;

import static synod.membership.MemberState.Kind.DIVERGED;

import java.util.List;
import java.util.Set;
import java.util.function.Consumer;
import java.util.stream.Stream;
import org.junit.jupiter.api.Test;
import synod.paxos.Role;
import synod.simulation.node.Mutant;
import synod.simulation.node.SimDisk;
import synod.simulation.node.SimNode;

/**
 * The first member returns on a disk from a time when it was the only acceptor, and takes a write
 * before the others reach it. Whatever that disk says about them, it must not stop them.
 */
class OutgrownDiskTest {
  private static final int SEEDS = 3;

  private Script script;
  private SimNode a;
  private SimNode b;
  private SimNode c;

  @Test
  void theDiskHasRemovedTheMembersThatWereAddedAgain() {
    run(
        emptied -> {
          script.change(a, nodes -> nodes.filter(node -> node.name().equals("a")));
          SimDisk.Image old = script.copy(a);
          for (SimNode node : emptied) {
            node.crash();
            node.disk().replace();
            script.add(a, node);
          }
          forkFrom(old);
        });
  }

  @Test
  void theDiskKnowsTheOtherMembersAsReplicas() {
    run(
        others -> {
          // The cluster grows again only if the configuration of a still lists three voters.
          script.sim.operator().pin(a, b.member(), c.member());
          Set<Role> replica = Set.of(Role.LEARNER, Role.GATEWAY);
          script.change(
              a,
              nodes -> nodes.map(node -> node.name().equals("a") ? node : node.withRoles(replica)));
          SimDisk.Image old = script.copy(a);
          script.change(a, nodes -> Stream.of(a.member(), b.member(), c.member()));
          forkFrom(old);
        });
  }

  private void run(Consumer<List<SimNode>> body) {
    for (long seed = 1; seed <= SEEDS; seed++) {
      script = new Script(seed, Mutant.NONE, false, List.of("a", "b", "c"), List.of());
      a = script.sim.node("a");
      b = script.sim.node("b");
      c = script.sim.node("c");
      script.sim.checked(
          () -> {
            script.write(a, "first");
            script.awaitVotes(a, b, c);
            body.accept(List.of(b, c));
            return this;
          });
    }
  }

  /** The member c reaches a before it reaches b, so it has no leader then. */
  private void forkFrom(SimDisk.Image old) {
    script.awaitVotes(a, b, c);
    script.write(b, "paid");
    script.isolate(a);
    script.isolate(b);
    script.rollBack(a, old);
    script.sim.watch().allowForks();
    script.write(a, "apart");
    script.pass(Script.A_WHILE);
    script.reconnect(a);
    script.await("a gives way", () -> a.is(DIVERGED));
    script.reconnect(b);
    script.write(b, "later");
    script.read(c, "paid", true);
  }
}
