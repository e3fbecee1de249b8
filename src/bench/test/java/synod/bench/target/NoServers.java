package synod.bench.target;

import java.util.List;
import java.util.Optional;
import java.util.function.Consumer;

/** A stub of {@link Servers} without any processes. */
public interface NoServers extends Servers {
  static NoServers of(String version) {
    return () -> version;
  }

  @Override
  default void start(Consumer<String> progress) {}

  @Override
  default Member leading() {
    throw new UnsupportedOperationException();
  }

  @Override
  default long liveHeapBytes(Member server) {
    throw new UnsupportedOperationException();
  }

  @Override
  default List<Long> pids() {
    return List.of();
  }

  @Override
  default Counters counters() {
    return Counters.UNKNOWN;
  }

  @Override
  default Optional<String> problem() {
    return Optional.empty();
  }

  @Override
  default void close() {}
}
