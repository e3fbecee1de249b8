package synod.benchmarks.age;

import static java.util.stream.Collectors.joining;

import java.io.File;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.EnumMap;
import java.util.List;
import java.util.Map;
import java.util.stream.Stream;
import synod.benchmarks.cluster.Processes;
import synod.platform.concurrent.Poll;
import synod.torture.machine.Shell;

/** The resources that one JVM holds at rest. */
record Footprint(Map<Resource, Long> amounts) {
  private static final int IDLE_SAMPLES = 4;
  private static final int IDLE_SAMPLE_MILLIS = 500;

  /** A resource, and the growth that pools, caches and pending merges can explain. */
  enum Resource {
    /** Up to 32 small tables await a join, in the state and in each of two snapshots. */
    FILES("files", 120),
    DESCRIPTORS("descriptors", 50),
    THREADS("threads", 10),
    HEAP("KiB of live heap", 4096),
    IDLE_CPU("ms of CPU time per idle second", 50);

    private final String unit;
    private final long tolerance;

    Resource(String unit, long tolerance) {
      this.unit = unit;
      this.tolerance = tolerance;
    }
  }

  /**
   * Measures a process that has no load.
   *
   * @param data its data directory, which need not exist
   * @param histogram the file in which to save the classes of its live objects
   */
  static Footprint of(long pid, Path data, Path histogram) throws IOException {
    Map<Resource, Long> amounts = new EnumMap<>(Resource.class);
    amounts.put(Resource.IDLE_CPU, idleCpu(List.of(pid)));
    amounts.put(Resource.FILES, descendants(data.toFile()));
    amounts.put(Resource.DESCRIPTORS, entries(pid, "fd"));
    amounts.put(Resource.THREADS, entries(pid, "task"));
    String jcmd = Path.of(System.getProperty("java.home"), "bin", "jcmd").toString();
    // A JVM is paused while it streams a histogram, so it could not read its own from the pipe.
    String buffered = "-J-Djdk.attach.allowStreamingOutput=false";
    String classes = Shell.run(jcmd, buffered, Long.toString(pid), "GC.class_histogram");
    Files.writeString(histogram, classes);
    long totalBytes = Long.parseLong(classes.substring(classes.lastIndexOf(' ') + 1));
    amounts.put(Resource.HEAP, totalBytes >> 10);
    return new Footprint(amounts);
  }

  /** Takes the quietest sample, because compilations and merges continue after the load. */
  private static long idleCpu(List<Long> pids) {
    double least = Double.MAX_VALUE;
    for (int i = 0; i < IDLE_SAMPLES; i++) {
      double before = Processes.cpuNanos(pids);
      Poll.pause(IDLE_SAMPLE_MILLIS);
      least = Math.min(least, Processes.cpuNanos(pids) - before);
    }
    return Math.round(least / 1000 / IDLE_SAMPLE_MILLIS);
  }

  /** Unlike {@link Files#walk}, this tolerates files that are deleted meanwhile. */
  private static long descendants(File file) {
    File[] children = file.listFiles();
    return children == null
        ? 0
        : Stream.of(children).mapToLong(child -> 1 + descendants(child)).sum();
  }

  private static long entries(long pid, String directory) throws IOException {
    try (Stream<Path> entries = Files.list(Path.of("/proc", Long.toString(pid), directory))) {
      return entries.count();
    }
  }

  /** Describes each resource that has grown by more than its tolerance. */
  List<String> growthSince(Footprint young) {
    return Stream.of(Resource.values())
        .filter(each -> amounts.get(each) > young.amounts.get(each) + each.tolerance)
        .map(each -> "from " + young.amounts.get(each) + " to " + describe(each))
        .toList();
  }

  private String describe(Resource resource) {
    return amounts.get(resource) + " " + resource.unit;
  }

  @Override
  public String toString() {
    return Stream.of(Resource.values()).map(this::describe).collect(joining(", "));
  }
}
