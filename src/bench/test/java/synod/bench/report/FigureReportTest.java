package synod.bench.report;

import static org.assertj.core.api.Assertions.assertThat;

import java.util.Map;
import org.junit.jupiter.api.Test;

class FigureReportTest {
  private final FigureReport report = Reports.begun(new FigureReport());

  private String printed() {
    return String.join("\n", Reports.printed(report));
  }

  @Test
  void aGoalIsJudgedByTheMedianAndTheExtremesAreShown() {
    report.add("a", "synod", Map.of(Figure.BACKUP_PAUSE, 20.0, Figure.CATCH_UP_RATE, 60.0));
    report.add("a", "synod", Map.of(Figure.BACKUP_PAUSE, 90.0, Figure.CATCH_UP_RATE, 40.0));
    report.add("a", "synod", Map.of(Figure.BACKUP_PAUSE, 30.0, Figure.CATCH_UP_RATE, 45.0));

    assertThat(printed())
        .containsPattern("with backups +at most 50: met +3 +30.0 +20.0 +90.0")
        .containsPattern("MB/s +at least 50: MISSED +3 +45.0 +40.0 +60.0");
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
}
