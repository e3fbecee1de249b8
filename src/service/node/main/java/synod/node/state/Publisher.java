package synod.node.state;

import java.util.function.UnaryOperator;

/**
 * Write access to a {@link Fact}. Only the fact's owner receives it. Thread-safe, because an owner
 * may do its blocking work on another thread.
 *
 * @param <T> an immutable type
 */
public final class Publisher<T> {
  private final Fact<T> fact;

  public Publisher(T initial) {
    fact = new Fact<>(initial);
  }

  /** Returns the read access, which may be given to any code. */
  public Fact<T> fact() {
    return fact;
  }

  /** Returns the latest value. */
  public T get() {
    return fact.get();
  }

  /** Replaces the value, and calls the fact's listeners. */
  public void publish(T value) {
    fact.update(before -> value);
  }

  /** Publishes a value unless it equals the latest one, so that an idle owner wakes nobody. */
  public void publishIfChanged(T value) {
    if (!value.equals(fact.get())) {
      publish(value);
    }
  }

  /** Publishes a value that is derived from the latest one. The function must not block. */
  public void update(UnaryOperator<T> change) {
    fact.update(change);
  }
}
