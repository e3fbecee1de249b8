package synod.benchmarks.report;

import com.fasterxml.jackson.databind.JsonNode;
import com.fasterxml.jackson.databind.ObjectMapper;
import java.io.IOException;
import java.io.PrintWriter;
import java.io.StringWriter;
import java.nio.file.Path;
import java.util.List;
import java.util.Map;
import synod.benchmarks.cluster.Machine;

/** Captures the output of reports. */
public final class Reports {
  private Reports() {}

  /** Gives a report a machine and options. */
  static <R extends MeasurementReport> R begun(R report) {
    report.begin(
        new Machine("a processor", 2, 8L << 30, "Linux 6", "JVM 17", "ext4", 112),
        Map.of("--keys", "5"));
    return report;
  }

  static List<String> printed(MeasurementReport report) {
    StringWriter out = new StringWriter();
    report.print(new PrintWriter(out));
    return out.toString().lines().toList();
  }

  public static JsonNode json(MeasurementReport report, Path directory) throws IOException {
    Path file = directory.resolve("r.json");
    report.writeJson(file);
    return new ObjectMapper().readTree(file.toFile());
  }
}
