package synod.testkit;

/**
 * A parser of untrusted bytes, and what it promises for every input: it throws nothing but its
 * declared exception, and its allocation is linear in the input's length.
 *
 * @param refusal the exception with which the parser refuses an input
 * @param bytesPerInputByte limit on the allocation for each byte of the input, garbage included
 * @param fixedBytes additional allocation that is allowed for any input
 */
public record FuzzTarget(
    String name,
    Class<? extends Exception> refusal,
    int bytesPerInputByte,
    int fixedBytes,
    Parser parser) {
  /** Covers an exception with a deep stack trace, and its message. */
  public static final int SMALL = 32 << 10;

  /** Parses one input. */
  public interface Parser {
    void parse(byte[] input) throws Exception;
  }

  /**
   * Whether the parser accepts the input. Throws an {@link AssertionError} if it fails otherwise.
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
   * Parses an input and checks the promises.
   *
   * @param usual a share above this one is measured again, since a first run also loads classes
   * @return the share of the allowed allocation that was used, at most 1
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
