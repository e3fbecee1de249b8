package synod.benchmarks.feature;

import java.util.function.BiFunction;
import java.util.function.Consumer;

/**
 * One row of {@link Features}.
 *
 * @param size the usual size, which {@link Data#size} passes on
 * @param unit what the size counts
 * @param needs the calls that a client must have
 * @param shape writes the keys
 * @param isReadOnly whether the work can be repeated on the same keys
 * @param work does any preparation that needs the client, and returns the calls to time
 */
record Feature<A extends Api>(
    String name,
    int size,
    String unit,
    Class<A> needs,
    Consumer<Data> shape,
    boolean isReadOnly,
    BiFunction<A, Data, Work<?>> work) {
  /** The unit of a feature that repeats one small call. */
  static final String CALLS = "calls";

  /** Whether the client has this feature. */
  boolean runsOn(Api client) {
    return needs.isInstance(client);
  }

  /** A command is timed only once, because more calls would only measure more process starts. */
  boolean scalesOn(Api client) {
    return client instanceof Api.Connected || !unit.equals(CALLS);
  }

  Work<?> prepare(Api client, Data data) {
    return work.apply(needs.cast(client), data);
  }
}
