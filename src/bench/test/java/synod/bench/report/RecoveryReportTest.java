package synod.bench.report;

import static org.assertj.core.api.Assertions.assertThat;

import org.junit.jupiter.api.Test;

class RecoveryReportTest {
  private final RecoveryReport report = new RecoveryReport(Reports.SETTING);

  private String printed() {
    return String.join("\n", Reports.printed(report));
  }

  @Test
  void aGoalIsJudgedByTheMedianAndTheWorstValueIsShown() {
    report.add(RecoveryFigure.CHECKPOINT_PAUSE, 20);
    report.add(RecoveryFigure.CHECKPOINT_PAUSE, 90);
    report.add(RecoveryFigure.CHECKPOINT_PAUSE, 30);
    report.add(RecoveryFigure.CATCH_UP_RATE, 60);
    report.add(RecoveryFigure.CATCH_UP_RATE, 40);
    report.add(RecoveryFigure.CATCH_UP_RATE, 45);

    assertThat(printed())
        .containsPattern("with snapshots +at most 50 +yes +3 +30.0 +20.0 +90.0")
        .containsPattern("MB/s +at least 50 +no +3 +45.0 +60.0 +40.0");
  }

  @Test
  void aMissingFigureMakesARunPartial() {
    for (RecoveryFigure figure : RecoveryFigure.values()) {
      assertThat(report.isComplete()).isFalse();
      report.add(figure, 1);
    }
    assertThat(report.isComplete()).isTrue();

    report.markIncomplete("n2 isn't ready");

    assertThat(report.isComplete()).isFalse();
    assertThat(printed()).contains("PARTIAL: n2 isn't ready");
  }
}
