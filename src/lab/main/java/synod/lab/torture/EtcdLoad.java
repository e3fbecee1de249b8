package synod.lab.torture;

import java.io.IOException;
import java.net.InetSocketAddress;
import java.nio.file.Path;
import java.util.List;
import java.util.function.Supplier;
import synod.lab.etcd.EtcdWorkload;
import synod.lab.etcd.Findings;
import synod.lab.machine.Lab;
import synod.lab.workload.Acknowledged;
import synod.lab.workload.RunReport;

/** The workload that uses etcd's gRPC API. */
record EtcdLoad(Shared shared, EtcdWorkload workload) implements TortureLoad {
  /** Additional space on each disk, for the large values and their copies in logs and snapshots. */
  static final long DISK_BYTES = 384L << 20;

  static EtcdLoad start(Shared shared, Path directory, long seed) throws IOException {
    Lab lab = shared.lab();
    Supplier<List<InetSocketAddress>> nodes =
        () -> lab.nodes().stream().map(Lab::etcdAddress).toList();
    Path history = directory.resolve("history.bin");
    return new EtcdLoad(
        shared,
        new EtcdWorkload(
            nodes, lab.ca(), history, seed, shared.tally(), shared.availability()::acknowledged));
  }

  @Override
  public List<Runnable> clients(int count, long intervalNanos) {
    return workload.clients(count, intervalNanos, shared.working());
  }

  @Override
  public void readEverywhere() {
    workload.readEverywhere();
  }

  @Override
  public void finish() throws IOException, InterruptedException {
    workload.finish();
  }

  @Override
  public void check(RunReport report) throws IOException {
    Findings findings = workload.check();
    findings.checked().forEach((what, count) -> report.line("checked %8d %s", count, what));
    report.field("checked", findings.checked());
    findings.problems().forEach(report::problem);
    // The on-disk history is compacted, so writes are verified by the final range reads instead of
    // being looked up individually.
    report.auditDisks(shared.lab().nodes(), new Acknowledged());
  }
}
