package synod.node.maintenance;

import java.util.List;
import java.util.function.LongPredicate;
import synod.log.Log;
import synod.node.config.HeapBudget;
import synod.node.config.NodeConfig;
import synod.node.message.CborSerializable;
import synod.node.runtime.NodeContext;
import synod.node.runtime.Participation;
import synod.node.state.MemberHeaps;

/**
 * Exchanges heap sizes with the other members for {@link MemberHeaps}, and logs a message when this
 * node's heap limits the cluster's capacity. Not thread-safe.
 */
final class HeapReports {
  private static final Log LOG = Log.of(HeapReports.class);

  /**
   * The sender's heap size, and the sizes that it expects the other members to support. All sizes
   * are in bytes.
   */
  public record Report(
      String fingerprint, String from, long heap, long indexBytes, int maxRequestBytes)
      implements HousekeepingActor.Message, CborSerializable {}

  private final NodeContext node;
  private final Participation participation;
  private final MemberHeaps heaps;
  private final long heap;
  private boolean hasWarned;
  private boolean wasFull;

  HeapReports(NodeContext node, Participation participation) {
    this.node = node;
    this.participation = participation;
    heaps = node.state().heaps();
    heap = node.config().admission().heap();
  }

  /** Returns this node's report for the other members. */
  Report own() {
    heaps.reported(node.name(), heap, members());
    if (heaps.isIndexFull() != wasFull) {
      wasFull = !wasFull;
      if (wasFull) {
        LOG.warn(
            "the key index fills the heap of {}: new keys are refused", heaps.smallest().member());
      } else {
        LOG.info("the key index has room again: new keys are accepted");
      }
    }
    int maxBytes = node.config().admission().requests().maxBytes();
    return new Report(node.config().fingerprint(), node.name(), heap, heaps.indexBytes(), maxBytes);
  }

  void received(Report report) {
    if (!report.fingerprint().equals(node.config().fingerprint())) {
      return;
    }
    heaps.reported(report.from(), report.heap(), members());
    LongPredicate isSufficient =
        size ->
            HeapBudget.largestRequest(size) >= report.maxRequestBytes()
                && HeapBudget.KEY_INDEX.of(size) >= report.indexBytes();
    if (!hasWarned && !isSufficient.test(heap)) {
      hasWarned = true;
      LOG.warn(
          "this node is too small for {}, which has a key index of {} MiB and admits requests of {}"
              + " bytes, so the cluster admits less: {}",
          report.from(),
          report.indexBytes() >> 20,
          report.maxRequestBytes(),
          HeapBudget.advice(heap, isSufficient));
    }
  }

  private List<String> members() {
    return participation.members().nodes().stream().map(NodeConfig.Node::name).toList();
  }
}
