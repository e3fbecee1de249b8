package synod.lab.fault;

import java.util.List;
import java.util.Optional;
import java.util.Random;
import java.util.function.Function;
import java.util.regex.Pattern;
import synod.cli.io.CommandFailedException;
import synod.cli.local.LocalNode;
import synod.lab.fault.Fault.Effect;
import synod.lab.machine.FaultKind;
import synod.lab.machine.Network;

/**
 * Limits the nodes' bandwidth, or delays their packets.
 *
 * @param unit the name of the quantity that {@code evidence} matches
 * @param evidence matches the counter in the kernel's statistics that must be positive if the fault
 *     had an effect
 * @param plan chooses the arguments of a queueing discipline
 */
record ShapeFault(FaultKind kind, String unit, Pattern evidence, Function<Random, String> plan) {
  static final ShapeFault BANDWIDTH =
      new ShapeFault(
          FaultKind.BANDWIDTH,
          "packets had to wait",
          Pattern.compile("overlimits (\\d+)"),
          random -> "tbf rate " + random.nextInt(250, 1_500) + "kbit burst 8kb latency 800ms");

  static final ShapeFault LATENCY =
      new ShapeFault(
          FaultKind.LATENCY,
          "packets were late",
          Pattern.compile("Sent \\d+ bytes (\\d+) pkt"),
          random -> {
            int millis = random.nextInt(10, 150);
            return "netem delay " + millis + "ms " + millis / 3 + "ms";
          });

  Effect apply(Injection fault, Network network) {
    List<String> nodes = fault.lab().nodes().stream().map(LocalNode::name).toList();
    String discipline = plan.apply(fault.random());
    nodes.forEach(node -> network.shape(node, discipline));
    fault.hold(discipline + " at all nodes", fault.random().nextInt(3_500, 7_000));
    List<Long> counts = nodes.stream().map(node -> network.statistic(node, evidence)).toList();
    nodes.forEach(network::unshape);
    long affected = counts.stream().filter(count -> count > 0).count();
    long total = counts.stream().mapToLong(Long::longValue).sum();
    return new Effect(affected > 0, "%d %s at %d nodes".formatted(total, unit, affected));
  }

  /**
   * Tries the fault on one node. Returns the reason if the kernel does not support the fault, or
   * empty otherwise.
   */
  Optional<String> whyUnsupported(Network network, String node) {
    try {
      network.shape(node, plan.apply(new Random(0)));
      network.unshape(node);
      return Optional.empty();
    } catch (CommandFailedException e) {
      return Optional.of(e.getMessage());
    }
  }
}
