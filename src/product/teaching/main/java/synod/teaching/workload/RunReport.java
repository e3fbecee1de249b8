package synod.teaching.workload;

import com.fasterxml.jackson.databind.node.ObjectNode;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Locale;
import java.util.Map;
import java.util.function.Consumer;
import java.util.stream.Stream;
import synod.checker.HistoryFiles;
import synod.checker.Verdict;
import synod.cli.io.JsonOutput;
import synod.cli.io.Table;
import synod.cli.local.LocalNode;

/** The result of a run: lines to print, fields for the JSON file, and the checks that failed. */
public final class RunReport {
  private final WorkloadOptions options;
  private final List<String> problems = new ArrayList<>();
  private final List<String> lines = new ArrayList<>();
  private final Map<String, Object> fields = new LinkedHashMap<>();

  public RunReport(WorkloadOptions options) {
    this.options = options;
  }

  /** Records a failed check. */
  public void problem(String what) {
    problems.add(what);
  }

  public void problem(String format, Object... arguments) {
    problem(String.format(Locale.ROOT, format, arguments));
  }

  public boolean ok() {
    return problems.isEmpty();
  }

  public void line(String text) {
    lines.add(text);
  }

  public void line(String format, Object... arguments) {
    line(String.format(Locale.ROOT, format, arguments));
  }

  public void field(String name, Object value) {
    fields.put(name, value);
  }

  /** Adds the table of operations with their counts and latencies. */
  public void operations(OperationTally tally, double perSecond) {
    List<OperationTally.Line> operations =
        Stream.of(OperationTally.Kind.values())
            .map(tally::line)
            .filter(line -> line.count() > 0)
            .toList();
    List<List<String>> rows = new ArrayList<>();
    rows.add(List.of("operation", "count", "succeeded", "failed", "p50", "p99"));
    for (OperationTally.Line line : operations) {
      rows.add(
          List.of(
              line.kind().name().toLowerCase(Locale.ROOT),
              Long.toString(line.count()),
              Long.toString(line.succeeded()),
              Long.toString(line.failed()),
              String.format(Locale.ROOT, "%.1f ms", line.p50Micros() / 1e3),
              String.format(Locale.ROOT, "%.1f ms", line.p99Micros() / 1e3)));
    }
    line("");
    line(Table.renderNumbers(rows, 1));
    field("operations", operations);
    field("operationsPerSecond", perSecond);
  }

  /** Checks a recorded history. The run fails unless the history is linearizable. */
  public Verdict checkHistory(Path file) throws IOException {
    Verdict history = HistoryFiles.check(file);
    field("recordedOperations", history.operations());
    line("history: " + (history.ok() ? history.summary() : history));
    field("unknownOutcomes", history.open());
    field("linearizable", history.ok());
    if (!history.ok()) {
      problem("the history could not be verified as linearizable");
    }
    return history;
  }

  /** Audits the disks of stopped nodes, which must agree and hold every acknowledged write. */
  public List<DiskAudit> auditDisks(List<LocalNode> nodes, Acknowledged acknowledged)
      throws IOException {
    List<DiskAudit> audits = DiskAudit.of(nodes, acknowledged);
    audits.forEach(audit -> line(audit.line(acknowledged.size())));
    field("acknowledgedWrites", acknowledged.size());
    field("replicas", audits);
    problems.addAll(DiskAudit.problems(audits));
    return audits;
  }

  /**
   * Prints the report, writes the JSON file if one was requested, and returns the exit code.
   *
   * @param success the conclusion to print if all checks passed
   */
  public int publish(Consumer<String> out, String success) throws IOException {
    lines.forEach(out);
    problems.forEach(problem -> out.accept("FAILED: " + problem));
    out.accept(ok() ? success : "seed " + options.seed());
    if (options.jsonFile != null) {
      ObjectNode result = JsonOutput.object().put("ok", ok()).put("seed", options.seed());
      result.set("problems", JsonOutput.tree(problems));
      fields.forEach((name, value) -> result.set(name, JsonOutput.tree(value)));
      Files.writeString(options.jsonFile, result.toPrettyString());
    }
    return ok() ? 0 : 1;
  }
}
