package synod.node.state;

import java.util.List;
import java.util.concurrent.CopyOnWriteArrayList;
import java.util.function.BiConsumer;
import java.util.function.Supplier;
import java.util.function.UnaryOperator;

/**
 * Read access to a value that one owner {@linkplain Publisher publishes}. A fact outlives its
 * owner's restarts, and keeps its last value while the owner is down. Thread-safe.
 *
 * <p>Two facts are not read atomically. Code that needs one to be as recent as another must read
 * them in the reverse of the order in which they are published.
 *
 * @param <T> an immutable type
 */
public final class Fact<T> implements Supplier<T> {
  private final List<BiConsumer<T, T>> listeners = new CopyOnWriteArrayList<>();
  private volatile T value;

  Fact(T initial) {
    value = initial;
  }

  /** Returns the latest value. */
  @Override
  public T get() {
    return value;
  }

  /**
   * Adds a listener, which receives the previous and the new value of each publication, even if
   * they are equal. It runs on the owner's thread, and must not block.
   *
   * @return the action that removes the listener
   */
  public Runnable listen(BiConsumer<T, T> listener) {
    listeners.add(listener);
    return () -> listeners.remove(listener);
  }

  void update(UnaryOperator<T> change) {
    T before;
    T after;
    synchronized (this) {
      before = value;
      after = change.apply(before);
      value = after;
    }
    for (BiConsumer<T, T> listener : listeners) {
      listener.accept(before, after);
    }
  }
}
