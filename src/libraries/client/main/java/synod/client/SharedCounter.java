package synod.client;

/** A counter shared between processes, stored as decimal text in one key. Thread-safe. */
public final class SharedCounter {
  private final TypedKeys<Long> keys;
  private final String key;

  SharedCounter(SynodClient client, String key) {
    this.keys = new TypedKeys<>(client, "", ValueCodec.ofText(Object::toString, Long::valueOf));
    this.key = key;
  }

  /** Reads the counter, which is 0 if its key does not exist. */
  public Pending<Long> get() {
    return Pending.of(keys.get(key).thenApply(value -> value.orElse(0L)));
  }

  /**
   * Atomically adds to the counter, which starts at 0. The concurrent additions of one client share
   * their requests.
   *
   * @return the new value; fails with an {@link synod.client.exception.UnknownOutcomeException} if
   *     the addition may or may not have been applied
   */
  public Pending<Long> add(long number) {
    return keys.update(key, value -> Math.addExact(value.orElse(0L), number));
  }
}
