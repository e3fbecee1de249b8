package synod.teaching.demo;

import java.util.ArrayList;
import java.util.Comparator;
import java.util.HashMap;
import java.util.List;
import java.util.Locale;
import java.util.Map;
import java.util.NavigableMap;
import java.util.TreeMap;
import java.util.function.IntFunction;
import synod.node.health.NodeEvent;
import synod.paxos.Ballot;
import synod.paxos.ProtocolEvent;
import synod.paxos.Quorums;
import synod.paxos.Role;

/**
 * Draws the nodes' events as a chart with one row per node, a row for the leader and a row for the
 * chosen slots. A role is shown as down only if it was down during a whole column, so a column
 * never hides a vote or a proposal behind a stop. Not thread-safe.
 */
final class Timeline {
  private static final int COLUMNS = 80;

  /** A longer period is drawn in several charts, so that every stop covers a whole column. */
  private static final long CHART_MICROS = 15_000_000;

  /** The roles in the order in which they are shown if several roles of a node are down. */
  private static final List<Role> ROLES =
      List.of(Role.ACCEPTOR, Role.PROPOSER, Role.LEARNER, Role.GATEWAY);

  private final Quorums quorums;
  private final List<String> nodes;
  private final Map<Part, List<Period>> downtimes = new HashMap<>();
  private final NavigableMap<Ballot, Period> leaderships = new TreeMap<>();

  /** The time at which a leader first learned that each slot is chosen. */
  private final Map<Long, Long> learnedAt = new HashMap<>();

  private record Part(String node, Role role) {}

  /** A period in microseconds; {@code to} is {@link Long#MAX_VALUE} until the period has ended. */
  private record Period(long from, long to) {
    Period endedAt(long micros) {
      return new Period(from, Math.min(to, micros));
    }

    boolean contains(long micros) {
      return from <= micros && micros < to;
    }
  }

  Timeline(Quorums quorums, List<String> nodes) {
    this.quorums = quorums;
    this.nodes = nodes;
  }

  void add(Observed event) {
    long now = event.micros();
    Period open = new Period(now, Long.MAX_VALUE);
    event.stoppedRole().ifPresent(role -> downtimes(event.node(), role).add(open));
    if (event.step() instanceof NodeEvent.RoleResumed resumed) {
      downtimes(event.node(), resumed.role()).replaceAll(period -> period.endedAt(now));
    } else if (event.step() instanceof ProtocolEvent.LeaderElected elected) {
      leaderships.putIfAbsent(elected.ballot(), open);
    } else if (event.step() instanceof ProtocolEvent.SlotChosen chosen) {
      // A leader that recovers a long log reports chosen slots before its election.
      leaderships.putIfAbsent(chosen.ballot(), open);
      learnedAt.putIfAbsent(chosen.slot(), now);
    }
    if (event.endsBallot()) {
      leaderships.replaceAll(
          (ballot, period) ->
              ballot.proposer().equals(event.node()) ? period.endedAt(now) : period);
    }
  }

  private List<Period> downtimes(String node, Role role) {
    return downtimes.computeIfAbsent(new Part(node, role), any -> new ArrayList<>());
  }

  /** The number of times that a role stopped at or after the given time. */
  long stopsSince(long micros) {
    return downtimes.values().stream()
        .flatMap(List::stream)
        .filter(period -> period.from() >= micros)
        .count();
  }

  long electionsSince(long micros) {
    return leaderships.values().stream().filter(period -> period.from() >= micros).count();
  }

  long slotsSince(long micros) {
    return learnedAt.values().stream().filter(at -> at >= micros).count();
  }

  /** Returns the charts of a period, followed by their legend. */
  List<String> lines(long from, long to) {
    long charts = (to - from) / CHART_MICROS + 1;
    long width = (to - from) / (charts * COLUMNS) + 1;
    List<String> lines = new ArrayList<>();
    boolean hasLateSlots = false;
    for (long chart = 0; chart < charts; chart++) {
      long start = from + chart * COLUMNS * width;
      IntFunction<Period> column = i -> new Period(start + i * width, start + (i + 1) * width);
      for (String node : nodes) {
        lines.add(row(node, i -> state(node, column.apply(i))));
      }
      lines.add(row("leader", i -> leader(column.apply(i))));
      String chosen = row("chosen", i -> chosen(column.apply(i)));
      hasLateSlots |= chosen.contains("+");
      lines.add(
          chosen + String.format(Locale.ROOT, " %.1f s", (start + COLUMNS * width - from) / 1e6));
    }
    lines.add(
        "Down: A acceptor, p proposer, l learner, g gateway (takes requests). Leader 2: n2. #: new slots.");
    if (hasLateSlots) {
      lines.add(
          "+: slots that were chosen with votes that were cast before their acceptors stopped.");
    }
    return lines;
  }

  private static String row(String label, IntFunction<Character> cell) {
    StringBuilder row = new StringBuilder("%-7s".formatted(label));
    for (int i = 0; i < COLUMNS; i++) {
      row.append(cell.apply(i));
    }
    return row.toString();
  }

  private char state(String node, Period column) {
    return ROLES.stream()
        .filter(role -> isDown(node, role, column))
        .map(role -> role == Role.ACCEPTOR ? 'A' : role.label().charAt(0))
        .findFirst()
        .orElse('.');
  }

  private boolean isDown(String node, Role role, Period column) {
    return downtimes(node, role).stream()
        .anyMatch(down -> down.from() < column.from() && column.to() <= down.to());
  }

  private char leader(Period column) {
    return leaderships.entrySet().stream()
        .filter(led -> led.getValue().from() < column.to() && column.from() <= led.getValue().to())
        .map(Map.Entry::getKey)
        .max(Comparator.naturalOrder())
        .map(
            ballot -> Character.forDigit(nodes.indexOf(ballot.proposer()) + 1, Character.MAX_RADIX))
        .orElse(' ');
  }

  private char chosen(Period column) {
    if (learnedAt.values().stream().noneMatch(column::contains)) {
      return ' ';
    }
    long up = nodes.stream().filter(node -> !isDown(node, Role.ACCEPTOR, column)).count();
    return up >= quorums.phase2() ? '#' : '+';
  }
}
