package synod.testkit;

/**
 * A fuzz target: a parser of untrusted bytes, and the contract that it must satisfy. For every
 * input, the parser may throw only its declared exception, and its memory allocation must be linear
 * in the input's length.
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
    return (double) allocated / allowed;
  }
}
