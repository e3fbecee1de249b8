package synod.benchmarks.load;

import java.util.List;
import java.util.Random;
import java.util.SplittableRandom;
import java.util.concurrent.atomic.AtomicInteger;
import java.util.concurrent.atomic.LongAdder;
import java.util.stream.Stream;

/**
 * Generates the operations of a benchmark run from its keys and values. Generation is cheap, and
 * reproducible.
 */
public final class Workload {
  private static final int VALUES_MAX = 256;
  private static final int VALUES_BYTES_MAX = 16 << 20;
  private static final int OBJECT_NAME_BYTES = 32;

  private final KeyGenerator keys;
  private final byte[][] values;
  private final SplittableRandom seeds = new SplittableRandom(1);
  private final LongAdder bytesPut = new LongAdder();

  /** A sequence of operations. */
  public interface Source {
    /**
     * @return the next operation, or null at the end of the sequence
     */
    KeyAccess next();
  }

  private Workload(KeyGenerator keys, byte[][] values) {
    this.keys = keys;
    this.values = values;
  }

  /** Returns a workload in which all keys are equally likely. */
  public static Workload uniform(int keys, int keyBytes, int valueBytes) {
    return new Workload(new KeyGenerator(keys, keyBytes), values(valueBytes, valueBytes));
  }

  /** Returns the workload of 10,000 keys of 16 bytes with values of 100 bytes. */
  public static Workload small() {
    return uniform(10_000, 16, 100);
  }

  /** Like {@link #uniform}, for keys with a common prefix and a range of value sizes. */
  public static Workload objects(String prefix, int keys, int minBytes, int maxBytes) {
    return new Workload(
        new KeyGenerator(prefix, keys, OBJECT_NAME_BYTES), values(minBytes, maxBytes));
  }

  /** Returns incompressible values with evenly spaced sizes, the largest first. */
  private static byte[][] values(int minBytes, int maxBytes) {
    int count = Math.max(1, Math.min(VALUES_MAX, VALUES_BYTES_MAX / Math.max(1, maxBytes)));
    byte[][] values = new byte[count][];
    Random random = new Random(1);
    for (int i = 0; i < count; i++) {
      values[i] = new byte[maxBytes - (maxBytes - minBytes) * i / count];
      random.nextBytes(values[i]);
    }
    return values;
  }

  public int keys() {
    return keys.count();
  }

  /** The size of the largest value. */
  public int valueBytes() {
    return values[0].length;
  }

  /** Total size of the keys and values of all puts that have been generated. */
  public long bytesPut() {
    return bytesPut.sum();
  }

  /** Returns an endless sequence of operations, which is not thread-safe. */
  public synchronized Source draw(OperationKind kind) {
    SplittableRandom random = seeds.split();
    return () -> operation(kind, random.nextInt(keys.count()), random.nextInt(values.length));
  }

  /** Returns several independent sequences. */
  public List<Source> draw(OperationKind kind, int count) {
    return Stream.generate(() -> draw(kind)).limit(count).toList();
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
    byte[] name = keys.key(key);
    if (kind == OperationKind.GET) {
      return new KeyAccess(kind, name, null);
    }
    bytesPut.add((long) name.length + values[value].length);
    return new KeyAccess(kind, name, values[value]);
  }
}
