package synod.testsupport;

import java.lang.management.ManagementFactory;
import java.lang.management.ThreadMXBean;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.CompletionException;
import java.util.concurrent.Executor;
import java.util.concurrent.Executors;
import java.util.concurrent.TimeUnit;

/**
 * A fuzz target: a parser of untrusted bytes, and the contract that it must satisfy. For every
 * input, the parser may throw only its declared exception, its memory allocation and its CPU time
 * must be linear in the input's length, and it must get by with a small stack.
 *
 * <p>To add a target:
 *
 * <ol>
 *   <li>Add a {@code FuzzTarget} to the {@code ...FuzzTargets} class among the tests of the
 *       parser's module. Those of the two APIs are beside {@code Corpus}, in which a new class must
 *       be registered.
 *   <li>Add valid inputs to {@code src/service/server/test/fuzz/NAME.txt}, percent-encoded and one
 *       per line.
 *   <li>Run {@code scripts/dev/fuzz NAME}. Add any failing input to the file, and reproduce it with
 *       {@code scripts/test -Dtest=CorpusTest}.
 * </ol>
 *
 * @param refusal the exception with which the parser rejects an input
 * @param bytesPerInputByte maximum bytes allocated per input byte, including garbage
 * @param fixedBytes additional allocation that is allowed for any input
 */
public record FuzzTarget(
    String name,
    Class<? extends Exception> refusal,
    int bytesPerInputByte,
    int fixedBytes,
    Parser parser) {
  /** An allocation allowance that covers an exception with its message and a deep stack trace. */
  public static final int SMALL = 32 << 10;

  /** The CPU time that any input may take. Time on other threads, or waiting, does not count. */
  private static final long FIXED_NANOS = TimeUnit.MILLISECONDS.toNanos(20);

  /** The CPU time that is allowed for each byte that the parser may allocate. */
  private static final long NANOS_PER_BYTE = 20;

  /** Code is slow until it is compiled, so only the fastest of these runs must meet the limit. */
  private static final int TIMED_RUNS = 10;

  /** A quarter of the usual stack, part of which the JVM reserves. */
  private static final long STACK_BYTES = 256 << 10;

  private static final ThreadMXBean THREADS = ManagementFactory.getThreadMXBean();

  /** The factor by which this machine is slower than the one for which the times are meant. */
  public static final double SLOWNESS = slowness();

  private static final Executor SMALL_STACK =
      Executors.newSingleThreadExecutor(
          task -> {
            Thread thread = new Thread(null, task, "fuzz-small-stack", STACK_BYTES);
            thread.setDaemon(true);
            return thread;
          });

  /** Parses one input. */
  public interface Parser {
    void parse(byte[] input) throws Exception;
  }

  /**
   * Returns whether the parser accepts the input. Throws an {@link AssertionError} if the parser
   * fails with an undeclared exception.
   */
  public boolean accepts(byte[] input) {
    try {
      parser.parse(input);
      return true;
    } catch (Exception e) {
      if (refusal.isInstance(e)) {
        return false;
      }
      throw new AssertionError(name + " threw an undeclared exception", e);
    }
  }

  /**
   * Parses an input and checks the contract.
   *
   * @param usual the expected fraction of the allowed allocation. A run that exceeds it is
   *     repeated, because the first run also loads classes
   * @return the fraction of the allowed allocation that was used, at most 1
   */
  public double check(byte[] input, double usual) {
    long allowed = fixedBytes + (long) bytesPerInputByte * input.length;
    long allocated = Long.MAX_VALUE;
    for (int run = 0; run < 3 && allocated > usual * allowed; run++) {
      allocated = Math.min(allocated, Allocation.of(() -> accepts(input)));
    }
    if (allocated > allowed) {
      throw new AssertionError(
          name
              + " allocated "
              + allocated
              + " bytes for "
              + input.length
              + "; allowed: "
              + allowed);
    }
    checkTimeAndStack(input, (long) (SLOWNESS * (FIXED_NANOS + NANOS_PER_BYTE * allowed)));
    return (double) allocated / allowed;
  }

  /** Runs last, so that no class is initialized on the small stack. */
  private void checkTimeAndStack(byte[] input, long allowedNanos) {
    long nanos = Long.MAX_VALUE;
    try {
      for (int run = 0; run < TIMED_RUNS && nanos > allowedNanos; run++) {
        nanos = CompletableFuture.supplyAsync(() -> cpuNanos(input), SMALL_STACK).join();
      }
    } catch (CompletionException e) {
      throw new AssertionError(
          name + " failed on a stack of " + STACK_BYTES + " bytes", e.getCause());
    }
    if (nanos > allowedNanos) {
      throw new AssertionError(
          name
              + " took "
              + nanos
              + " ns of CPU time for "
              + input.length
              + " bytes; allowed: "
              + allowedNanos);
    }
  }

  /** Times a fixed amount of work, for which the limits assume 2 ns per step. */
  private static double slowness() {
    int[] numbers = new int[1 << 10];
    int steps = 10_000_000;
    long before = THREADS.getCurrentThreadCpuTime();
    for (int i = 0; i < steps; i++) {
      numbers[i & (numbers.length - 1)] += i;
    }
    return Math.max(1, (THREADS.getCurrentThreadCpuTime() - before) / (2.0 * steps));
  }

  private long cpuNanos(byte[] input) {
    long before = THREADS.getCurrentThreadCpuTime();
    accepts(input);
    return THREADS.getCurrentThreadCpuTime() - before;
  }
}
