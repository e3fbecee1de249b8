package synod.torture.fault;

import java.io.IOException;
import java.net.http.HttpTimeoutException;
import java.util.ArrayList;
import java.util.HashMap;
import java.util.List;
import java.util.Locale;
import java.util.Map;
import java.util.Random;
import java.util.function.Consumer;
import synod.cli.http.Http;
import synod.cli.http.HttpAnswer;
import synod.cli.io.CommandFailedException;
import synod.cli.local.LocalNode;
import synod.platform.concurrent.Causes;
import synod.platform.concurrent.Poll;
import synod.teaching.workload.Availability;
import synod.teaching.workload.NodeStatuses;
import synod.teaching.workload.RunReport;
import synod.torture.fault.Fault.Effect;
import synod.torture.fault.FaultSummary.Event;
import synod.torture.machine.FaultKind;
import synod.torture.machine.Lab;

/**
 * Injects faults one at a time, each after all nodes have recovered from the previous one. The seed
 * determines the faults and their order, but not which node is the leader.
 */
public final class Nemesis {

  private static final int SHORTEST_REST_MILLIS = 1_000;
  private static final int LONGEST_REST_MILLIS = 2_500;

  private final Lab lab;
  private final FaultSchedule schedule;
  private final Random random;
  private final long kinds;
  private final Consumer<String> narration;
  private final Availability availability;
  private final List<Event> events = new ArrayList<>();
  private final Map<String, Long> lastStops = new HashMap<>();
  private final Elections elections = new Elections();
  private final DiskIds diskIds = new DiskIds();
  private final List<String> electionsWithoutFault = new ArrayList<>();
  private final List<String> problems = new ArrayList<>();
  private int electionsAtStart;
  private long roleStops;

  public Nemesis(
      Lab lab,
      List<Fault> faults,
      long seed,
      Availability availability,
      Consumer<String> narration) {
    this.lab = lab;
    this.availability = availability;
    this.random = new Random(seed);
    this.schedule = new FaultSchedule(faults, random);
    this.kinds = faults.stream().map(Fault::kind).distinct().count();
    this.narration = narration;
  }

  /**
   * Injects faults until the deadline has passed and every kind of fault has occurred. Then
   * disables the random role stops.
   *
   * @throws CommandFailedException if a node doesn't recover, or if an intact disk gives up its ID
   */
  public void run(long endNanos) {
    electionsAtStart = elections.readNew(lab.logs()).size();
    if (electionsAtStart == 0) {
      problems.add("elections cannot be counted, because no log shows the first one");
    }
    lab.nodes().forEach(diskIds::requireUnchanged);
    while (System.nanoTime() - endNanos < 0 || events.size() < kinds) {
      Fault fault = schedule.next();
      apply(fault, new Random(random.nextLong()));
      rest(random.nextInt(SHORTEST_REST_MILLIS, LONGEST_REST_MILLIS));
      lab.nodes().forEach(diskIds::requireUnchanged);
      for (String line : elections.readNew(lab.logs())) {
        narration.accept("  election between faults: " + line);
        electionsWithoutFault.add("after " + fault.label() + ": " + line);
      }
    }
    stopRoleChaos();
  }

  private void apply(Fault fault, Random draws) {
    long start = System.nanoTime();
    Consumer<String> announce = what -> narration.accept(fault.label() + ": " + what);
    Consumer<String> problem =
        what -> {
          narration.accept("  PROBLEM: " + what);
          problems.add(fault.label() + ": " + what);
        };
    Injection injection = new Injection(lab, diskIds, draws, announce, problem);
    Effect effect = fault.action().apply(injection);
    long healed = System.nanoTime();
    awaitHealthy(fault.label());
    if (fault.kind() == FaultKind.DISK_FULL) {
      // The nodes' probe is a delete, which succeeds while puts are still refused.
      lab.nodes().forEach(node -> injection.requireWrite(List.of(node), Lab.RECOVERY_TIMEOUT));
    }
    long back = System.nanoTime();
    long backMillis = (back - healed) / 1_000_000;
    int won = elections.readNew(lab.logs()).size();
    // The random stops of roles cause elections at any time.
    if (fault.kind() == FaultKind.HOSTILE && won > 0 && lab.roleDowntime().isZero()) {
      problem.accept("a client has caused an election");
    }
    events.add(new Event(fault.label(), effect.occurred(), start, backMillis, won));
    narration.accept(
        String.format(
            Locale.ROOT,
            "  %s: %s; no writes for %.1f s, all nodes back after %.1f s, elections: %d",
            effect.occurred() ? "had an effect" : "HAD NO EFFECT",
            effect.evidence(),
            availability.longestGapNanos(start, back) / 1e9,
            backMillis / 1e3,
            won));
  }

  private void awaitHealthy(String after) {
    try {
      lab.awaitServing(lab.nodes());
    } catch (CommandFailedException e) {
      throw new CommandFailedException("after " + after + ": " + e.getMessage(), e);
    }
    for (LocalNode node : lab.nodes()) {
      requireLive(node, after);
    }
    countRoleStops();
  }

  private void requireLive(LocalNode node, String after) {
    long end = System.nanoTime() + Lab.RECOVERY_TIMEOUT.toNanos();
    while (true) {
      try {
        HttpAnswer answer = lab.http().get(node.url() + "/health/live");
        if (answer.status() == 200) {
          return;
        }
        throw new CommandFailedException(
            "after %s: %s needs an operator: %s".formatted(after, node.name(), answer.text()));
      } catch (IOException e) {
        // Tolerate timeouts until the deadline, because five newly started JVMs on a small machine
        // may respond slowly.
        if (!(e instanceof HttpTimeoutException) || System.nanoTime() - end >= 0) {
          throw new CommandFailedException(
              "after %s: %s doesn't answer: %s".formatted(after, node.name(), e), e);
        }
      }
    }
  }

  private void rest(int millis) {
    Poll.pause(millis);
    // Check for exited nodes now, because the next fault might restart a node and hide the exit.
    for (LocalNode node : lab.nodes()) {
      if (!node.isAlive()) {
        throw new CommandFailedException(node.name() + " exited between two faults");
      }
    }
    countRoleStops();
  }

  private void stopRoleChaos() {
    countRoleStops();
    for (LocalNode node : lab.nodes()) {
      try {
        lab.http().ask(Http.request("PUT", node.url() + "/v1/chaos", Map.of("roles", List.of())));
      } catch (IOException e) {
        throw new CommandFailedException(node.name() + " doesn't answer: " + Causes.message(e), e);
      }
    }
  }

  /**
   * Adds the faults, the elections and the missed time limits to the report. Every type of fault
   * that was injected must have had an effect.
   *
   * @param endNanos the time when the clients were asked to stop
   */
  public void addTo(RunReport report, long endNanos) {
    List<FaultSummary> faults = FaultSummary.of(events, availability, endNanos);
    report.line("");
    report.line(FaultSummary.table(faults));
    report.field("faults", faults);
    faults.stream()
        .filter(line -> line.effective() == 0)
        .forEach(line -> report.problem("\"%s\" never had an effect", line.fault()));
    problems.forEach(report::problem);
    int between = electionsWithoutFault.size();
    int leaderships = electionsAtStart + events.stream().mapToInt(Event::elections).sum() + between;
    report.line("leaderships: %d, of which %d began between faults", leaderships, between);
    electionsWithoutFault.forEach(election -> report.line("  %s", election));
    report.field("leaderships", leaderships);
    report.field("electionsWithoutFault", electionsWithoutFault);
    report.field("roleStops", roleStops);
    if (!lab.roleDowntime().isZero()) {
      report.line("roles: chaos stopped " + roleStops);
      if (roleStops == 0) {
        report.problem("chaos stopped no role");
      }
    }
  }

  /**
   * Accumulates the nodes' role-stop counters, which are reset when a node restarts. Stops that
   * occur between the last poll and the exit of a process are not counted.
   */
  private void countRoleStops() {
    for (Map.Entry<String, Long> role :
        NodeStatuses.read(lab.nodes(), lab.http()).stops().entrySet()) {
      long before = lastStops.getOrDefault(role.getKey(), 0L);
      roleStops += role.getValue() >= before ? role.getValue() - before : role.getValue();
      lastStops.put(role.getKey(), role.getValue());
    }
  }
}
