package synod.lab.fault;

import java.util.List;
import java.util.regex.Pattern;
import synod.cli.local.LocalNode;
import synod.lab.fault.Fault.Effect;
import synod.lab.machine.Network;

/** Limits the network bandwidth of all nodes, so that packets are queued. */
final class BandwidthFault {
  private static final Pattern WAITED = Pattern.compile("overlimits (\\d+)");

  private BandwidthFault() {}

  static Effect apply(Injection fault, Network network) {
    List<String> nodes = fault.lab().nodes().stream().map(LocalNode::name).toList();
    String discipline = discipline(fault.random().nextInt(250, 1_500));
    nodes.forEach(node -> network.shape(node, discipline));
    fault.hold(discipline + " at all nodes", fault.random().nextInt(3_500, 7_000));
    List<Long> counts = nodes.stream().map(node -> network.statistic(node, WAITED)).toList();
    nodes.forEach(network::unshape);
    long affected = counts.stream().filter(count -> count > 0).count();
    long total = counts.stream().mapToLong(Long::longValue).sum();
    return new Effect(
        affected > 0, "%d packets had to wait at %d nodes".formatted(total, affected));
  }

  /** Tries the fault on one node, and throws if the kernel does not support it. */
  static void probe(Network network, String node) {
    network.shape(node, discipline(1_000));
    network.unshape(node);
  }

  private static String discipline(int kilobits) {
    return "tbf rate " + kilobits + "kbit burst 8kb latency 800ms";
  }
}
