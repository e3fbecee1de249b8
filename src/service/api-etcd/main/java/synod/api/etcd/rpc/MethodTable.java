package synod.api.etcd.rpc;

import com.google.protobuf.Message;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.Set;
import java.util.concurrent.CompletionStage;
import java.util.function.BiFunction;
import java.util.function.Function;
import org.jspecify.annotations.Nullable;
import synod.access.metrics.ClientTraffic;
import synod.access.users.Requirement;
import synod.api.etcd.rpc.Method.ReservedResponse;

/** The RPC methods of a server, indexed by gRPC name and by JSON path. */
public final class MethodTable {
  private final Map<String, Method<?, ?>> byName = new HashMap<>();
  private final Map<String, Method<?, ?>> byPath = new HashMap<>();

  /**
   * Adds a method under its gRPC name from the .proto files.
   *
   * @param path the JSON path after the version prefix; null if the method has no JSON form
   */
  public void add(@Nullable String path, Method<?, ?> method) {
    byName.put(method.rpc().service() + "/" + method.rpc().method(), method);
    if (path != null) {
      byPath.put(path, method);
    }
  }

  /** Adds a unary method whose response is small. See {@link Method} for the parameters. */
  public <Q extends Message, A extends Message> void unary(
      @Nullable String path,
      Q example,
      Requirement needed,
      BiFunction<Q, RpcResponder<?>, CompletionStage<A>> handler) {
    large(path, example, needed, handler.andThen(small -> small.thenApply(ReservedResponse::new)));
  }

  /** Adds a unary method that may reserve memory for its response. */
  public <Q extends Message, A extends Message> void large(
      @Nullable String path,
      Q example,
      Requirement needed,
      BiFunction<Q, RpcResponder<?>, CompletionStage<ReservedResponse<A>>> handler) {
    add(path, Method.single(example, request -> needed, handler));
  }

  /** Adds a unary method that may wait indefinitely. */
  public <Q extends Message, A extends Message> void waiting(
      String path,
      Q example,
      Requirement needed,
      Function<RpcResponder<A>, CallHandler<Q>> handler) {
    add(path, new Method<>(example, request -> needed, Method.Kind.WAITING, handler));
  }

  /** Adds a method that streams its responses. */
  public <Q extends Message, A extends Message> void streaming(
      @Nullable String path,
      Q example,
      Requirement needed,
      Function<RpcResponder<A>, CallHandler<Q>> handler) {
    add(path, new Method<>(example, request -> needed, Method.Kind.STREAM, handler));
  }

  /** Registers a second JSON path for the method at an existing path. */
  public void alias(String path, String existing) {
    byPath.put(path, byPath.get(existing));
  }

  /** The metric labels of all methods. */
  public List<ClientTraffic.Rpc> rpcs() {
    return byName.values().stream().map(Method::rpc).toList();
  }

  /** The gRPC names of all methods. */
  public Set<String> names() {
    return byName.keySet();
  }

  /** Looks up a method by its gRPC name, such as {@code etcdserverpb.KV/Range}. */
  public Optional<Method<?, ?>> named(String name) {
    return Optional.ofNullable(byName.get(name));
  }

  /** Looks up a method by its JSON path without the version prefix, such as {@code kv/range}. */
  public Optional<Method<?, ?>> at(String path) {
    return Optional.ofNullable(byPath.get(path));
  }
}
