package synod.benchmarks;

import static synod.benchmarks.Checks.inRange;
import static synod.benchmarks.Checks.require;

import com.typesafe.config.ConfigException;
import com.typesafe.config.ConfigFactory;
import java.io.IOException;
import java.nio.file.Path;
import java.time.Duration;
import java.util.Map;
import java.util.concurrent.Callable;
import picocli.CommandLine.Command;
import picocli.CommandLine.ITypeConverter;
import picocli.CommandLine.Model.CommandSpec;
import picocli.CommandLine.Option;
import picocli.CommandLine.ParameterException;
import picocli.CommandLine.Spec;
import picocli.CommandLine.TypeConversionException;
import synod.benchmarks.capacity.CapacityPhase;
import synod.benchmarks.capacity.CapacityPlan;
import synod.benchmarks.capacity.CapacityRun;
import synod.benchmarks.capacity.DataSet;
import synod.benchmarks.cluster.EtcdServers;
import synod.node.config.HeapBudget;
import synod.store.mvcc.MvccWriter;

/** {@code synod bench capacity}: measures the operation of a cluster with a large data set. */
@Command(
    name = "capacity",
    mixinStandardHelpOptions = true,
    sortOptions = false,
    description = {
      "Measure the load, disk, memory, restart and backup of a large data set.",
      "With one member, the phases are load, restart, updates, compaction and backup.",
      "With three, they are load, restart, updates, compaction, repair, failover, digest, backup, restore and verify.",
      "Nothing has a deadline. After a failure or Ctrl-C the data is kept, and --from resumes the run.",
      ""
    },
    exitCodeListHeading = "Exit codes:%n",
    exitCodeList = {"0:all phases are complete", "1:a phase failed", "2:invalid command line"})
final class CapacityCommand implements Callable<Integer> {
  private static final int UPDATES_PER_SECOND = 200;

  @Spec private CommandSpec spec;

  @Option(
      names = "--dir",
      required = true,
      paramLabel = "DIR",
      description = "An empty directory on the disk to be measured. It keeps the results and logs.")
  private Path directory;

  @Option(
      names = "--bytes",
      paramLabel = "SIZE",
      converter = Sizes.class,
      description = "The size of all values, such as 500MB or 4GiB. Give this or --keys.")
  private Long bytes;

  @Option(names = "--keys", paramLabel = "N", description = "The number of keys.")
  private Long keys;

  @Option(
      names = "--value-bytes",
      paramLabel = "N",
      defaultValue = "10000",
      description = "The size of each value (${DEFAULT-VALUE}).")
  private int valueBytes;

  @Option(
      names = "--members",
      paramLabel = "N",
      defaultValue = "3",
      description = "1 or 3 (${DEFAULT-VALUE}).")
  private int members;

  @Option(
      names = "--heap",
      paramLabel = "SIZE",
      converter = Sizes.class,
      defaultValue = "4GiB",
      description = "The maximum heap of each of Synod's members (${DEFAULT-VALUE}).")
  private long heapBytes;

  @Option(
      names = "--etcd",
      paramLabel = "FILE",
      description = "Measure this etcd program instead of Synod. Needs --members 1.")
  private Path etcd;

  @Option(
      names = "--seconds",
      paramLabel = "N",
      defaultValue = "30",
      description = "Duration of the undisturbed updates, and of their warm-up (${DEFAULT-VALUE}).")
  private int seconds;

  @Option(
      names = "--from",
      paramLabel = "PHASE",
      description = "Resume the run in --dir at this phase. A load continues where it stopped.")
  private CapacityPhase from;

  /** Reads a size as in the configuration files. */
  static final class Sizes implements ITypeConverter<Long> {
    @Override
    public Long convert(String text) {
      try {
        return ConfigFactory.parseMap(Map.of("size", text)).getBytes("size");
      } catch (ConfigException e) {
        throw new TypeConversionException("expected a size such as 500MB or 4GiB, not " + text);
      }
    }
  }

  @Override
  public Integer call() throws IOException {
    CapacityPlan plan;
    try {
      plan = plan();
    } catch (IllegalArgumentException e) {
      throw new ParameterException(spec.commandLine(), e.getMessage(), e);
    }
    CapacityRun.run(plan, from, spec.commandLine().getOut(), spec.commandLine().getErr());
    return 0;
  }

  private CapacityPlan plan() {
    require((bytes == null) != (keys == null), "give either --bytes or --keys");
    inRange("--value-bytes", valueBytes, DataSet.MIN_VALUE_BYTES, DataSet.MAX_VALUE_BYTES);
    inRange("--seconds", seconds, 1, 3_600);
    long count = keys == null ? bytes / valueBytes : keys;
    require(count >= 1 && count <= Integer.MAX_VALUE, "the run needs 1 to 2 billion keys");
    require(members == 1 || members == 3, "--members: 1 or 3, not " + members);
    require(etcd == null || members == 1, "--etcd needs --members 1");
    require(
        from == null || CapacityPhase.of(members).contains(from),
        "--from: the phases are " + CapacityPhase.of(members));
    if (etcd == null) {
      checkHeap(count);
    }
    String root = System.getenv("SYNOD_ROOT");
    require(root != null, "start this benchmark with scripts/bench");
    return new CapacityPlan(
        directory.toAbsolutePath(),
        etcd == null ? null : Path.of(EtcdServers.find(etcd)),
        Path.of(root, "scripts"),
        members,
        heapBytes,
        new DataSet(count, valueBytes),
        UPDATES_PER_SECOND,
        Duration.ofSeconds(seconds));
  }

  /** Reports a heap that is too small now, because a node would do so only late in the load. */
  private void checkHeap(long count) {
    int versionBytes = 28; // the encoded version of a key that has been updated
    long needed = count * (DataSet.KEY_BYTES + versionBytes + MvccWriter.INDEX_OVERHEAD_BYTES);
    long enough = HeapBudget.MINIMUM_HEAP;
    while (HeapBudget.indexLimit(enough) < needed) {
      enough += 64L << 20;
    }
    require(heapBytes >= enough, "--heap: " + count + " keys need " + (enough >> 20) + "MiB");
  }
}
