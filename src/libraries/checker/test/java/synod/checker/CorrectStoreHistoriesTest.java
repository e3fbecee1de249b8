package synod.checker;

import static org.assertj.core.api.Assertions.assertThat;

import java.util.Random;
import net.jqwik.api.ForAll;
import net.jqwik.api.Property;
import net.jqwik.api.constraints.IntRange;
import org.junit.jupiter.api.Test;
import synod.checker.SimulatedStore.Load;
import synod.checker.history.Invocation;
import synod.checker.history.ObservedKey;
import synod.checker.history.OperationHistory;
import synod.checker.history.Response;

/**
 * Tests that the checker never rejects the history of a correct store, regardless of which
 * responses are lost.
 */
class CorrectStoreHistoriesTest {
  @Property(tries = 1_000)
  void areLinearizable(
      @ForAll Random random,
      @ForAll @IntRange(min = 1, max = 300) int operations,
      @ForAll @IntRange(min = 1, max = 5) int keys,
      @ForAll @IntRange(min = 1, max = 12) int processes) {
    double lost = random.nextInt(4) * 0.15;
    double conditional = random.nextInt(3) * 0.4;
    double stale = random.nextInt(3) * 0.4;
    Verdict verdict =
        LinearizabilityChecker.check(
            SimulatedStore.run(
                random, new Load(operations, keys, processes, lost, conditional, stale)));
    assertThat(verdict.status()).as(verdict::toString).isEqualTo(Verdict.Status.OK);
  }

  /**
   * The history corresponds to 16 clients sending 500 operations per second to 16 keys for one
   * minute.
   */
  @Test
  void areCheckedInLinearTimeWhenTheyAreLong() {
    OperationHistory history =
        SimulatedStore.run(new Random(7), new Load(30_000, 16, 16, 0.02, 0.2, 0.1));
    long begun = System.nanoTime();
    Verdict verdict = LinearizabilityChecker.check(history);
    System.out.printf("%s, %d ms%n", verdict, (System.nanoTime() - begun) / 1_000_000);
    assertThat(verdict.status()).as(verdict::toString).isEqualTo(Verdict.Status.OK);
    assertThat(verdict.open()).isGreaterThan(300);
    assertThat(verdict.steps()).isLessThan(10L * history.size());
  }

  /**
   * The checker must find a stale read near the end of a long history, and explain it with only a
   * few operations.
   */
  @Test
  void areRejectedForOneStaleReadAmongMany() {
    OperationHistory history =
        SimulatedStore.run(new Random(7), new Load(30_000, 16, 16, 0.02, 0.2, 0));
    OperationHistory.Entry first =
        history.entries().stream()
            .filter(entry -> entry.outcome() instanceof Response.Applied)
            .filter(entry -> entry.operation() instanceof Invocation.Put)
            .findFirst()
            .orElseThrow();
    Invocation.Put put = (Invocation.Put) first.operation();
    long late = 2 * history.entries().get(history.size() - 1).invokedAt();
    long id = history.invoke("late", "n1", new Invocation.Get(put.key()), late);
    long revision = ((Response.Applied) first.outcome()).revision();
    history.complete(id, new Response.Read(new ObservedKey(put.value(), revision)), late + 1);
    Verdict verdict = LinearizabilityChecker.check(history);
    System.out.println(verdict);
    assertThat(verdict.status()).isEqualTo(Verdict.Status.VIOLATION);
    assertThat(verdict.explanation()).contains("late").contains("these 2 operations");
  }
}
