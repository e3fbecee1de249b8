package synod.torture.fault;

import com.fasterxml.jackson.databind.JsonNode;
import java.io.IOException;
import java.time.DateTimeException;
import java.time.Duration;
import java.time.Instant;
import java.time.ZonedDateTime;
import java.time.format.DateTimeFormatter;
import java.util.HashMap;
import java.util.HashSet;
import java.util.LinkedHashMap;
import java.util.LinkedHashSet;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.Set;
import java.util.concurrent.atomic.AtomicLong;
import java.util.function.BooleanSupplier;
import java.util.stream.Collectors;
import synod.cli.http.HttpAnswer;
import synod.cli.io.CommandFailedException;
import synod.cli.local.LocalNode;
import synod.torture.fault.Fault.Effect;
import synod.torture.machine.Clocks;
import synod.torture.machine.Lab;

/** Faults that change the nodes' wall clocks. */
record ClockFaults(Lab lab, Clocks clocks) {
  private static final int SHORTEST_MILLIS = 3_500;
  private static final int LONGEST_MILLIS = 6_000;
  private static final long DAY_SECONDS = 86_400;
  private static final List<Long> JUMPS = List.of(-86_400L, -3_600L, -60L, 60L, 3_600L, 86_400L);

  /**
   * A session TTL that exceeds the maximum duration of the fault. Each log entry advances log time
   * by at most 10 s, so an incorrect clock would need several writes to expire such a session.
   */
  private static final Duration LONG_TTL = Duration.ofMinutes(5);

  private static final Duration SHORT_TTL = Duration.ofSeconds(1);
  private static final Duration TIMEOUT = Duration.ofSeconds(2);

  /**
   * Makes the clocks of the leader and one other node jump, then restores their previous offsets.
   */
  Effect jump(Injection fault) {
    int millis = fault.random().nextInt(SHORTEST_MILLIS, LONGEST_MILLIS);
    Set<LocalNode> victims = new LinkedHashSet<>();
    fault.awaitLeader().ifPresent(victims::add);
    victims.add(fault.anyNode());
    Map<LocalNode, Long> jumps = new LinkedHashMap<>();
    Map<LocalNode, Long> before = new HashMap<>();
    for (LocalNode node : victims) {
      before.put(node, clocks.secondsAhead(node.name()));
      jumps.put(node, JUMPS.get(fault.random().nextInt(JUMPS.size())));
      clocks.set(node.name(), jumps.get(node));
    }
    Map<LocalNode, Long> seen = new LinkedHashMap<>();
    fault.hold(
        describe(jumps, "%s by %+d s"),
        millis,
        () ->
            victims.forEach(
                node -> secondsAhead(node).ifPresent(seconds -> seen.put(node, seconds))));
    before.forEach((node, seconds) -> clocks.set(node.name(), seconds));
    boolean haveJumped =
        jumps.entrySet().stream()
            .allMatch(
                jump ->
                    Math.abs(seen.getOrDefault(jump.getKey(), 0L) - jump.getValue())
                        < Math.abs(jump.getValue()) / 2);
    return new Effect(haveJumped, describe(seen, "%s was seen %+d s off"));
  }

  private static String describe(Map<LocalNode, Long> offsets, String format) {
    return offsets.entrySet().stream()
        .map(offset -> format.formatted(offset.getKey().name(), offset.getValue()))
        .collect(Collectors.joining(", "));
  }

  /**
   * Moves one node's clock several days ahead while that node is the leader, and keeps the offset
   * for the rest of the run. No session may expire early, and sessions must still expire after
   * another node becomes leader.
   */
  Effect stayAhead(Injection fault) {
    int millis = fault.random().nextInt(SHORTEST_MILLIS, LONGEST_MILLIS);
    int days = fault.random().nextInt(2, 60);
    // Always target the same node, so that the other nodes' clocks stay correct.
    LocalNode victim =
        lab.nodes().stream()
            .filter(node -> clocks.secondsAhead(node.name()) != 0)
            .findAny()
            .orElse(fault.anyNode());
    fault.makeLead(victim);
    String longSession = openSession(fault, LONG_TTL);
    long target = clocks.secondsAhead(victim.name()) + days * DAY_SECONDS;
    clocks.set(victim.name(), target);

    AtomicLong seen = new AtomicLong();
    BooleanSupplier ledAhead = () -> Math.abs(seen.get() - target) < DAY_SECONDS;
    fault.hold(
        "%s by %d more days".formatted(victim.name(), days),
        millis,
        () -> {
          if (!ledAhead.getAsBoolean()) {
            // The target node may have lost leadership before its clock was changed.
            fault.makeLead(victim);
            secondsAhead(victim).ifPresent(seen::set);
          }
        });

    List<LocalNode> others = fault.nodesExcept(victim);
    fault.makeLead(others.get(0));
    String shortSession = openSession(fault, SHORT_TTL);
    Injection.ask(
        "an idle session of %d s expires".formatted(SHORT_TTL.toSeconds()),
        others,
        node -> {
          Set<String> open = sessions(node);
          if (!open.contains(longSession)) {
            throw new CommandFailedException(
                "a session expired early while the clock of " + victim.name() + " was ahead");
          }
          return open.contains(shortSession) ? null : node;
        });
    long seenDays = Math.round((double) seen.get() / DAY_SECONDS);
    return new Effect(
        ledAhead.getAsBoolean(),
        "%s led with a clock %d days ahead".formatted(victim.name(), seenDays));
  }

  private String openSession(Injection fault, Duration ttl) {
    String path = "/v1/sessions?ttl=" + ttl.toMillis() + "ms";
    HttpAnswer opened =
        Injection.ask(
            "a session is opened",
            lab.nodes(),
            node -> fault.send(node, "POST", path, TIMEOUT).requireOk());
    return opened.json().path("session").asText();
  }

  /** The ids of all open sessions. */
  private Set<String> sessions(LocalNode node) throws IOException {
    Set<String> open = new HashSet<>();
    String after = "";
    JsonNode page;
    do {
      page = lab.http().get(node.url() + "/v1/sessions?limit=1000" + after).requireOk().json();
      page.path("sessions").forEach(session -> open.add(session.path("session").asText()));
      after = "&after=" + page.path("next").asText();
    } while (page.path("more").asBoolean());
    return open;
  }

  /**
   * The node's clock offset according to its {@code Date} response header; empty if unavailable.
   */
  private Optional<Long> secondsAhead(LocalNode node) {
    try {
      return lab.http()
          .get(node.url() + "/health/live")
          .headers()
          .firstValue("Date")
          .map(date -> ZonedDateTime.parse(date, DateTimeFormatter.RFC_1123_DATE_TIME).toInstant())
          .map(theirs -> Duration.between(Instant.now(), theirs).toSeconds());
    } catch (IOException | DateTimeException e) {
      return Optional.empty();
    }
  }
}
