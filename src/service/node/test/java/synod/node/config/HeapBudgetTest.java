package synod.node.config;

import static org.assertj.core.api.Assertions.assertThat;

import java.util.stream.Stream;
import org.junit.jupiter.api.Test;
import synod.model.internal.RequestLimits;
import synod.paxos.PaxosSettings;
import synod.store.mvcc.MvccWriter;

class HeapBudgetTest {
  @Test
  void aShareIsRaisedToWhatANodeNeedsButNotAboveTheWholeHeap() {
    int request = RequestLimits.DEFAULT_BYTES;
    assertThat(HeapBudget.share(4000L << 20, 25, request)).isEqualTo(1000L << 20);
    assertThat(HeapBudget.share(512L << 20, 25, request)).isEqualTo(HeapBudget.MINIMUM_HEAP);
    assertThat(HeapBudget.share(128L << 20, 25, request)).isEqualTo(128L << 20);
    assertThat(HeapBudget.largestRequest(HeapBudget.share(2L << 30, 25, 10 << 20)))
        .isBetween(10L << 20, 12L << 20);
  }

  @Test
  void theHeapThatIsAdvisedForAnIndexAcceptsNewKeys() {
    for (long index = 1 << 20; index < 8L << 30; index += index / 20) {
      String advice = HeapBudget.adviceForIndex(64 << 20, index);
      long heap = Long.parseLong(advice.replaceAll(".*-Xmx(\\d+)m.*", "$1")) << 20;
      assertThat(HeapBudget.indexLimit(heap)).as(advice).isGreaterThan(index + index / 5);
    }
  }

  @Test
  void tenMillionKeysFitIntoFourGibibytes() {
    int keyBytes = 44;
    int versionBytes = 28;
    assertThat(HeapBudget.indexLimit(4L << 30))
        .isGreaterThan(10_000_000L * (keyBytes + versionBytes + MvccWriter.INDEX_OVERHEAD_BYTES));
  }

  @Test
  void everyHeapAdmitsTheDefaultRequestAndBuffersThreeOfThem() {
    for (long heap = 64L << 20; heap < 1L << 40; heap += heap / 50) {
      assertThat(HeapBudget.largestRequest(heap))
          .isGreaterThanOrEqualTo(RequestLimits.DEFAULT_BYTES);
      assertThat(HeapBudget.bufferBytes(heap))
          .isGreaterThan(3 * (RequestLimits.DEFAULT_BYTES + RequestLimits.KEY_ALLOWANCE));
    }
  }

  @Test
  void oneGibibyteHasTheFullBuffersWithAnyCollector() {
    long usable = (1L << 30) / 24 * 23;

    assertThat(HeapBudget.bufferBytes(usable)).isEqualTo(PaxosSettings.FULL_BUFFER_BYTES);
    assertThat(HeapBudget.largestRequest(usable)).isGreaterThan(10 << 20);
  }

  @Test
  void theBudgetsFitEveryHeap() {
    for (long heap = 16L << 20; heap < 1L << 40; heap += heap / 50) {
      assertThat(sumOfBudgets(heap)).isLessThanOrEqualTo(heap);
    }
  }

  @Test
  void aSixthOfEverySupportedHeapIsUnassigned() {
    for (long heap = HeapBudget.MINIMUM_USABLE; heap < 1L << 40; heap += heap / 50) {
      assertThat(heap - sumOfBudgets(heap)).isGreaterThanOrEqualTo(heap / 6);
    }
  }

  private static long sumOfBudgets(long heap) {
    return Stream.of(HeapBudget.values()).mapToLong(budget -> budget.of(heap)).sum();
  }
}
