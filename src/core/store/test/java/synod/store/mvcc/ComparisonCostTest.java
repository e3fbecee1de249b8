package synod.store.mvcc;

import static org.assertj.core.api.Assertions.assertThat;
import static synod.store.InMemoryReplica.bytes;

import java.util.Collections;
import java.util.List;
import java.util.Random;
import java.util.function.ToLongFunction;
import org.junit.jupiter.api.Test;
import synod.model.KeyRange;
import synod.model.KeyValue;
import synod.model.internal.Command;
import synod.model.internal.Result;
import synod.model.internal.Transaction;
import synod.model.internal.Transaction.CompareTarget;
import synod.model.internal.Transaction.Comparison;
import synod.model.internal.Transaction.Relation;
import synod.store.InMemoryReplica;
import synod.store.ReadView;

/** Tests that comparisons over ranges are correct, and either cheap or bounded. */
class ComparisonCostTest {
  private static final int MIB = 1 << 20;

  private final InMemoryReplica replica = new InMemoryReplica();
  private final InMemoryReplica.Client client = replica.client();

  @Test
  void revisionsAndVersionsOfARangeAreComparedWithoutScanningIt() {
    client.putMany(5_000);
    Command many =
        new Command.Transact(
            transaction(
                128, compare(KeyRange.ALL, CompareTarget.MOD_REVISION, Relation.GREATER, 0)));

    // Scanning the keys one by one would cost eight times the scan budget.
    assertThat(client.applyMany(100, i -> many)).allMatch(ComparisonCostTest::succeeded);
  }

  @Test
  void anEntryThatScansTooMuchRefusesOnlyItsExpensiveTransactions() {
    for (int i = 0; i < 4; i++) {
      client.put("large" + i, "v".repeat(MIB));
    }
    client.put("small", "v");
    Command expensive = new Command.Transact(transaction(40, hasValue("large")));
    Command cheap = new Command.Transact(transaction(128, hasValue("small")));

    List<Result> results = client.applyMany(3, i -> i < 2 ? expensive : cheap);

    assertThat(succeeded(results.get(0))).isTrue();
    assertThat(results.get(1)).isEqualTo(new Result.TooExpensive());
    assertThat(succeeded(results.get(2))).isTrue();
    assertThat(succeeded(client.apply(expensive))).as("in the next entry").isTrue();
    try (ReadView view = replica.views.pin()) {
      assertThat(view.path(transaction(80, hasValue("large"))).readOnlyResult())
          .isEqualTo(new Result.TooExpensive());
    }
  }

  @Test
  void aComparisonHoldsIfAndOnlyIfItHoldsForEveryKeyInItsRange() {
    Random random = new Random(1);
    for (int round = 0; round < 8; round++) {
      client.applyMany(
          1_000,
          i ->
              random.nextInt(4) == 0
                  ? InMemoryReplica.delete(key(random))
                  : InMemoryReplica.put(key(random), ""));
      List<KeyValue> all = replica.keys();
      try (ReadView view = replica.views.pin()) {
        for (int i = 0; i < 100; i++) {
          KeyRange range = new KeyRange(bytes(key(random)), bytes(key(random)));
          List<KeyValue> keys = all.stream().filter(key -> range.contains(key.key())).toList();
          check(view, range, keys, CompareTarget.VERSION, KeyValue::version);
          check(view, range, keys, CompareTarget.CREATE_REVISION, KeyValue::createRevision);
          check(view, range, keys, CompareTarget.MOD_REVISION, KeyValue::modRevision);
        }
      }
    }
  }

  private static void check(
      ReadView view,
      KeyRange range,
      List<KeyValue> keys,
      CompareTarget target,
      ToLongFunction<KeyValue> field) {
    long[] sorted =
        keys.isEmpty() ? new long[1] : keys.stream().mapToLong(field).sorted().toArray();
    long min = sorted[0];
    long max = sorted[sorted.length - 1];
    for (long number : new long[] {min - 1, min, min + 1, max - 1, max, max + 1}) {
      for (Relation relation : Relation.values()) {
        boolean expected = true;
        for (long each : sorted) {
          expected &= relation.holds(Long.compare(each, number));
        }
        Comparison comparison = compare(range, target, relation, number);
        assertThat(succeeded(view.path(transaction(1, comparison)).readOnlyResult()))
            .isEqualTo(expected);
      }
    }
  }

  private static String key(Random random) {
    return "k" + random.nextInt(3_000);
  }

  private static Comparison compare(
      KeyRange range, CompareTarget target, Relation relation, long number) {
    return new Comparison(range, target, relation, number, new byte[0]);
  }

  private static Comparison hasValue(String prefix) {
    return new Comparison(
        KeyRange.withPrefix(bytes(prefix)), CompareTarget.VALUE, Relation.GREATER, 0, new byte[0]);
  }

  private static Transaction transaction(int times, Comparison comparison) {
    return new Transaction(Collections.nCopies(times, comparison), List.of(), List.of());
  }

  private static boolean succeeded(Result result) {
    return ((Result.Transacted) result).succeeded().get(0);
  }
}
