package synod.client;

import java.util.Objects;
import org.jspecify.annotations.Nullable;

/**
 * A decoded value and its revisions. It is immutable if the value is.
 *
 * @param <T> the type of the value
 */
public final class TypedValue<T> {
  private final T value;
  private final long createRevision;
  private final long modRevision;

  /** Creates a value for a mock. */
  public TypedValue(T value, long createRevision, long modRevision) {
    this.value = Objects.requireNonNull(value, "value");
    this.createRevision = createRevision;
    this.modRevision = modRevision;
  }

  /** Returns the decoded value. */
  public T value() {
    return value;
  }

  /** Returns the revision at which the key was created. */
  public long createRevision() {
    return createRevision;
  }

  /** Returns the revision that wrote this value. Pass it to {@link TypedKeys#compareAndSet}. */
  public long modRevision() {
    return modRevision;
  }

  @Override
  public boolean equals(@Nullable Object other) {
    return other instanceof TypedValue<?> that
        && value.equals(that.value)
        && createRevision == that.createRevision
        && modRevision == that.modRevision;
  }

  @Override
  public int hashCode() {
    return Objects.hash(value, createRevision, modRevision);
  }

  @Override
  public String toString() {
    return "TypedValue[value=" + value + ", modRevision=" + modRevision + "]";
  }
}
