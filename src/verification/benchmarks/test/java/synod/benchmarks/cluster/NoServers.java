package synod.benchmarks.cluster;

import java.net.InetSocketAddress;
import java.net.URI;
import java.util.List;
import java.util.OptionalLong;

/** A stub of {@link Servers} without any processes. */
public interface NoServers extends Servers {
  static NoServers of(String version) {
    return () -> version;
  }

  /** Returns a member that runs in this JVM. */
  static Member member(String name, URI endpoint) {
    InetSocketAddress address = new InetSocketAddress(endpoint.getHost(), endpoint.getPort());
    return new Member(name, address, OptionalLong.empty(), Security.NONE);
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
