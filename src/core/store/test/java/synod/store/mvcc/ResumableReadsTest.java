package synod.store.mvcc;

import static org.assertj.core.api.Assertions.assertThat;

import java.util.Collections;
import java.util.List;
import java.util.function.BooleanSupplier;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.EnumSource;
import synod.model.KeyRange;
import synod.model.internal.Query;
import synod.model.internal.Result;
import synod.model.internal.Selection;
import synod.model.internal.Selection.Bounds;
import synod.model.internal.Selection.Content;
import synod.model.internal.Selection.SortTarget;
import synod.model.internal.Transaction;
import synod.store.InMemoryReplica;
import synod.store.ReadView;

/** Long reads proceed in bounded steps, and their counted work is at most n log n. */
class ResumableReadsTest {
  private static final int KEYS = 40_000;
  private static final InMemoryReplica REPLICA = new InMemoryReplica();
  private static final long PAST;

  static {
    InMemoryReplica.Client client = REPLICA.client();
    client.putMany(KEYS);
    try (ReadView view = REPLICA.views.pin()) {
      PAST = view.revision();
    }
    client.putMany(KEYS / 10);
  }

  private final StepBudget stepBudget = new StepBudget(1 << 20);
  private final ReadView latest = REPLICA.views.pin();
  private final ReadView view = latest.withBudget(stepBudget);
  private long granted;
  private long work;
  private int steps;

  @AfterEach
  void close() {
    view.close();
    latest.close();
  }

  @ParameterizedTest
  @EnumSource(names = {"MOD_REVISION", "VALUE"})
  void aSortTakesLogarithmicWorkAndConstantMemoryPerKey(SortTarget target) {
    ResumableIterator<KeyVersion> found = scan(select(0, target, Bounds.NONE)).iterator();
    int[] count = {0};
    run(
        () -> {
          for (; found.isReady() && found.hasNext(); found.next()) {
            count[0]++;
          }
          return found.isReady();
        });

    assertThat(count[0]).isEqualTo(KEYS);
    assertThat(work).isLessThan(KEYS * (3 * 16 + 2 * ScanBudget.ofValue(0)));
    assertThat(granted).isBetween(StepBudget.FREE_BYTES, 17L * KEYS);
  }

  @Test
  void aSortWithASmallLimitNeedsNoGrant() {
    run(scan(select(10, SortTarget.VERSION, Bounds.NONE)).iterator()::isReady);

    assertThat(granted).isZero();
    assertThat(steps).isGreaterThan(1);
  }

  @Test
  void aFilterThatMatchesNothingYields() {
    RangeScan scan = scan(select(1, SortTarget.KEY, new Bounds(Long.MAX_VALUE, 0)));
    run(scan::summarize);
    run(scan.iterator()::isReady);

    assertThat(scan.more()).isFalse();
    assertThat(steps).isGreaterThan(3);
  }

  @Test
  void aPageOfALongSortedRangeDoesNotScanTheRest() {
    Query.Range query = new Query.Range(select(0, SortTarget.MOD_REVISION, Bounds.NONE), PAST);
    RangePage page = new RangePage(view.keys(), query);
    run(page::plan);

    Query.RangeAnswer answer = (Query.RangeAnswer) page.read();
    assertThat(answer.next()).isNotNull();
    assertThat(granted).isLessThan(17L * answer.entries().size());
  }

  @Test
  void comparisonsYieldWithinARange() {
    Transaction.Comparison unleased =
        new Transaction.Comparison(
            KeyRange.ALL,
            Transaction.CompareTarget.LEASE,
            Transaction.Relation.EQUAL,
            0,
            new byte[0]);
    TransactionPath path =
        view.path(new Transaction(Collections.nCopies(3, unleased), List.of(), List.of()));
    run(path::advance);

    assertThat(work).isEqualTo(3L * KEYS);
    assertThat(((Result.Transacted) path.readOnlyResult()).succeeded()).containsExactly(true);
  }

  private void run(BooleanSupplier step) {
    for (boolean isDone = false; !isDone; steps++) {
      stepBudget.beginStep(granted);
      isDone = step.getAsBoolean();
      assertThat(stepBudget.spent()).isLessThan(StepBudget.STEP_UNITS + 3_000);
      work += stepBudget.spent();
      granted = Math.max(granted, stepBudget.wanted());
    }
  }

  private RangeScan scan(Selection selection) {
    return view.keys().range(new Query.Range(selection, Query.Range.LATEST));
  }

  private static Selection select(int limit, SortTarget target, Bounds modified) {
    return new Selection(KeyRange.ALL, limit, target, true, modified, Bounds.NONE, Content.ALL);
  }
}
