package synod.benchmarks.report;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.within;

import com.fasterxml.jackson.databind.JsonNode;
import java.nio.file.Path;
import java.util.EnumMap;
import java.util.List;
import java.util.Map;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;
import synod.benchmarks.load.Load;
import synod.benchmarks.load.OperationKind;

class BenchReportTest {
  private static final Load PUT_1 = Load.puts(1, 0);
  private static final Load PUT_64 = Load.puts(64, 0);
  private static final Load GET_100 = new Load("a<b", OperationKind.GET, 100, 0);

  @TempDir private Path directory;
  private final BenchReport results = Reports.begun(new BenchReport());

  private void add(String target, Load load, double rate, double p50) {
    Map<Figure, Double> figures = new EnumMap<>(Figure.class);
    for (Figure figure : Figure.values()) {
      figures.put(figure, 1.0);
    }
    figures.put(Figure.RATE, rate);
    figures.put(Figure.P50, p50);
    figures.put(Figure.P99, 10 * p50);
    figures.put(Figure.FLUSHES, Double.NaN);
    results.add(load, target, figures);
  }

  private void threeRounds() {
    add("synod", PUT_64, 10_000, 500);
    add("etcd", PUT_64, 5_000, 1_000);
    add("synod", PUT_64, 30_000, 400);
    add("etcd", PUT_64, 6_000, 1_200);
    add("synod", PUT_64, 12_000, 450);
    add("etcd", PUT_64, 2_000, 900);
    add("synod", PUT_1, 1_000, 90);
  }

  private BenchReport report(String base) {
    results.compareWith(base);
    results.addVersion("synod 1");
    return results;
  }

  private List<String> printed(String base) {
    return Reports.printed(report(base));
  }

  @Test
  void theTableHasTheMediansAndTheSpreadOfTheRounds() {
    threeRounds();
    List<String> lines = printed("");

    assertThat(lines.get(0)).contains("2 cores (a processor), 8.0 GiB", "112 µs", "ext4");
    assertThat(lines).contains("options  --keys=5");
    String synod = lines.stream().filter(line -> line.startsWith("put 64  synod")).findAny().get();
    assertThat(synod.split("\\s{2,}"))
        .startsWith("put 64", "synod", "3", "12,000", "10,000 to 30,000", "450", "1");
    assertThat(lines).noneMatch(line -> line.contains("PARTIAL") || line.contains("Against"));
  }

  @Test
  void numericColumnsAreRightAligned() {
    threeRounds();
    List<String> lines = printed("");
    int end = lines.get(4).indexOf("OPS/S") + "OPS/S".length();

    assertThat(lines.subList(5, 8))
        .allSatisfy(line -> assertThat(line.substring(0, end)).matches(".*\\d"))
        .allSatisfy(line -> assertThat(line.charAt(end)).isEqualTo(' '));
  }

  @Test
  void ratiosAreTakenRoundByRound() throws Exception {
    threeRounds();

    JsonNode ratios = Reports.json(report("etcd"), directory).path("ratios");
    // The load that etcd didn't run has no ratio.
    assertThat(ratios).hasSize(1);
    assertThat(ratios.at("/0/p50Micros/median").asDouble()).isEqualTo(0.5);
    assertThat(printed("etcd"))
        .anyMatch(line -> line.matches("put 64 +synod +5\\.00x \\(2\\.00 to 6\\.00\\) .*"));
  }

  @Test
  void theMedianOfAnEvenCountIsTheMeanOfTheMiddleValues() {
    assertThat(Spread.of(List.of(4.0, 1.0, Double.NaN, 2.0, 10.0), Double::doubleValue).median())
        .isCloseTo(3, within(1e-9));
    assertThat(Spread.of(List.of(), Double::doubleValue).median()).isNaN();
  }

  @Test
  void theJsonHasTheSameResults() throws Exception {
    threeRounds();
    add("synod", GET_100, 2_000, 80);

    JsonNode json = Reports.json(report("etcd"), directory);
    assertThat(json.path("machine").path("syncMicros").asDouble()).isEqualTo(112);
    assertThat(json.path("partial").asBoolean()).isFalse();
    assertThat(json.path("rounds")).hasSize(8);
    JsonNode median = json.path("medians").path(0);
    assertThat(median.path("outstanding").asInt()).isEqualTo(64);
    assertThat(median.path("perSecond").asDouble()).isEqualTo(12_000);
    assertThat(median.path("flushesPerOperation").isNull()).isTrue();
    assertThat(json.path("ratios").path(0).path("perSecond").path("median").asDouble())
        .isEqualTo(5);
  }

  @Test
  void aPartialRunSaysSo() throws Exception {
    threeRounds();
    BenchReport report = report("etcd");
    report.markIncomplete("in round 2: etcd did nothing");

    assertThat(Reports.printed(report)).contains("PARTIAL: in round 2: etcd did nothing");
    assertThat(Reports.json(report, directory).path("partial").asBoolean()).isTrue();
  }

  @Test
  void aRunWithoutAnyResultIsReportedToo() {
    BenchReport report = report("etcd");
    report.markIncomplete("interrupted");

    assertThat(Reports.printed(report)).contains("PARTIAL: interrupted");
  }
}
