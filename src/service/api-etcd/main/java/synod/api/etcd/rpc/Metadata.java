package synod.api.etcd.rpc;

import io.netty.util.AsciiString;
import org.jspecify.annotations.Nullable;
import synod.net.Exchange;

/**
 * The gRPC metadata that a call may carry. A gRPC client sends it as a header of the same name, and
 * a client of etcd's JSON gateway prefixes the name with {@code Grpc-Metadata-}.
 */
enum Metadata {
  TOKEN("token"),
  AUTHORIZATION("authorization"),
  REQUIRES_LEADER("hasleader");

  @SuppressWarnings("ImmutableEnumChecker") // never modified
  private final AsciiString plain;

  @SuppressWarnings("ImmutableEnumChecker") // never modified
  private final AsciiString prefixed;

  Metadata(String name) {
    plain = AsciiString.cached(name);
    prefixed = AsciiString.cached("grpc-metadata-" + name);
  }

  /** Returns the value in a call; null if the call has none. */
  @Nullable String of(Exchange call) {
    String value = call.header(plain);
    return value != null ? value : call.header(prefixed);
  }
}
