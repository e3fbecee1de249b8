package synod.lab.fault;

import java.time.Duration;
import java.util.List;
import java.util.Random;
import java.util.Set;
import synod.cli.io.CommandFailedException;
import synod.cli.local.LocalNode;
import synod.lab.machine.Clocks;
import synod.lab.machine.FaultKind;
import synod.lab.machine.Lab;

/**
 * Moves one node's clock days ahead while the node leads, and leaves it there for the rest of the
 * run. No session may expire early, and sessions must still expire once another node leads.
 */
record ClockAheadFault(Lab lab, Clocks clocks) implements Fault {
  private static final int SHORTEST_MILLIS = 3_500;
  private static final int LONGEST_MILLIS = 6_000;
  private static final long DAY_SECONDS = 86_400;
  private static final int FEWEST_DAYS = 2;
  private static final int MOST_DAYS = 60;

  /**
   * A session TTL longer than the fault can last. An entry advances log time by at most 10 s, so a
   * wrong clock would expire such a session only after several writes.
   */
  private static final Duration LONG = Duration.ofMinutes(5);

  private static final Duration BRIEF = Duration.ofSeconds(1);
  private static final Duration TIMEOUT = Duration.ofSeconds(2);

  @Override
  public FaultKind kind() {
    return FaultKind.CLOCK;
  }

  @Override
  public String variant() {
    return "one stays ahead";
  }

  /** Always picks the same node, so that the other nodes' clocks stay correct. */
  @Override
  public Strike strike(Random random) {
    int millis = random.nextInt(SHORTEST_MILLIS, LONGEST_MILLIS);
    int days = random.nextInt(FEWEST_DAYS, MOST_DAYS);
    LocalNode any = lab.nodes().get(random.nextInt(lab.size()));
    LocalNode victim =
        lab.nodes().stream()
            .filter(node -> clocks.secondsAhead(node.name()) != 0)
            .findAny()
            .orElse(any);
    return new Ahead(victim, days, millis);
  }

  private final class Ahead implements Strike {
    private final LocalNode victim;
    private final int days;
    private final int millis;
    private final String unused;
    private final long target;

    /** Offset of the victim's clock in seconds, observed while it led. */
    private long seen;

    Ahead(LocalNode victim, int days, int millis) {
      this.victim = victim;
      this.days = days;
      this.millis = millis;
      lab.makeLead(victim);
      unused = open(LONG);
      target = clocks.secondsAhead(victim.name()) + days * DAY_SECONDS;
      clocks.set(victim.name(), target);
    }

    private String open(Duration ttl) {
      return lab.ask(
          "a session is opened", lab.nodes(), node -> lab.http().openSession(node, ttl, TIMEOUT));
    }

    @Override
    public String what() {
      return "%s by %d more days".formatted(victim.name(), days);
    }

    @Override
    public long millis() {
      return millis;
    }

    /** Makes the victim leader again if it lost leadership before its clock moved. */
    @Override
    public void watch() {
      if (!isSeen()) {
        lab.makeLead(victim);
        ClockFault.secondsAhead(lab, victim).ifPresent(ahead -> seen = ahead);
      }
    }

    private boolean isSeen() {
      return Math.abs(seen - target) < DAY_SECONDS;
    }

    /** Moves leadership to another node and leaves the clock as it is. */
    @Override
    public void heal() {
      List<LocalNode> others = lab.nodes().stream().filter(node -> node != victim).toList();
      lab.makeLead(others.get(0));
      String brief = open(BRIEF);
      lab.ask(
          "a session of %d s that nobody uses expires".formatted(BRIEF.toSeconds()),
          others,
          node -> {
            Set<String> open = lab.http().sessions(node);
            if (!open.contains(unused)) {
              throw new CommandFailedException(
                  "a session expired early while the clock of " + victim.name() + " was ahead");
            }
            return open.contains(brief) ? null : node;
          });
    }

    @Override
    public Effect effect() {
      return new Effect(
          isSeen(),
          "%s led with a clock %d days ahead"
              .formatted(victim.name(), Math.round((double) seen / DAY_SECONDS)));
    }
  }
}
