package synod.bench.cluster;

import java.util.List;

/** A stub of {@link Servers} without any processes. */
public interface NoServers extends Servers {
  static NoServers of(String version) {
    return () -> version;
  }

  @Override
  default void start() {}

  @Override
  default Member leader() {
    throw new UnsupportedOperationException();
  }

  @Override
  default List<Member> members() {
    return List.of();
  }

  @Override
  default Counters counters() {
    return Counters.UNKNOWN;
  }

  @Override
  default void close() {}

  @Override
  default void kill(Member member) {}
}
