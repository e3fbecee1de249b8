package synod.benchmarks.report;

import static org.assertj.core.api.Assertions.assertThat;

import java.util.Map;
import org.junit.jupiter.api.Test;

class FigureReportTest {
  private final FigureReport report = Reports.begun(new FigureReport());

  private String printed() {
    return String.join("\n", Reports.printed(report));
  }

  @Test
  void theMedianAndTheExtremesAreShown() {
    report.add("a", "synod", Map.of(Figure.GAP, 20.0));
    report.add("a", "synod", Map.of(Figure.GAP, 90.0));
    report.add("a", "synod", Map.of(Figure.GAP, 30.0));

    assertThat(printed()).containsPattern("all clients +3 +30 +20 +90");
  }

  @Test
  void aRunWithoutResultsOrWithAFailureIsPartial() {
    assertThat(report.isComplete()).isFalse();
    report.add("kill", "etcd", Map.of(Figure.GAP, 1_200.0));
    assertThat(report.isComplete()).isTrue();
    report.markIncomplete("n2 isn't ready");
    assertThat(report.isComplete()).isFalse();
    assertThat(printed())
        .contains("PARTIAL: n2 isn't ready")
        .containsPattern("kill +etcd .* 1,200");
  }

  @Test
  void aRunWithoutMeasurementsSaysWhy() {
    FigureReport skipped = new FigureReport();
    assertThat(skipped.shortfalls()).containsExactly("nothing was measured");

    skipped.note("iptables is not installed");

    assertThat(skipped.shortfalls()).containsExactly("iptables is not installed");
  }
}
