package synod.benchmarks.scenario;

import static org.assertj.core.api.Assertions.assertThat;

import java.util.List;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.Timeout;
import org.junit.jupiter.api.extension.RegisterExtension;
import synod.benchmarks.cluster.NoServers;
import synod.benchmarks.cluster.Servers.Member;
import synod.benchmarks.cluster.Target;
import synod.benchmarks.kubernetes.KubernetesDriver;
import synod.benchmarks.kubernetes.KubernetesLoad;
import synod.benchmarks.load.OutcomeCounts;
import synod.benchmarks.load.Workload;
import synod.junit.SynodExtension;

/**
 * Runs the Kubernetes workloads against a node in this JVM. Checks the outcomes, but not
 * performance.
 */
@Timeout(120)
class KubernetesLoadsIT {
  /** The number of objects, which is one more than fits on a page. */
  private static final int OBJECTS = 501;

  @RegisterExtension static final SynodExtension SYNOD = SynodExtension.nodes(1);

  @Test
  void everyLoadSucceedsAndAListOfUnexpectedLengthFails() throws Exception {
    Workload workload = KubernetesDriver.workload(OBJECTS);
    try (Target writer = target();
        Target stranger = target()) {
      WorkloadRunner.fill(writer, workload);
      assertThat(workload.bytesPut() / OBJECTS).isBetween(4_000L, 4_300L);

      for (KubernetesLoad load : KubernetesLoad.values()) {
        assertThat(run(writer, load, workload).lastFailure()).as(load.label()).isEmpty();
      }
      assertThat(run(stranger, KubernetesLoad.PAGES, workload).lastFailure())
          .hasValue("found 501 objects instead of 0");
      // This client doesn't know the objects' revisions, so each of its updates first hits a
      // conflict.
      assertThat(run(stranger, KubernetesLoad.UPDATE, workload).lastFailure()).isEmpty();
    }
  }

  private static Target target() {
    List<Member> nodes =
        SYNOD.clientEndpoints().stream().map(node -> NoServers.member("n1", node)).toList();
    return new Target("grpc", NoServers.of("a"), () -> new KubernetesDriver(nodes));
  }

  private static OutcomeCounts run(Target target, KubernetesLoad load, Workload workload)
      throws Exception {
    OutcomeCounts outcomes = new OutcomeCounts();
    try (WorkloadRunner meter = WorkloadRunner.start(target, load.load(4), workload, outcomes)) {
      while (outcomes.successes() + outcomes.failures() < 3) {
        Thread.sleep(1);
      }
      assertThat(meter.drain()).isTrue();
    }
    target.endLoad();
    return outcomes;
  }
}
