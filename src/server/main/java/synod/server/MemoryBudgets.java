package synod.server;

/**
 * The memory budgets for a node's HTTP responses. They are separate, so that one kind of response
 * can't block the other kinds. docs/operations.md states the sum of a node's memory limits; keep it
 * up to date.
 *
 * @param answers for values, pages, changes and backups
 * @param previous for the previous values that writes return, which can't be evicted and read again
 * @param metrics for monitoring
 */
public record MemoryBudgets(MemoryBudget answers, MemoryBudget previous, MemoryBudget metrics) {
  private static final int ANSWERS_SHARE = 10;
  private static final int PREVIOUS_SHARE = 40;
  private static final int METRICS_SHARE = 80;

  /**
   * @param heap size of the heap in bytes, of which each budget gets a share
   */
  public static MemoryBudgets of(EventLoop loop, long heap) {
    return new MemoryBudgets(
        new MemoryBudget(loop, heap / ANSWERS_SHARE),
        new MemoryBudget(loop, heap / PREVIOUS_SHARE),
        new MemoryBudget(loop, heap / METRICS_SHARE));
  }
}
