package synod.bench.scenario;

import static synod.bench.report.Figure.MEBIBYTE;

import java.io.IOException;
import java.util.EnumMap;
import java.util.List;
import java.util.Map;
import java.util.TreeMap;
import synod.bench.report.Figure;
import synod.bench.target.Processes;
import synod.bench.target.ServerMetrics;
import synod.bench.target.Servers.Member;
import synod.cli.io.CommandFailedException;

/** Reads the current resource use of Synod nodes, from their metrics and the kernel. */
public final class NodeGauges {
  private static final String DISK = "synod_disk_used_bytes{";

  private NodeGauges() {}

  /**
   * Returns each node's metrics by node name. A node that doesn't respond has no metrics. This
   * method blocks.
   *
   * @throws CommandFailedException if a node's response lacks a required metric
   */
  public static Map<String, Map<Figure, Double>> read(List<Member> nodes) {
    Map<String, Map<Figure, Double>> all = new TreeMap<>();
    for (Member node : nodes) {
      try {
        all.put(node.name(), figures(node, node.metrics()));
      } catch (IOException e) {
        all.put(node.name(), Map.of()); // Skip this node. The report counts the missing samples.
      }
    }
    return all;
  }

  private static Map<Figure, Double> figures(Member node, ServerMetrics metrics) {
    Map<Figure, Double> figures = new EnumMap<>(Figure.class);
    try {
      figures.put(Figure.DISK, metrics.get(DISK) / MEBIBYTE);
      figures.put(Figure.LOG_DISK, metrics.get(DISK + "part=\"acceptor\"") / MEBIBYTE);
      figures.put(Figure.STATE_DISK, metrics.get(DISK + "part=\"state\"") / MEBIBYTE);
      // This metric doesn't exist before the first snapshot.
      double snapshots = metrics.find(DISK + "part=\"checkpoints\"").orElse(0);
      figures.put(Figure.SNAPSHOT_DISK, snapshots / MEBIBYTE);
      figures.put(Figure.HISTORY, metrics.get("synod_history_bytes") / MEBIBYTE);
      figures.put(Figure.LOG_SLOTS, metrics.get("synod_log_slots"));
      figures.put(Figure.HEAP, metrics.get("jvm_memory_used_bytes{area=\"heap\"") / MEBIBYTE);
      figures.put(Figure.SNAPSHOTS, metrics.get("synod_snapshots_taken_total"));
      putIfKnown(figures, Figure.LIVE, metrics.get("jvm_gc_live_data_size_bytes"));
    } catch (IOException e) {
      throw new CommandFailedException(
          node.name() + ": " + e.getMessage() + "; does it run another version?", e);
    }
    node.pid()
        .ifPresent(
            pid -> putIfKnown(figures, Figure.RESIDENT, Processes.residentBytes(List.of(pid))));
    return figures;
  }

  private static void putIfKnown(Map<Figure, Double> figures, Figure figure, double bytes) {
    if (bytes > 0) {
      figures.put(figure, bytes / MEBIBYTE);
    }
  }
}
