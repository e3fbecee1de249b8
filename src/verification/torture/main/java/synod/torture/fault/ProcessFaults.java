package synod.torture.fault;

import java.io.IOException;
import java.net.Socket;
import java.util.ArrayList;
import java.util.Collections;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Locale;
import java.util.Map;
import java.util.Optional;
import java.util.OptionalLong;
import java.util.concurrent.atomic.AtomicReference;
import synod.cli.io.CommandFailedException;
import synod.cli.local.LocalNode;
import synod.cli.local.RollingRestart;
import synod.teaching.workload.NodeStatuses;
import synod.torture.fault.Fault.Effect;
import synod.torture.machine.Lab;
import synod.torture.machine.Shell;

/** Faults that kill, pause, restart or limit the nodes' processes. */
final class ProcessFaults {
  /** The util-linux tool that changes the resource limits of a running process. */
  static final String PRLIMIT = "prlimit";

  /**
   * Minimum duration of a process pause. The value exceeds synod.timing.request-timeout, which is
   * the nodes' longest timeout.
   */
  private static final int SHORTEST_PAUSE_MILLIS = 5_200;

  private static final int ANSWER_MILLIS = 400;

  private ProcessFaults() {}

  /** Kills several nodes simultaneously with {@code kill -9}, and restarts them after a delay. */
  static Effect kill(Injection fault, int count) {
    List<LocalNode> victims = fault.shuffledNodes().subList(0, count);
    long alive = victims.stream().filter(LocalNode::isAlive).count();
    victims.parallelStream().forEach(LocalNode::kill);
    long dead = victims.stream().filter(node -> !node.isAlive()).count();
    fault.holdDown(victims);
    victims.forEach(fault.lab()::start);
    return new Effect(
        alive == count && dead == count,
        "%d of %d processes were gone at once".formatted(dead, alive));
  }

  /**
   * Pauses the leader with SIGSTOP for longer than any node timeout, then resumes it with SIGCONT.
   */
  static Effect pause(Injection fault) {
    int millis = fault.random().nextInt(SHORTEST_PAUSE_MILLIS, 7_500);
    Optional<LocalNode> leader = fault.awaitLeader();
    LocalNode victim = leader.orElse(fault.anyNode());
    victim.pause();
    long start = System.nanoTime();
    AtomicReference<String> successor = new AtomicReference<>();
    fault.hold(
        victim.name() + (leader.isPresent() ? "" : " (no leader)"),
        millis,
        () -> {
          NodeStatuses others = NodeStatuses.read(fault.nodesExcept(victim), fault.lab().http());
          others
              .leader()
              .ifPresent(name -> successor.set(name + " at ballot " + others.ballot(name)));
        });
    boolean throughout = victim.state() == LocalNode.ProcessState.PAUSED;
    long paused = (System.nanoTime() - start) / 1_000_000;
    victim.resume();
    boolean replaced = successor.get() != null;
    String outcome = replaced ? "successor: " + successor : "no successor";
    return new Effect(
        leader.isPresent() && throughout && paused >= SHORTEST_PAUSE_MILLIS && replaced,
        String.format(Locale.ROOT, "paused for %.1f s, %s", paused / 1e3, outcome));
  }

  /** Stops all nodes (SIGTERM) one after the other, and restarts each before stopping the next. */
  static Effect rollingRestart(Injection fault) {
    Lab lab = fault.lab();
    Map<String, OptionalLong> pids = new LinkedHashMap<>();
    lab.nodes().forEach(node -> pids.put(node.name(), node.pid()));
    String leader = leaderName(fault);
    fault.hold(String.join(" ", pids.keySet()), 0);
    List<String> killed =
        RollingRestart.run(
            lab.cluster(), lab::start, Lab.RECOVERY_TIMEOUT, Lab.STOP_TIMEOUT, line -> {});
    if (!killed.isEmpty()) {
      throw new CommandFailedException(
          String.join(", ", killed) + " did not stop when asked to, in a rolling restart");
    }
    long replaced =
        lab.nodes().stream().filter(node -> !node.pid().equals(pids.get(node.name()))).count();
    return new Effect(
        replaced == lab.size(),
        "%d processes ended when asked to and were replaced, %s led before and %s afterwards"
            .formatted(replaced, leader, leaderName(fault)));
  }

  private static String leaderName(Injection fault) {
    return fault.leader().map(LocalNode::name).orElse("nobody");
  }

  /**
   * Prevents a node from opening files or accepting connections, as if it had run out of file
   * descriptors. Files and connections that are already open are unaffected. The node's learner may
   * stop permanently, so the node is killed and restarted at the end, as a process supervisor would
   * do after a failed health check.
   */
  static Effect exhaustFileTable(Injection fault) {
    int millis = fault.random().nextInt(4_000, 8_000);
    boolean leads = fault.random().nextBoolean();
    LocalNode other = fault.anyNode();
    LocalNode victim = leads ? fault.awaitLeader().orElse(other) : other;
    long process =
        victim
            .pid()
            .orElseThrow(() -> new CommandFailedException(victim.name() + " is not running"));
    // A limit of three file descriptors leaves none free, because standard input, output and error
    // use all three.
    Shell.run(PRLIMIT, "--pid", Long.toString(process), "--nofile=3:");
    List<Boolean> probes = new ArrayList<>();
    fault.hold(victim.name(), millis, () -> probes.add(answersNewClient(fault.lab(), victim)));
    victim.kill();
    fault.lab().start(victim);
    int answered = Collections.frequency(probes, true);
    return new Effect(
        probes.size() > 1 && answered <= 1,
        String.format(
            Locale.ROOT,
            "no file or connection could be opened for %.1f s, %d of %d new clients were answered",
            millis / 1e3,
            answered,
            probes.size()));
  }

  private static boolean answersNewClient(Lab lab, LocalNode node) {
    try (Socket socket = new Socket()) {
      return lab.request(socket, node, "/health/live", ANSWER_MILLIS).getInputStream().read() >= 0;
    } catch (IOException e) {
      return false;
    }
  }
}
