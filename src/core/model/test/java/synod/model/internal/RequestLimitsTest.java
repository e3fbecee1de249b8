package synod.model.internal;

import static org.assertj.core.api.Assertions.assertThat;

import com.sun.management.ThreadMXBean;
import java.lang.management.ManagementFactory;
import java.nio.ByteBuffer;
import java.util.ArrayList;
import java.util.Arrays;
import java.util.Collections;
import java.util.List;
import java.util.Random;
import java.util.stream.Stream;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.Timeout;
import synod.model.KeyRange;
import synod.model.internal.Transaction.Step;

class RequestLimitsTest {
  private static final byte[] NOTHING = {};

  @Test
  void aKeyOrAValueMayBeAsLongAsARequest() {
    RequestLimits limits = RequestLimits.of(100_000, 1);

    assertThat(limits.check(put(4_096, 100_000))).isEmpty();
    assertThat(limits.check(put(100_000, 0))).isEmpty();
    assertThat(limits.check(put(1, 100_001)))
        .contains("the value has 100001 bytes; at most 100000 are allowed");
    assertThat(limits.check(put(4_097, 100_000)))
        .contains("the key has 4097 bytes; at most 4096 are allowed");
    assertThat(limits.check(put(100_001, 0))).isPresent();
  }

  @Test
  void aSmallHeapLowersTheNumberOfSteps() {
    RequestLimits limits = RequestLimits.of(1 << 20, 1_000_000).within(1 << 20);
    Step delete = new Transaction.Delete(KeyRange.of(key(0)), false);

    assertThat(limits.checkSteps(of(Collections.nCopies(4_096, delete)))).isEmpty();
    assertThat(limits.checkSteps(of(Collections.nCopies(4_097, delete)))).isPresent();
  }

  @Test
  @Timeout(20) // A quadratic check that compared all pairs of steps would take minutes.
  void theLargestTransactionIsValidatedQuickly() {
    List<Step> steps = new ArrayList<>();
    for (int i = 0; steps.size() < RequestLimits.HIGHEST.maxSteps(); i += 2) {
      steps.add(new Transaction.Put(key(i), NOTHING, 0, false));
      steps.add(new Transaction.Delete(new KeyRange(key(i + 1), key(i + 2)), false));
    }

    assertThat(RequestLimits.HIGHEST.check(new Command.Transact(of(steps)))).isEmpty();
  }

  @Test
  void aLongKeyIsNotCopiedForTheDeletesNextToIt() {
    byte[] longKey = Arrays.copyOf(key(500), 1 << 20);
    List<Step> steps = new ArrayList<>();
    steps.add(new Transaction.Delete(KeyRange.of(longKey), false));
    for (int i = 0; i < 500; i++) {
      steps.add(new Transaction.Delete(KeyRange.of(key(i)), false));
      steps.add(new Transaction.Delete(new KeyRange(key(1_000 - i), key(1_001 - i)), false));
    }
    Transaction transaction = of(steps);
    assertThat(TransactionAnalysis.changesKeyTwice(transaction)).isFalse();

    ThreadMXBean threads = (ThreadMXBean) ManagementFactory.getThreadMXBean();
    long before = threads.getCurrentThreadAllocatedBytes();
    TransactionAnalysis.changesKeyTwice(transaction);
    assertThat(threads.getCurrentThreadAllocatedBytes() - before).isLessThan(longKey.length);
  }

  @Test
  void aKeyThatIsChangedTwiceIsFoundAsByComparingAllPairs() {
    Random random = new Random(1);
    for (int i = 0; i < 20_000; i++) {
      List<Step> steps = steps(random, 2);
      assertThat(TransactionAnalysis.changesKeyTwice(of(steps)))
          .as("transaction %d", i)
          .isEqualTo(conflicts(steps));
    }
  }

  private static List<Step> steps(Random random, int depth) {
    return Stream.generate(() -> step(random, depth)).limit(random.nextInt(6)).toList();
  }

  private static Step step(Random random, int depth) {
    int first = random.nextInt(40);
    return switch (random.nextInt(depth > 0 ? 6 : 5)) {
      case 0, 1 -> new Transaction.Put(key(first), NOTHING, 0, false);
      case 2 -> new Transaction.Delete(KeyRange.of(key(first)), false);
      case 3, 4 -> {
        byte[] end = first > 36 ? new byte[1] : key(first + random.nextInt(10) - 1);
        yield new Transaction.Delete(new KeyRange(key(first), end), false);
      }
      default ->
          new Transaction.NestedTransaction(
              new Transaction(List.of(), steps(random, depth - 1), steps(random, depth - 1)));
    };
  }

  private static boolean conflicts(List<Step> steps) {
    for (Step one : steps) {
      if (one instanceof Transaction.NestedTransaction nested
          && (conflicts(nested.transaction().success())
              || conflicts(nested.transaction().failure()))) {
        return true;
      }
      for (Step other : steps) {
        if (one != other && leaves(one).anyMatch(a -> leaves(other).anyMatch(b -> hits(a, b)))) {
          return true;
        }
      }
    }
    return false;
  }

  private static boolean hits(Step one, Step other) {
    KeyRange range =
        other instanceof Transaction.Delete delete
            ? delete.range()
            : KeyRange.of(((Transaction.Put) other).key());
    return one instanceof Transaction.Put put && range.contains(put.key());
  }

  private static Stream<Step> leaves(Step step) {
    return step instanceof Transaction.NestedTransaction nested
        ? Stream.of(nested.transaction().success(), nested.transaction().failure())
            .flatMap(List::stream)
            .flatMap(RequestLimitsTest::leaves)
        : Stream.of(step);
  }

  private static byte[] key(int number) {
    return ByteBuffer.allocate(4).putInt(number).array();
  }

  private static Transaction of(List<Step> steps) {
    return new Transaction(List.of(), steps, List.of());
  }

  private static Command put(int keyBytes, int valueBytes) {
    return new Command.Put(new byte[keyBytes], new byte[valueBytes], Command.Condition.NONE, false);
  }
}
