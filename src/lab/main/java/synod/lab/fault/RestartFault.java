package synod.lab.fault;

import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.OptionalLong;
import java.util.Random;
import java.util.stream.Collectors;
import synod.cli.io.CommandFailedException;
import synod.cli.local.LocalNode;
import synod.cli.local.RollingRestart;
import synod.lab.machine.FaultKind;
import synod.lab.machine.Lab;

/** Rolling restart: all nodes are stopped (SIGTERM) and started again, one after the other. */
record RestartFault(Lab lab) implements Fault {
  @Override
  public FaultKind kind() {
    return FaultKind.ROLLING_RESTART;
  }

  @Override
  public String variant() {
    return "";
  }

  @Override
  public Strike strike(Random random) {
    return new Restarted();
  }

  private final class Restarted implements Strike {
    private final Map<String, OptionalLong> before = pids();
    private final String leader = leaderName();

    @Override
    public String what() {
      return before.keySet().stream().collect(Collectors.joining(" "));
    }

    /** The fault lasts until the last node is available again. */
    @Override
    public long millis() {
      return 0;
    }

    @Override
    public void heal() {
      List<String> killed =
          new RollingRestart(
                  lab.cluster(), lab::start, Lab.RECOVERY_TIMEOUT, Lab.STOP_TIMEOUT, line -> {})
              .run();
      if (!killed.isEmpty()) {
        throw new CommandFailedException(
            String.join(", ", killed) + " did not stop when asked to, in a rolling restart");
      }
    }

    @Override
    public Effect effect() {
      Map<String, OptionalLong> after = pids();
      long replaced =
          before.keySet().stream()
              .filter(name -> !before.get(name).equals(after.get(name)))
              .count();
      return new Effect(
          replaced == lab.size(),
          "%d processes ended when asked to and were replaced, %s led before and %s afterwards"
              .formatted(replaced, leader, leaderName()));
    }

    private Map<String, OptionalLong> pids() {
      Map<String, OptionalLong> pids = new LinkedHashMap<>();
      lab.nodes().forEach(node -> pids.put(node.name(), node.pid()));
      return pids;
    }

    private String leaderName() {
      return lab.leader().map(LocalNode::name).orElse("nobody");
    }
  }
}
