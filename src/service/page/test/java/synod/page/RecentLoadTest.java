package synod.page;

import static java.nio.charset.StandardCharsets.UTF_8;
import static org.assertj.core.api.Assertions.assertThat;

import java.util.List;
import org.junit.jupiter.api.Test;

/** The load of the last two minutes is kept second by second, in a bounded size. */
class RecentLoadTest {
  private long millis = 1_000_000;
  private final RecentLoad load = new RecentLoad(() -> millis);

  @Test
  void everyCompleteSecondIsReportedOnceIncludingIdleSeconds() {
    load.answered(1_030_000, 2);
    load.slotChosen();
    assertThat(load.news("n1")).isEmpty();
    millis += 2500;
    assertThat(texts(load.news("n1")))
        .containsExactly(
            "\"second\":1000,\"chosen\":1,\"requests\":2,\"requestMicros\":{\"40\":2}}",
            "\"second\":1001,\"chosen\":0,\"requests\":0,\"requestMicros\":{}}");
    assertThat(load.news("n1")).isEmpty();
    assertThat(load.history("n1")).hasSize(2);
  }

  @Test
  void oldCountsDoNotReturnWhenTheRingWraps() {
    load.answered(1000, 1);
    millis += 200_000;
    assertThat(texts(load.history("n1"))).hasSize(120).allMatch(t -> t.contains("\"requests\":0"));
  }

  @Test
  void theHistoryFitsAReportWhateverTheLatenciesAre() {
    for (int second = 0; second < 120; second++, millis += 1000) {
      for (long nanos = 1000; nanos < 1e12; nanos += nanos / 8) {
        load.answered(nanos, 100_000);
      }
    }
    List<StreamEvent> history = load.history("n1");
    assertThat(StreamEvent.encode(history)).hasSizeLessThan(56 << 10);
    assertThat(texts(history)).last().asString().startsWith("\"second\":1119");
  }

  private static List<String> texts(List<StreamEvent> events) {
    return events.stream()
        .map(event -> new String(event.json(), UTF_8).replaceFirst(".*(?=\"second)", ""))
        .toList();
  }
}
