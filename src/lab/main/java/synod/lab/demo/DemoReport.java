package synod.lab.demo;

import java.io.PrintStream;
import java.util.ArrayList;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Locale;
import java.util.Map;
import java.util.stream.Collectors;
import synod.lab.check.Verdict;
import synod.lab.workload.Tally;

/** Result of a run. */
final class DemoReport {
  private static final double WANTED_SUCCESS = 0.95;
  private static final long WANTED_GAP_MILLIS = 4_000;

  private final long seed;
  private final List<Tally.Line> lines = new ArrayList<>();
  private final long longestGapMillis;
  private final long longestGapWithQuorumMillis;
  private final double perSecond;
  private final Map<String, Long> stops;
  private final int recorded;
  private final Verdict verdict;
  private final Explanation explanation;
  private int acknowledged;
  private List<?> replicas = List.of();
  private List<String> audits = List.of();
  private final List<String> problems = new ArrayList<>();

  /**
   * @param perSecond the average number of operations per second
   * @param recorded the number of operations in the history
   */
  DemoReport(
      long seed,
      Tally tally,
      double perSecond,
      Map<String, Long> stops,
      int recorded,
      Verdict verdict,
      Explanation explanation) {
    this.seed = seed;
    for (Tally.Kind kind : Tally.Kind.values()) {
      lines.add(tally.line(kind));
    }
    this.longestGapMillis = tally.longestGapMillis();
    this.longestGapWithQuorumMillis = tally.longestGapWithQuorumMillis();
    this.perSecond = perSecond;
    this.stops = stops;
    this.recorded = recorded;
    this.verdict = verdict;
    this.explanation = explanation;
  }

  /**
   * Adds the results of the replica audits.
   *
   * @param acknowledged the number of acknowledged writes
   * @param found one record per replica, for the JSON file
   * @param lines the same results in human-readable form
   */
  void replicas(int acknowledged, List<?> found, List<String> lines) {
    this.acknowledged = acknowledged;
    this.replicas = found;
    this.audits = lines;
  }

  void problem(String what) {
    problems.add(what);
  }

  /** The problems found; empty if the demo succeeded. */
  List<String> problems() {
    return List.copyOf(problems);
  }

  /** Checks the results and records problems. */
  void judge() {
    if (!verdict.ok()) {
      problem("the history could not be verified as linearizable");
    }
    long count = lines.stream().mapToLong(Tally.Line::count).sum();
    long succeeded = lines.stream().mapToLong(Tally.Line::succeeded).sum();
    if (succeeded < WANTED_SUCCESS * count) {
      problem(
          String.format(
              Locale.ROOT, "only %.1f %% of the operations succeeded", 100.0 * succeeded / count));
    }
    if (longestGapWithQuorumMillis > WANTED_GAP_MILLIS) {
      problem(
          "for "
              + longestGapWithQuorumMillis
              + " ms no operation succeeded although a quorum of acceptors was up");
    }
  }

  void print(PrintStream out) {
    out.println();
    out.printf(
        "%-11s %8s %10s %8s %10s %10s%n",
        "operation", "count", "succeeded", "failed", "p50", "p99");
    for (Tally.Line line : lines) {
      out.printf(
          Locale.ROOT,
          "%-11s %8d %10d %8d %7.1f ms %7.1f ms%n",
          line.kind(),
          line.count(),
          line.succeeded(),
          line.failed(),
          line.p50Micros() / 1e3,
          line.p99Micros() / 1e3);
    }
    out.printf(
        Locale.ROOT,
        "%.0f operations per second; longest time without a success: %d ms; with a quorum of acceptors up: %d ms%n",
        perSecond,
        longestGapMillis,
        longestGapWithQuorumMillis);
    out.println("stopped by chaos: " + tallyOfStops());
    out.println("history of " + recorded + " operations: " + verdict.summary());
    if (!verdict.ok()) {
      out.println(verdict);
    }
    audits.forEach(out::println);
    if (problems.isEmpty()) {
      out.println();
      explanation.lines().forEach(out::println);
      out.println();
      out.println("OK: nothing was lost");
    } else {
      problems.forEach(problem -> out.println("FAILED: " + problem));
      out.println("seed " + seed);
    }
  }

  private String tallyOfStops() {
    long total = stops.values().stream().mapToLong(Long::longValue).sum();
    String each =
        stops.entrySet().stream()
            .filter(role -> role.getValue() > 0)
            .map(role -> role.getKey() + " " + role.getValue())
            .collect(Collectors.joining(", "));
    return total == 0 ? "nothing" : total + " times (" + each + ")";
  }

  /** The result as JSON values. */
  Map<String, Object> toMap() {
    Map<String, Object> result = new LinkedHashMap<>();
    result.put("ok", problems.isEmpty());
    result.put("problems", problems);
    result.put("seed", seed);
    result.put("operations", lines);
    result.put("operationsPerSecond", perSecond);
    result.put("longestGapMillis", longestGapMillis);
    result.put("longestGapWithQuorumMillis", longestGapWithQuorumMillis);
    result.put("stops", stops);
    result.put("acknowledgedWrites", acknowledged);
    result.put("recordedOperations", recorded);
    result.put("linearizable", verdict.ok());
    result.put("replicas", replicas);
    return result;
  }
}
