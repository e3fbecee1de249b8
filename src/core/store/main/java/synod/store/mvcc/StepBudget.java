package synod.store.mvcc;

/**
 * Divides one long read into steps of bounded work, and limits the memory that it uses for sorting.
 * The read's scheduler calls {@link #beginStep}; a scan that {@linkplain MvccView#withBudget uses
 * this budget} then works until the step is over, and continues in the next step. Work is counted
 * in the units of {@link ScanBudget}. Used by one thread at a time.
 */
public final class StepBudget {
  /** The work of one step, which takes a few milliseconds. */
  public static final long STEP_UNITS = 1 << 15;

  /** The memory that a sort may use without a grant. */
  static final long FREE_BYTES = 32 << 10;

  /** Never ends a step and grants all memory. It has no state, so any thread may use it. */
  static final StepBudget UNLIMITED = new StepBudget(32 << 20);

  private final long sortBytes;
  private long spent;
  private long granted;
  private long wanted;

  /**
   * @param sortBytes the memory that all sorts share; a sort uses it to choose its size
   */
  public StepBudget(long sortBytes) {
    this.sortBytes = sortBytes;
  }

  /**
   * Starts the next step.
   *
   * @param grantedBytes the memory that the read may use for sorting from now on
   */
  public void beginStep(long grantedBytes) {
    spent = 0;
    wanted = 0;
    granted = grantedBytes;
  }

  /** The units of work that the current step has done. */
  public long spent() {
    return spent;
  }

  /**
   * The memory that must be granted before the read can continue; 0 if it needs no more. The read
   * no longer uses the memory that was granted earlier.
   */
  public long wanted() {
    return wanted;
  }

  boolean isStepOver() {
    return spent >= STEP_UNITS;
  }

  void spend(long units) {
    if (this != UNLIMITED) {
      spent += units;
    }
  }

  long sortBytes() {
    return sortBytes;
  }

  /** Whether a sort may allocate this much memory now. If not, the memory is requested. */
  boolean tryReserve(long bytes) {
    if (this == UNLIMITED || bytes <= Math.max(FREE_BYTES, granted)) {
      return true;
    }
    wanted = bytes;
    return false;
  }
}
