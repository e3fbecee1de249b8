package synod.lab.fault;

import java.io.IOException;
import java.net.http.HttpTimeoutException;
import java.util.ArrayList;
import java.util.List;
import java.util.Locale;
import java.util.Map;
import java.util.Random;
import java.util.concurrent.TimeUnit;
import java.util.concurrent.locks.LockSupport;
import synod.cli.io.CommandFailedException;
import synod.cli.local.LocalNode;
import synod.lab.machine.Lab;
import synod.lab.workload.Availability;
import synod.lab.workload.NodeStatuses;

/**
 * Injects faults one at a time, each after all nodes have recovered from the previous one. The seed
 * determines the faults and their order, but not which node leads.
 */
public final class Nemesis {

  private static final long WATCH_NANOS = TimeUnit.MILLISECONDS.toNanos(200);
  private static final int SHORTEST_REST_MILLIS = 1_000;
  private static final int LONGEST_REST_MILLIS = 2_500;

  private final Lab lab;
  private final FaultSchedule schedule;
  private final Random random;
  private final long kinds;
  private final Narration narration;
  private final Availability availability;
  private final List<Event> events = new ArrayList<>();
  private final RoleStops stops = new RoleStops();

  /** Receives progress messages, one line each. */
  public interface Narration {
    void line(String text);
  }

  public Nemesis(
      Lab lab, List<Fault> faults, long seed, Availability availability, Narration narration) {
    this.lab = lab;
    this.availability = availability;
    this.random = new Random(seed);
    this.schedule = new FaultSchedule(faults, random);
    this.kinds = faults.stream().map(Fault::kind).distinct().count();
    this.narration = narration;
  }

  /**
   * Runs until the time is up and every kind of fault has occurred.
   *
   * @throws CommandFailedException if a node doesn't recover
   */
  public void run(long endNanos) {
    while (System.nanoTime() - endNanos < 0 || events.size() < kinds) {
      Fault fault = schedule.next();
      apply(fault, new Random(random.nextLong()));
      rest(random.nextInt(SHORTEST_REST_MILLIS, LONGEST_REST_MILLIS));
    }
  }

  private void apply(Fault fault, Random draws) {
    long start = System.nanoTime();
    Fault.Strike strike = fault.strike(draws);
    narration.line(fault.label() + ": " + strike.what());
    long end = System.nanoTime() + TimeUnit.MILLISECONDS.toNanos(strike.millis());
    while (System.nanoTime() - end < 0) {
      strike.watch();
      LockSupport.parkNanos(Math.min(WATCH_NANOS, Math.max(1, end - System.nanoTime())));
    }
    strike.heal();
    long healed = System.nanoTime();
    Fault.Effect effect = strike.effect();
    awaitHealthy(fault.label());
    Event event = new Event(fault, strike.what(), effect, start, healed, System.nanoTime());
    events.add(event);
    narration.line(
        String.format(
            Locale.ROOT,
            "  %s: %s; no writes for %.1f s, all nodes back after %.1f s",
            effect.occurred() ? "had an effect" : "HAD NO EFFECT",
            effect.evidence(),
            availability.longestGapNanos(start, event.backNanos()) / 1e9,
            event.backMillis() / 1e3));
  }

  private void awaitHealthy(String after) {
    try {
      lab.cluster().awaitServing(lab.nodes(), Lab.RECOVERY_TIMEOUT, waiting -> {});
    } catch (CommandFailedException e) {
      throw new CommandFailedException("after " + after + ": " + e.getMessage(), e);
    }
    for (LocalNode node : lab.nodes()) {
      requireLive(node, after);
    }
    stops.look(NodeStatuses.read(lab.nodes(), lab.http()));
  }

  private void requireLive(LocalNode node, String after) {
    long end = System.nanoTime() + Lab.RECOVERY_TIMEOUT.toNanos();
    while (true) {
      try {
        var answer = lab.http().get(node, "/health/live");
        if (answer.statusCode() == 200) {
          return;
        }
        throw new CommandFailedException(
            "after %s: %s needs an operator: %s"
                .formatted(after, node.name(), new String(answer.body())));
      } catch (IOException e) {
        // Five JVMs that have just started on a small machine may answer slowly.
        if (!(e instanceof HttpTimeoutException) || System.nanoTime() - end >= 0) {
          throw new CommandFailedException(
              "after %s: %s doesn't answer: %s".formatted(after, node.name(), e), e);
        }
      }
    }
  }

  private void rest(int millis) {
    long end = System.nanoTime() + TimeUnit.MILLISECONDS.toNanos(millis);
    while (System.nanoTime() - end < 0) {
      LockSupport.parkNanos(end - System.nanoTime());
    }
    // The next fault might restart a node, which would hide that it had exited.
    for (LocalNode node : lab.nodes()) {
      if (!node.isAlive()) {
        throw new CommandFailedException(node.name() + " exited between two faults");
      }
    }
    stops.look(NodeStatuses.read(lab.nodes(), lab.http()));
  }

  /** Switches role chaos off; roles that are down restart by themselves. */
  public void calm() {
    stops.look(NodeStatuses.read(lab.nodes(), lab.http()));
    for (LocalNode node : lab.nodes()) {
      try {
        lab.http().put(node, "/v1/chaos", Map.of("roles", List.of()));
      } catch (IOException e) {
        throw new CommandFailedException(node.name() + " doesn't answer: " + e, e);
      }
    }
  }

  public List<Event> events() {
    return List.copyOf(events);
  }

  public long roleStops() {
    return stops.total();
  }
}
