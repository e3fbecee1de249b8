package synod.bench.report;

import com.fasterxml.jackson.databind.JsonNode;
import com.fasterxml.jackson.databind.ObjectMapper;
import java.io.IOException;
import java.io.PrintWriter;
import java.io.StringWriter;
import java.nio.file.Path;
import java.util.List;
import java.util.Map;
import synod.bench.target.Machine;

/** Creates the settings of reports, and captures their output. */
public final class Reports {
  public static final Report.Setting SETTING =
      new Report.Setting(
          new Machine("a processor", 2, 8L << 30, "Linux 6", "JVM 17", "ext4", 112),
          "description",
          Map.of("keys", 5));

  private Reports() {}

  static List<String> printed(Report report) {
    StringWriter out = new StringWriter();
    report.print(new PrintWriter(out));
    return out.toString().lines().toList();
  }

  static JsonNode json(Report report, Path directory) throws IOException {
    Path file = directory.resolve("r.json");
    report.writeJson(file);
    return new ObjectMapper().readTree(file.toFile());
  }
}
