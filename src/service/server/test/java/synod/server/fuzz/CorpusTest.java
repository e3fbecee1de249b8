package synod.server.fuzz;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import java.io.IOException;
import java.lang.management.ManagementFactory;
import java.lang.management.ThreadMXBean;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.List;
import java.util.stream.Stream;
import org.junit.jupiter.api.AfterAll;
import org.junit.jupiter.api.Named;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.MethodSource;
import synod.node.maintenance.AkkaFuzzTargets;
import synod.platform.concurrent.Causes;
import synod.storage.StoreFuzzTargets;
import synod.testsupport.FuzzTarget;

/**
 * Runs the fuzzing corpus without Jazzer, whose agent would slow down the other tests in this JVM.
 */
class CorpusTest {
  private static final AkkaFuzzTargets AKKA = new AkkaFuzzTargets();

  @AfterAll
  static void stop() {
    AKKA.close();
  }

  static Stream<Named<FuzzTarget>> targets() {
    return Corpus.targets(AKKA).stream().map(target -> Named.of(target.name(), target));
  }

  @ParameterizedTest
  @MethodSource("targets")
  void everyInputIsParsedOrRefusedWithinTheLimits(FuzzTarget target) throws IOException {
    List<byte[]> inputs = Corpus.inputs(target);
    inputs.forEach(input -> target.check(input, 1));
    assertThat(inputs).as("valid inputs of the current format").anyMatch(target::accepts);
  }

  /** scripts/dev/fuzz derives the target names from the corpus files. */
  @Test
  void everyCorpusFileHasATarget() throws IOException {
    try (Stream<Path> files = Files.list(Corpus.DIRECTORY)) {
      assertThat(files).hasSameElementsAs(Corpus.targets(AKKA).stream().map(Corpus::file).toList());
    }
  }

  @Test
  void aTargetFailsForAnUndeclaredExceptionAndForExcessiveAllocation() {
    FuzzTarget careless =
        StoreFuzzTargets.binary(
            "careless", input -> assertThat(new byte[input[0] << 16]).isNotNull());

    assertThatThrownBy(() -> careless.check(new byte[] {-1}, 1)).hasMessageContaining("undeclared");
    assertThatThrownBy(() -> careless.check(new byte[] {1}, 1)).hasMessageContaining("allocated");
  }

  @Test
  void aTargetFailsForExcessiveTime() {
    ThreadMXBean threads = ManagementFactory.getThreadMXBean();
    FuzzTarget slow =
        new FuzzTarget(
            "slow",
            IOException.class,
            0,
            FuzzTarget.SMALL,
            input -> {
              long end = threads.getCurrentThreadCpuTime() + (long) (22e6 * FuzzTarget.SLOWNESS);
              while (threads.getCurrentThreadCpuTime() < end) {
                Thread.onSpinWait();
              }
            });

    assertThatThrownBy(() -> slow.check(new byte[1], 1)).hasMessageContaining("CPU time");
  }

  @Test
  void aTargetFailsIfItsStackGrowsWithTheInput() {
    FuzzTarget deep =
        new FuzzTarget(
            "deep", IOException.class, 0, FuzzTarget.SMALL, input -> descend(input.length));

    assertThatThrownBy(() -> deep.check(new byte[100_000], 1))
        .satisfies(
            failure -> assertThat(Causes.root(failure)).isInstanceOf(StackOverflowError.class));
  }

  private static int descend(int depth) {
    return depth == 0 ? 0 : 1 + descend(depth - 1);
  }
}
