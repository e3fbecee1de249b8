package synod.simulation;

import static org.assertj.core.api.Assertions.assertThat;

import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import java.util.concurrent.atomic.AtomicInteger;
import org.junit.jupiter.api.Test;
import synod.client.Lease;
import synod.client.SynodClient;
import synod.client.access.InternalClient;
import synod.model.internal.LeaseBudget;
import synod.simulation.base.Swarm;
import synod.simulation.node.Mutant;
import synod.simulation.node.SimNode;
import synod.simulation.recipe.ClientProcess;

/**
 * Checks the documented outage that the production client's leases, and therefore its locks,
 * survive. The outage begins at a random moment between two renewals.
 */
class LeaseSimulationTest {
  private static final Duration TTL = Duration.ofSeconds(10);
  private static final long OUTAGE = LeaseBudget.survivedOutage(TTL).toNanos();
  private static final List<String> NAMES = List.of("a", "b", "c");
  private static final int SEEDS = 8;

  private Script script;
  private ClientProcess process;
  private SynodClient client;
  private List<SimNode> nodes;
  private final List<Lease> leases = new ArrayList<>();

  private void start(long seed) {
    script = new Script(seed, Mutant.NONE, false, NAMES, List.of());
    nodes = NAMES.stream().map(script.sim::node).toList();
    script.write(nodes.get(0), "first");
    process = ClientProcess.withoutFaults(script.sim, "app");
    client = InternalClient.create(process, process);
    leases.clear();
    for (int i = 0; i < 20; i++) {
      client.grantLease(TTL).thenAccept(leases::add);
      script.pass(100 * Swarm.MILLI);
    }
    script.await("the leases are granted", () -> leases.size() == 20);
    script.pass(script.sim.random().nextLong(TTL.toNanos() / 3));
  }

  private void noLeaseIsLostBy(Runnable outage) {
    for (int seed = 1; seed <= SEEDS; seed++) {
      start(seed);
      outage.run();
      script.pass(TTL.toNanos() + Swarm.MILLI * 1_000);
      assertThat(leases).as("seed %d", seed).allMatch(Lease::isAlive);
    }
  }

  @Test
  void aLeaseSurvivesAPauseOfTheCluster() {
    noLeaseIsLostBy(() -> nodes.forEach(node -> node.pause(OUTAGE)));
  }

  @Test
  void aLeaseSurvivesAPartitionOfItsClient() {
    noLeaseIsLostBy(() -> process.disconnect(OUTAGE));
  }

  @Test
  void aLeaseSurvivesASilentLeaderAfterStalls() {
    noLeaseIsLostBy(
        () -> {
          for (long stall : new long[] {700, 1_300, 2_500, 3_000}) {
            nodes.forEach(node -> node.pause(stall * Swarm.MILLI));
            script.pass((stall + 1_000) * Swarm.MILLI);
          }
          nodes.stream().filter(SimNode::isLeading).forEach(node -> node.pause(Script.FOREVER));
        });
  }

  @Test
  void aLongerOutageLosesTheLeaseBeforeItExpires() {
    start(1);
    process.disconnect(TTL.toNanos());
    script.pass(TTL.toNanos() / 10 * 8);
    assertThat(leases).allMatch(lease -> lease.lost().toCompletableFuture().isDone());
  }

  @Test
  void leasesThatWereGrantedAtDifferentTimesShareTheirRenewals() {
    start(1);
    AtomicInteger requests = new AtomicInteger();
    InternalClient.operations(client).observe((sent, outcome, nanos) -> requests.incrementAndGet());
    script.pass(4 * LeaseBudget.renewalInterval(TTL).toNanos());
    assertThat(requests).hasValueBetween(3, 9);
  }
}
