package synod.torture.fault;

import java.util.ArrayList;
import java.util.HashMap;
import java.util.List;
import java.util.Locale;
import java.util.Map;
import java.util.TreeMap;
import java.util.stream.Stream;
import synod.cli.io.Table;
import synod.teaching.workload.Availability;

/**
 * Summary of all faults of one type. The durations cover only faults that had an effect.
 *
 * @param effective the number of faults that had an effect
 * @param elections the number of successful elections during these faults and the recovery from
 *     them
 * @param unavailable the longest time without an acknowledged put between the start of a fault and
 *     the next fault
 * @param back the time until all nodes were available again
 */
record FaultSummary(
    String fault, int count, int effective, int elections, Millis unavailable, Millis back) {
  /**
   * A completed fault.
   *
   * @param backMillis the time from the end of the fault until all nodes were available again
   * @param elections the number of elections that were won between the start and the recovery
   */
  record Event(String label, boolean effective, long startNanos, long backMillis, int elections) {}

  /**
   * The median and maximum of a set of durations, in milliseconds. Both are 0 if the set is empty.
   */
  record Millis(long median, long max) {
    static Millis of(Stream<Long> millis) {
      List<Long> sorted = millis.sorted().toList();
      return sorted.isEmpty()
          ? new Millis(0, 0)
          : new Millis(sorted.get(sorted.size() / 2), sorted.get(sorted.size() - 1));
    }
  }

  /**
   * Summarizes the events by fault type, sorted by label.
   *
   * @param end the time when the clients were asked to stop
   */
  static List<FaultSummary> of(List<Event> events, Availability availability, long end) {
    Map<String, List<Event>> byLabel = new TreeMap<>();
    Map<Event, Long> gaps = new HashMap<>();
    for (int i = 0; i < events.size(); i++) {
      Event event = events.get(i);
      long until = i + 1 < events.size() ? events.get(i + 1).startNanos() : end;
      gaps.put(event, availability.longestGapNanos(event.startNanos(), until) / 1_000_000);
      byLabel.computeIfAbsent(event.label(), label -> new ArrayList<>()).add(event);
    }
    return byLabel.entrySet().stream()
        .map(type -> of(type.getKey(), type.getValue(), gaps))
        .toList();
  }

  private static FaultSummary of(String label, List<Event> events, Map<Event, Long> gaps) {
    List<Event> effective = events.stream().filter(Event::effective).toList();
    return new FaultSummary(
        label,
        events.size(),
        effective.size(),
        events.stream().mapToInt(Event::elections).sum(),
        Millis.of(effective.stream().map(gaps::get)),
        Millis.of(effective.stream().map(Event::backMillis)));
  }

  static String table(List<FaultSummary> faults) {
    List<List<String>> rows = new ArrayList<>();
    rows.add(
        List.of(
            "fault",
            "count",
            "effective",
            "elections",
            "no writes: median",
            "max",
            "all back: median",
            "max"));
    for (FaultSummary line : faults) {
      rows.add(
          List.of(
              line.fault,
              Integer.toString(line.count),
              Integer.toString(line.effective),
              Integer.toString(line.elections),
              seconds(line.unavailable.median),
              seconds(line.unavailable.max),
              seconds(line.back.median),
              seconds(line.back.max)));
    }
    return Table.render(rows);
  }

  private static String seconds(long millis) {
    return String.format(Locale.ROOT, "%.1f s", millis / 1e3);
  }
}
