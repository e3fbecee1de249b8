package synod.lab.torture;

import java.io.IOException;
import java.nio.file.Path;
import java.util.List;
import java.util.function.BooleanSupplier;
import synod.lab.etcd.EtcdWorkload;
import synod.lab.machine.Lab;
import synod.lab.workload.Acknowledged;
import synod.lab.workload.DiskAudit;

/** Clients of etcd's gRPC API. */
record EtcdLoad(Lab lab, EtcdWorkload workload) implements TortureLoad {
  /** Additional space on each disk, for the large values and their copies in logs and snapshots. */
  static final long DISK_BYTES = 384L << 20;

  static Factory factory(Lab lab, Path directory, long seed) {
    return (tally, availability) ->
        new EtcdLoad(
            lab,
            new EtcdWorkload(
                () -> lab.nodes().stream().map(Lab::etcdAddress).toList(),
                lab.ca(),
                directory.resolve("history.bin"),
                seed,
                tally,
                availability::acknowledged));
  }

  @Override
  public List<Runnable> clients(int count, int rate, BooleanSupplier working) {
    return workload.clients(count, rate, working);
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
  public void check(TortureReport report) throws IOException {
    report.findings(workload.check());
    // The history on disk is compacted, so the final range reads replace a search for each write.
    report.audits(DiskAudit.of(lab.nodes(), new Acknowledged()), 0);
  }
}
