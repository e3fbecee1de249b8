package synod.lab.torture;

import java.io.PrintWriter;
import java.util.ArrayList;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Locale;
import java.util.Map;
import java.util.Set;
import java.util.TreeMap;
import synod.cli.io.Table;
import synod.lab.check.Verdict;
import synod.lab.etcd.Findings;
import synod.lab.fault.Event;
import synod.lab.machine.FaultKind;
import synod.lab.workload.Availability;
import synod.lab.workload.DiskAudit;
import synod.lab.workload.Tally;

/** Result of a run. */
final class TortureReport {
  private final long seed;
  private final Set<FaultKind> wanted;
  private final Map<FaultKind, String> missing;
  private final List<String> problems = new ArrayList<>();
  private final List<Tally.Line> operations = new ArrayList<>();
  private List<FaultLine> faults = List.of();

  /** The results of the checks, as human-readable lines and as JSON values. */
  private final List<String> lines = new ArrayList<>();

  private final Map<String, Object> details = new LinkedHashMap<>();
  private long roleStops;
  private double seconds;

  /**
   * Summary of all faults of one type.
   *
   * @param effective the number of faults that had an effect
   * @param unavailable the longest time without an acknowledged write between the fault's start and
   *     the next fault, over the effective faults
   * @param back the time until all nodes were available again, over the effective faults
   */
  record FaultLine(String fault, int count, int effective, Millis unavailable, Millis back) {}

  /** The median and maximum of some durations, in milliseconds; 0 if there were none. */
  record Millis(long median, long max) {
    static Millis of(List<Long> millis) {
      List<Long> sorted = millis.stream().sorted().toList();
      return sorted.isEmpty()
          ? new Millis(0, 0)
          : new Millis(sorted.get(sorted.size() / 2), sorted.get(sorted.size() - 1));
    }
  }

  TortureReport(long seed, Set<FaultKind> wanted, Map<FaultKind, String> missing) {
    this.seed = seed;
    this.wanted = wanted;
    this.missing = missing;
  }

  void problem(String what) {
    problems.add(what);
  }

  /** The failed checks; empty if all passed. */
  List<String> problems() {
    return List.copyOf(problems);
  }

  void operations(Tally tally, long nanos) {
    seconds = nanos / 1e9;
    for (Tally.Kind kind : Tally.Kind.values()) {
      operations.add(tally.line(kind));
    }
  }

  void leases(LeaseTally tally) {
    lines.add(tally.counts().line());
    details.put("leases", tally.counts());
    tally.problems().forEach(this::problem);
  }

  void lock(LockTally tally) {
    lines.add(tally.counts().line());
    details.put("lock", tally.counts());
    tally.problems().forEach(this::problem);
  }

  /**
   * @param end the time when the clients were asked to stop
   */
  void events(List<Event> events, long stops, Availability availability, long end) {
    roleStops = stops;
    Map<String, List<Event>> byLabel = new TreeMap<>();
    Map<Event, Long> gaps = new LinkedHashMap<>();
    for (int i = 0; i < events.size(); i++) {
      Event event = events.get(i);
      long until = i + 1 < events.size() ? events.get(i + 1).startNanos() : end;
      gaps.put(event, availability.longestGapNanos(event.startNanos(), until) / 1_000_000);
      byLabel.computeIfAbsent(event.fault().label(), label -> new ArrayList<>()).add(event);
    }
    faults = byLabel.entrySet().stream().map(e -> line(e.getKey(), e.getValue(), gaps)).toList();
    for (FaultLine line : faults) {
      if (line.effective() == 0) {
        problem("\"" + line.fault() + "\" never had an effect");
      }
    }
    if (wanted.contains(FaultKind.ROLES) && stops == 0) {
      problem("chaos stopped no role");
    }
  }

  private static FaultLine line(String label, List<Event> events, Map<Event, Long> gaps) {
    List<Event> effective = events.stream().filter(event -> event.effect().occurred()).toList();
    return new FaultLine(
        label,
        events.size(),
        effective.size(),
        Millis.of(effective.stream().map(gaps::get).toList()),
        Millis.of(effective.stream().map(Event::backMillis).toList()));
  }

  /**
   * @param writes the number of acknowledged writes that were looked for
   */
  void audits(List<DiskAudit> disks, int writes) {
    disks.forEach(audit -> lines.add(audit.line(writes)));
    details.put("acknowledgedWrites", writes);
    details.put("replicas", disks);
    DiskAudit.problems(disks).forEach(this::problem);
  }

  void verdict(Verdict history) {
    lines.add("history: " + (history.ok() ? history.summary() : history));
    details.put("recordedOperations", history.operations());
    details.put("unknownOutcomes", history.open());
    details.put("linearizable", history.ok());
    if (!history.ok()) {
      problem("the history could not be verified as linearizable");
    }
  }

  void findings(Findings findings) {
    findings.checked().forEach((what, count) -> lines.add("checked %8d %s".formatted(count, what)));
    findings
        .known()
        .forEach((what, count) -> lines.add("KNOWN FAILURE (%d times): %s".formatted(count, what)));
    details.put("checked", findings.checked());
    details.put("knownFailures", findings.known());
    findings.problems().forEach(this::problem);
  }

  void requireRate(int least) {
    if (perSecond() < least) {
      problem(
          String.format(
              Locale.ROOT, "only %.0f operations per second, less than %d", perSecond(), least));
    }
  }

  private long count() {
    return operations.stream().mapToLong(Tally.Line::count).sum();
  }

  private double perSecond() {
    return count() / Math.max(1, seconds);
  }

  void print(PrintWriter out) {
    out.println();
    out.println(faultTable());
    if (wanted.contains(FaultKind.ROLES)) {
      out.println("roles: chaos stopped " + roleStops);
    }
    missing.forEach((kind, why) -> out.println(kind.label() + ": left out, " + why));
    out.println();
    out.println(operationTable());
    out.printf(Locale.ROOT, "%.0f operations per second over %.0f s%n", perSecond(), seconds);
    lines.forEach(out::println);
    if (problems.isEmpty()) {
      out.println("OK: nothing was lost, and every node recovered by itself");
    } else {
      problems.forEach(problem -> out.println("FAILED: " + problem));
      out.println("seed " + seed);
    }
  }

  private String faultTable() {
    List<List<String>> rows = new ArrayList<>();
    rows.add(
        List.of(
            "fault", "count", "effective", "no writes: median", "max", "all back: median", "max"));
    for (FaultLine line : faults) {
      rows.add(
          List.of(
              line.fault(),
              Integer.toString(line.count()),
              Integer.toString(line.effective()),
              seconds(line.unavailable().median()),
              seconds(line.unavailable().max()),
              seconds(line.back().median()),
              seconds(line.back().max())));
    }
    return Table.render(rows);
  }

  private static String seconds(long millis) {
    return String.format(Locale.ROOT, "%.1f s", millis / 1e3);
  }

  private String operationTable() {
    List<List<String>> rows = new ArrayList<>();
    rows.add(List.of("operation", "count", "succeeded", "failed", "p50", "p99"));
    for (Tally.Line line : operations) {
      rows.add(
          List.of(
              line.kind().name().toLowerCase(Locale.ROOT),
              Long.toString(line.count()),
              Long.toString(line.succeeded()),
              Long.toString(line.failed()),
              String.format(Locale.ROOT, "%.1f ms", line.p50Micros() / 1e3),
              String.format(Locale.ROOT, "%.1f ms", line.p99Micros() / 1e3)));
    }
    return Table.render(rows);
  }

  /** The result as JSON values. */
  Map<String, Object> toMap() {
    Map<String, Object> result = new LinkedHashMap<>();
    result.put("ok", problems.isEmpty());
    result.put("problems", problems);
    result.put("seed", seed);
    result.put("seconds", seconds);
    result.put("faults", faults);
    result.put("roleStops", roleStops);
    Map<String, String> leftOut = new TreeMap<>();
    missing.forEach((kind, why) -> leftOut.put(kind.label(), why));
    result.put("leftOut", leftOut);
    result.put("operations", operations);
    result.put("operationsPerSecond", perSecond());
    result.putAll(details);
    return result;
  }
}
