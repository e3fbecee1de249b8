package synod.torture.fault;

import static org.assertj.core.api.Assertions.assertThat;

import java.util.ArrayList;
import java.util.HashSet;
import java.util.List;
import java.util.Random;
import java.util.stream.IntStream;
import java.util.stream.Stream;
import org.junit.jupiter.api.Test;
import synod.torture.machine.FaultKind;

/** Tests the order in which faults are scheduled. */
class FaultScheduleTest {
  private static Fault named(FaultKind kind, String variant) {
    return new Fault(
        kind,
        variant,
        fault -> {
          throw new UnsupportedOperationException();
        });
  }

  private static final List<Fault> FAULTS =
      List.of(
          named(FaultKind.KILL, "one"),
          named(FaultKind.KILL, "two"),
          named(FaultKind.KILL, "all"),
          named(FaultKind.PARTITION, "halves"),
          named(FaultKind.PARTITION, "ring"),
          named(FaultKind.PAUSE, ""));

  private static List<Fault> take(int count, long seed) {
    FaultSchedule schedule = new FaultSchedule(FAULTS, new Random(seed));
    return Stream.generate(schedule::next).limit(count).toList();
  }

  @Test
  void theFirstFaultsAreOneOfEachKind() {
    for (long seed = 0; seed < 20; seed++) {
      assertThat(take(3, seed).stream().map(Fault::kind))
          .containsExactlyInAnyOrder(FaultKind.KILL, FaultKind.PARTITION, FaultKind.PAUSE);
    }
  }

  @Test
  void everyRoundHasEveryFaultOnce() {
    List<Fault> rounds = take(3 * FAULTS.size(), 1);
    for (int i = 0; i < rounds.size(); i += FAULTS.size()) {
      assertThat(rounds.subList(i, i + FAULTS.size())).containsExactlyInAnyOrderElementsOf(FAULTS);
    }
  }

  @Test
  void theSeedDecidesTheOrder() {
    assertThat(take(30, 5)).isEqualTo(take(30, 5));
    List<List<Fault>> orders = IntStream.range(0, 10).mapToObj(seed -> take(12, seed)).toList();
    assertThat(new HashSet<>(new ArrayList<>(orders))).hasSizeGreaterThan(5);
  }
}
