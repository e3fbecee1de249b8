package synod.bench.report;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.within;

import com.fasterxml.jackson.databind.JsonNode;
import java.nio.file.Path;
import java.util.List;
import java.util.Map;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

class SoakReportTest {
  @TempDir private Path directory;
  private final SoakReport report = Reports.begun(new SoakReport());

  /** Adds ten samples, one per minute. The log grows by 10% of its initial size each minute. */
  private void tenMinutes() {
    for (int minute = 1; minute <= 10; minute++) {
      report.add(
          new SoakSample(
              60 * minute,
              Map.of(Figure.RATE, 1_000.0, Figure.FAILED, 1.0),
              Map.of(
                  "n1",
                  Map.of(Figure.DISK, 50.0, Figure.LOG_SLOTS, 90.0 + 10 * minute),
                  "n2",
                  minute == 5 ? Map.of() : Map.of(Figure.DISK, 60.0, Figure.SNAPSHOTS, 7.0))));
    }
    report.elections(2);
  }

  private List<String> printed() {
    return Reports.printed(report);
  }

  @Test
  void growthShowsAsDrift() {
    tenMinutes();
    SoakSeries slots = SoakSeries.of(report.samples(), Figure.LOG_SLOTS).get(0);

    // The drift compares the mean of minutes 9 and 10 with the mean of minutes 3 and 4.
    assertThat(slots.drift()).isCloseTo(185.0 / 125 - 1, within(1e-9));
    assertThat(printed())
        .anyMatch(line -> line.matches("LOG SLOTS +n1 +100 +140 +190 +100 +190 +\\+48.0 %"))
        .anyMatch(line -> line.matches("DISK MiB +n2 +60.0 +- +60.0 +60.0 +60.0 +\\+0.0 %"))
        .anyMatch(line -> line.matches("OPS/S +all +1,000 .*"))
        .contains("snapshots taken: n2 7; leaders elected meanwhile: 2; failed operations: 10");
  }

  @Test
  void aNodeThatDoesNotAnswerMakesTheRunPartial() {
    tenMinutes();

    assertThat(printed()).contains("PARTIAL: n2 had no metrics for 1 of 10 samples");
  }

  @Test
  void theJsonHasEverySample() throws Exception {
    tenMinutes();

    JsonNode json = Reports.json(report, directory);
    assertThat(json.path("partial").asBoolean()).isTrue();
    assertThat(json.path("elections").asInt()).isEqualTo(2);
    assertThat(json.path("samples")).hasSize(10);
    assertThat(json.at("/samples/9/perSecond").asInt()).isEqualTo(1_000);
    assertThat(json.at("/samples/9/nodes/n1/logSlots").asInt()).isEqualTo(190);
    assertThat(json.path("figures").findValuesAsText("figure"))
        .containsExactly("perSecond", "diskMiB", "diskMiB", "logSlots");
  }

  @Test
  void thePlotHasAPanelForEachKnownFigureAndGapsForMissingSamples() throws Exception {
    tenMinutes();

    Drawing drawing = Drawing.of(report, directory);

    assertThat(drawing.texts())
        .contains("n1", "n2", "data directory, MiB", "slots in the log", "10 min")
        .doesNotContain("resident memory, MiB");
    // The plot has three lines for disk usage (one for n1, two for n2), one for log slots and one
    // for throughput.
    assertThat(drawing.count("polyline")).isEqualTo(5);
  }

  @Test
  void aRunWithoutAnySampleIsReportedToo() throws Exception {
    report.markIncomplete("interrupted");

    assertThat(printed()).contains("PARTIAL: interrupted");
    assertThat(Reports.json(report, directory).path("partial").asBoolean()).isTrue();
    assertThat(Drawing.of(report, directory).texts()).isEmpty();
  }
}
