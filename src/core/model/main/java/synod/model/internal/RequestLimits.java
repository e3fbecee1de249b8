package synod.model.internal;

import java.util.Optional;
import java.util.stream.Stream;

/**
 * The size limits for requests that a node accepts. Nodes may have different limits, so the limits
 * apply only when a request is received: every node decodes, replicates and applies any command
 * within {@link #HIGHEST}. Each check returns a description of the violation, or empty if there is
 * none.
 *
 * @param maxBytes maximum size of a key, of a value, and of all keys and values of a transaction
 * @param maxOperations maximum number of comparisons, and of steps in either branch, counting those
 *     of enclosing transactions as etcd does
 * @param maxSteps maximum total number of comparisons and steps, including nested ones
 */
public record RequestLimits(int maxBytes, int maxOperations, int maxSteps) {
  /** The default of {@link #maxBytes}, as in etcd. */
  public static final int DEFAULT_BYTES = 3 * 512 * 1024;

  /** The default of {@link #maxOperations}, as in etcd. */
  public static final int DEFAULT_OPERATIONS = 128;

  /**
   * The number of bytes by which a put may exceed {@link #maxBytes}, so that a maximum-size value
   * leaves room for its key.
   */
  public static final int KEY_ALLOWANCE = 4 * 1024;

  /** Approximate memory used by one decoded transaction step, in bytes. */
  private static final int STEP_BYTES = 256;

  public static final RequestLimits DEFAULT = of(DEFAULT_BYTES, DEFAULT_OPERATIONS);

  /**
   * The highest limits that a node can be configured with. No node accepts a request that exceeds
   * them.
   */
  public static final RequestLimits HIGHEST = of(32 << 20, Integer.MAX_VALUE).within(32 << 20);

  /** Returns the limits for the given settings, with an allowance for nested transactions. */
  public static RequestLimits of(int maxBytes, int maxOperations) {
    long steps = 8L * Math.max(DEFAULT_OPERATIONS, maxOperations);
    return new RequestLimits(maxBytes, maxOperations, (int) Math.min(steps, Integer.MAX_VALUE));
  }

  /**
   * Returns these limits, reduced so that a request fits into the given number of bytes of memory.
   */
  public RequestLimits within(long bytes) {
    return new RequestLimits(
        (int) Math.min(maxBytes, bytes),
        maxOperations,
        (int) Math.min(maxSteps, bytes / STEP_BYTES));
  }

  /** Describes why a command is invalid or too large; empty if it is acceptable. */
  public Optional<String> check(Command command) {
    return KvLimits.check(command).or(() -> checkSize(command));
  }

  /**
   * Describes why a command is too large; empty if it is within the limits. The command must
   * already have passed {@link KvLimits#check(Command)}.
   */
  public Optional<String> checkSize(Command command) {
    Command unwrapped = command.unwrap();
    if (unwrapped instanceof Command.KeyWrite write) {
      return tooLarge("the value", write.value().length, maxBytes)
          .or(() -> tooLarge("the key", write.key().length, keyBytesBeside(write.value())));
    }
    if (unwrapped instanceof Command.Transact transact) {
      return checkSteps(transact.transaction())
          .or(() -> tooLarge("the transaction", transact.payloadBytes(), maxBytes));
    }
    return unwrapped instanceof Command.Keyless
        ? Optional.empty()
        : tooLarge("the command", unwrapped.payloadBytes(), maxBytes);
  }

  private int keyBytesBeside(byte[] value) {
    return Math.min(maxBytes, maxBytes - value.length + KEY_ALLOWANCE);
  }

  /** Describes why a transaction has too many comparisons or steps. */
  public Optional<String> checkSteps(Transaction transaction) {
    if (!fits(transaction, maxOperations)) {
      return Optional.of(
          "the transaction has too many steps or comparisons; at most "
              + maxOperations
              + " are allowed, counting those of enclosing transactions");
    }
    return transaction.size() <= maxSteps
        ? Optional.empty()
        : Optional.of(
            "the transaction has too many steps and comparisons; at most "
                + maxSteps
                + " are allowed in total");
  }

  private static boolean fits(Transaction transaction, int max) {
    int most =
        Math.max(
            transaction.comparisons().size(),
            Math.max(transaction.success().size(), transaction.failure().size()));
    return most <= max
        && Stream.concat(transaction.success().stream(), transaction.failure().stream())
            .allMatch(
                step ->
                    !(step instanceof Transaction.NestedTransaction nested)
                        || fits(nested.transaction(), max - most));
  }

  private static Optional<String> tooLarge(String what, int bytes, int max) {
    return bytes <= max
        ? Optional.empty()
        : Optional.of(what + " has " + bytes + " bytes; at most " + max + " are allowed");
  }
}
