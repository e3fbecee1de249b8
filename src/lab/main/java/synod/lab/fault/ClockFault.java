package synod.lab.fault;

import java.io.IOException;
import java.time.DateTimeException;
import java.time.Duration;
import java.time.Instant;
import java.time.ZonedDateTime;
import java.time.format.DateTimeFormatter;
import java.util.LinkedHashMap;
import java.util.LinkedHashSet;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.Random;
import java.util.Set;
import java.util.stream.Collectors;
import synod.cli.local.LocalNode;
import synod.lab.machine.Clocks;
import synod.lab.machine.FaultKind;
import synod.lab.machine.Lab;

/** The clocks of the leader and another node jump, and finally return to their earlier offsets. */
record ClockFault(Lab lab, Clocks clocks) implements Fault {
  private static final int SHORTEST_MILLIS = 3_500;
  private static final int LONGEST_MILLIS = 6_000;
  private static final List<Long> JUMPS = List.of(-86_400L, -3_600L, -60L, 60L, 3_600L, 86_400L);

  @Override
  public FaultKind kind() {
    return FaultKind.CLOCK;
  }

  @Override
  public String variant() {
    return "two for a while";
  }

  @Override
  public Strike strike(Random random) {
    int millis = random.nextInt(SHORTEST_MILLIS, LONGEST_MILLIS);
    Set<LocalNode> victims = new LinkedHashSet<>();
    LocalNode other = lab.nodes().get(random.nextInt(lab.size()));
    lab.awaitLeader().ifPresent(victims::add);
    victims.add(other);
    Map<LocalNode, Long> jumps = new LinkedHashMap<>();
    victims.forEach(node -> jumps.put(node, JUMPS.get(random.nextInt(JUMPS.size()))));
    return new Jumped(jumps, millis);
  }

  /**
   * The node's clock offset according to its {@code Date} response header; empty if unavailable.
   */
  static Optional<Long> secondsAhead(Lab lab, LocalNode node) {
    try {
      return lab.http()
          .get(node, "/health/live")
          .headers()
          .firstValue("Date")
          .map(date -> ZonedDateTime.parse(date, DateTimeFormatter.RFC_1123_DATE_TIME).toInstant())
          .map(theirs -> Duration.between(Instant.now(), theirs).toSeconds());
    } catch (IOException | DateTimeException e) {
      return Optional.empty();
    }
  }

  private final class Jumped implements Strike {
    private final Map<LocalNode, Long> jumps;
    private final int millis;
    private final Map<LocalNode, Long> before = new LinkedHashMap<>();

    /** Observed offset of each node's clock, in seconds. */
    private final Map<LocalNode, Long> seen = new LinkedHashMap<>();

    Jumped(Map<LocalNode, Long> jumps, int millis) {
      this.jumps = jumps;
      this.millis = millis;
      jumps.keySet().forEach(node -> before.put(node, clocks.secondsAhead(node.name())));
      jumps.forEach((node, seconds) -> clocks.set(node.name(), seconds));
    }

    @Override
    public String what() {
      return jumps.entrySet().stream()
          .map(jump -> "%s by %+d s".formatted(jump.getKey().name(), jump.getValue()))
          .collect(Collectors.joining(", "));
    }

    @Override
    public long millis() {
      return millis;
    }

    @Override
    public void watch() {
      for (LocalNode node : jumps.keySet()) {
        secondsAhead(lab, node)
            .ifPresentOrElse(seconds -> seen.put(node, seconds), () -> seen.remove(node));
      }
    }

    @Override
    public void heal() {
      before.forEach((node, seconds) -> clocks.set(node.name(), seconds));
    }

    @Override
    public Effect effect() {
      boolean all =
          jumps.entrySet().stream()
              .allMatch(
                  jump ->
                      Math.abs(seen.getOrDefault(jump.getKey(), 0L) - jump.getValue())
                          < Math.abs(jump.getValue()) / 2);
      return new Effect(
          all,
          seen.entrySet().stream()
              .map(node -> "%s was seen %+d s off".formatted(node.getKey().name(), node.getValue()))
              .collect(Collectors.joining(", ")));
    }
  }
}
