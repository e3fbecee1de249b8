package synod.server;

/**
 * The memory budgets of a node's HTTP responses, separate so that one kind can't block the others.
 * docs/operations.md has the sum of all memory limits of a node: keep it true.
 *
 * @param answers for values, pages, changes and backups
 * @param previous for the values that writes return: they can't be evicted and read again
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
