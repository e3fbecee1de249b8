package synod.client;

import java.util.Collections;
import java.util.Map;
import java.util.NavigableMap;
import java.util.TreeMap;
import synod.client.exception.BadValueException;

/**
 * The typed values of a prefix at one revision. The maps are unmodifiable, and their keys are
 * sorted and relative to the prefix.
 *
 * @param <T> the type of the values
 */
public final class TypedRange<T> {
  private final NavigableMap<String, TypedValue<T>> entries;
  private final NavigableMap<String, BadValueException> badValues;
  private final long revision;

  /** Creates a result for a mock. */
  public TypedRange(
      Map<String, TypedValue<T>> entries, Map<String, BadValueException> badValues, long revision) {
    this.entries = Collections.unmodifiableNavigableMap(new TreeMap<>(entries));
    this.badValues = Collections.unmodifiableNavigableMap(new TreeMap<>(badValues));
    this.revision = revision;
  }

  /** Returns the values that could be decoded; see {@link #badValues} for the other keys. */
  public NavigableMap<String, T> values() {
    NavigableMap<String, T> values = new TreeMap<>();
    entries.forEach((key, entry) -> values.put(key, entry.value()));
    return Collections.unmodifiableNavigableMap(values);
  }

  /** Like {@link #values}, with the revisions of each value. */
  public NavigableMap<String, TypedValue<T>> entries() {
    return entries;
  }

  /** Returns the keys whose stored values cannot be decoded, each with the reason. */
  public NavigableMap<String, BadValueException> badValues() {
    return badValues;
  }

  /** Returns the revision that was read. Watch from {@code revision + 1} for later changes. */
  public long revision() {
    return revision;
  }

  @Override
  public String toString() {
    return "TypedRange[values="
        + values()
        + ", badValues="
        + badValues.keySet()
        + ", revision="
        + revision
        + "]";
  }
}
