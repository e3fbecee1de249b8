package synod.access;

import java.time.Duration;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.CompletionStage;
import java.util.function.BooleanSupplier;
import org.jspecify.annotations.Nullable;
import synod.access.memory.MemoryBudget;
import synod.access.read.SliceSink;
import synod.access.read.ViewLostException;

/**
 * Keeps the last slice of a response, for a caller that needs it as an object. The memory of
 * earlier slices is released.
 */
public final class LastSliceSink<T> implements SliceSink<T> {
  private final String client;
  private final BooleanSupplier isClosed;
  private @Nullable T last;
  private MemoryBudget.@Nullable Reservation reserved;

  public LastSliceSink(String client, BooleanSupplier isClosed) {
    this.client = client;
    this.isClosed = isClosed;
  }

  @Override
  public CompletionStage<Void> accept(
      T slice, MemoryBudget.@Nullable Reservation memory, boolean isLast) {
    if (isLast) {
      last = slice;
      reserved = memory;
    } else if (memory != null) {
      memory.release();
    }
    return CompletableFuture.completedFuture(null);
  }

  /**
   * Returns the last slice.
   *
   * @throws ViewLostException if the client disconnected before the last slice was read
   */
  public T last() {
    if (last == null) {
      throw new ViewLostException("the client has disconnected");
    }
    return last;
  }

  /** The memory of the last slice, which the caller must release; null if the slice is small. */
  public MemoryBudget.@Nullable Reservation memory() {
    return reserved;
  }

  /** Returns the {@linkplain #last last slice} with its memory. */
  public Reserved<T> reserved() {
    return new Reserved<>(last(), reserved);
  }

  @Override
  public boolean isClosed() {
    return isClosed.getAsBoolean();
  }

  /** No client can slow a collector down, so a long read such as a hash may take its time. */
  @Override
  public Duration maxAge() {
    return Duration.ofNanos(Long.MAX_VALUE);
  }

  @Override
  public String client() {
    return client;
  }
}
