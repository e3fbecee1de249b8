package synod.access.read;

import static java.util.Objects.requireNonNull;

import java.util.function.BooleanSupplier;
import java.util.function.Supplier;
import org.jspecify.annotations.Nullable;

/**
 * A response that is read from one view, in slices. Each slice is first planned from metadata, so
 * that its memory can be reserved before any value is read. The methods are called one at a time.
 * They may block on the disk, unless their view is {@linkplain synod.store.ReadView#inMemory in
 * memory}.
 *
 * @param <T> the type of a slice
 */
public interface Slices<T> {
  /** A slice is full once its entries reach this size. */
  int TARGET_BYTES = 256 << 10;

  /** Maximum size of a response that is read without reserving memory. */
  int SMALL_BYTES = 8 << 10;

  /** Maximum number of entries in a slice. */
  int MAX_ENTRIES = 512;

  /** Returned by {@link #plan} to yield the thread to other responses before planning continues. */
  long UNPLANNED = -1;

  /**
   * Decides what the next slice contains.
   *
   * @return the bytes of memory that {@link #read} needs, or {@link #UNPLANNED}
   */
  long plan();

  /** Whether the planned slice is the last one. */
  boolean isLast();

  /** Reads the planned slice. */
  T read();

  /**
   * Creates a response that needs preparation.
   *
   * @param prepare does one step of the preparation, and returns whether it is complete
   * @param open creates the slices afterwards
   */
  static <T> Slices<T> after(BooleanSupplier prepare, Supplier<Slices<T>> open) {
    return new Slices<>() {
      private @Nullable Slices<T> opened;

      @Override
      public long plan() {
        if (opened == null && prepare.getAsBoolean()) {
          opened = open.get();
        }
        return opened == null ? UNPLANNED : opened.plan();
      }

      @Override
      public boolean isLast() {
        return requireNonNull(opened).isLast();
      }

      @Override
      public T read() {
        return requireNonNull(opened).read();
      }
    };
  }

  /** Creates a single-slice response that needs the given amount of memory. */
  static <T> Slices<T> single(long bytes, Supplier<T> read) {
    return new Slices<>() {
      @Override
      public long plan() {
        return bytes;
      }

      @Override
      public boolean isLast() {
        return true;
      }

      @Override
      public T read() {
        return read.get();
      }
    };
  }
}
