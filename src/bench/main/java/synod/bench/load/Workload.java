package synod.bench.load;

import java.util.Random;
import java.util.SplittableRandom;
import java.util.concurrent.atomic.AtomicInteger;

/**
 * Generates a run's operations from its keys, values and distribution: cheaply, and reproducibly
 * from a seed.
 */
public final class Workload {
  private static final int VALUES_MAX = 256;
  private static final int VALUES_BYTES_MAX = 16 << 20;

  private final KeyGenerator keys;
  private final byte[][] values;
  private final Distribution distribution;
  private final SplittableRandom seeds;

  /** A sequence of operations. */
  public interface Source {
    /**
     * @return the next operation, or null at the end of the sequence
     */
    KeyAccess next();
  }

  public Workload(KeyGenerator keys, int valueBytes, Distribution distribution, long seed) {
    this.keys = keys;
    this.values = values(valueBytes, seed);
    this.distribution = distribution;
    this.seeds = new SplittableRandom(seed);
  }

  /** Returns a workload in which all keys are equally likely, with a fixed seed. */
  public static Workload uniform(int keys, int keyBytes, int valueBytes) {
    return new Workload(
        new KeyGenerator(keys, keyBytes), valueBytes, Distribution.uniform(keys), 1);
  }

  private static byte[][] values(int bytes, long seed) {
    int count = Math.max(1, Math.min(VALUES_MAX, VALUES_BYTES_MAX / Math.max(1, bytes)));
    byte[][] values = new byte[count][bytes];
    Random random = new Random(seed);
    for (byte[] value : values) {
      random.nextBytes(value);
    }
    return values;
  }

  public int keys() {
    return keys.count();
  }

  public int valueBytes() {
    return values[0].length;
  }

  /** Returns an endless sequence of operations, which is not thread-safe. */
  public synchronized Source draw(Mix mix) {
    SplittableRandom random = seeds.split();
    return () -> {
      OperationKind kind = mix.pick(random);
      return operation(kind, distribution.next(random), random.nextInt(values.length));
    };
  }

  /** Returns a thread-safe sequence that puts every key once. */
  public Source fill() {
    AtomicInteger next = new AtomicInteger();
    return () -> {
      int number = next.getAndIncrement();
      return number < keys.count()
          ? operation(OperationKind.PUT, number, number % values.length)
          : null;
    };
  }

  private KeyAccess operation(OperationKind kind, int key, int value) {
    return new KeyAccess(
        kind,
        keys.key(key),
        kind == OperationKind.TXN ? keys.key((key + 1) % keys.count()) : null,
        kind == OperationKind.PUT || kind == OperationKind.TXN ? values[value] : null);
  }
}
