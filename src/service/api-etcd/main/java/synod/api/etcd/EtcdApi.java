package synod.api.etcd;

import io.netty.util.AsciiString;
import java.time.Duration;
import java.util.List;
import java.util.Optional;
import java.util.Set;
import java.util.concurrent.TimeUnit;
import java.util.regex.Matcher;
import java.util.regex.Pattern;
import org.jspecify.annotations.Nullable;
import synod.access.serving.ServingNode;
import synod.access.serving.SharedResources;
import synod.access.users.Caller;
import synod.api.etcd.rpc.CallAuthorization;
import synod.api.etcd.rpc.EtcdError;
import synod.api.etcd.rpc.Format;
import synod.api.etcd.rpc.GrpcFormat;
import synod.api.etcd.rpc.JsonFormat;
import synod.api.etcd.rpc.Method;
import synod.api.etcd.rpc.MethodTable;
import synod.api.etcd.rpc.RpcCall;
import synod.net.Exchange;
import synod.net.Listener.Service;

/** The etcd API: gRPC and JSON. Confined to the event loop. */
public final class EtcdApi {
  /**
   * Maximum number of characters of an unknown method that an error quotes. The error is a header,
   * which takes up to six bytes per character and which the stream keeps outside any budget.
   */
  private static final int MAX_SHOWN_METHOD = 100;

  private static final AsciiString GRPC_TIMEOUT = AsciiString.cached("grpc-timeout");

  private static final String MALFORMED_TIMEOUT =
      "malformed grpc-timeout: it must be a number and one of the units H, M, S, m, u and n";

  /** The letters that end a timeout of gRPC, and the units that they stand for. */
  private static final String UNIT_LETTERS = "HMSmun";

  private static final List<TimeUnit> UNITS =
      List.of(
          TimeUnit.HOURS,
          TimeUnit.MINUTES,
          TimeUnit.SECONDS,
          TimeUnit.MILLISECONDS,
          TimeUnit.MICROSECONDS,
          TimeUnit.NANOSECONDS);

  /** Matches the version prefix of a JSON path. Patroni and other clients still use /v3beta. */
  private static final Pattern JSON_PATH = Pattern.compile("/v3(?:beta)?/(.*)");

  private static final Set<String> FOR_OPERATORS =
      Set.of(
          "/grpc.health.v1.Health/Check",
          "/etcdserverpb.Maintenance/Status",
          "/etcdserverpb.Maintenance/Alarm",
          "/etcdserverpb.Cluster/MemberList");

  private final GrpcFormat grpcFormat;
  private final JsonFormat jsonFormat;

  private final SharedResources resources;

  private final MethodTable methods;
  private final CallAuthorization access;

  /**
   * @param certificatesNameUsers whether the common name in a client certificate is a user name
   */
  public EtcdApi(SharedResources resources, MethodTable methods, boolean certificatesNameUsers) {
    this.resources = resources;
    this.methods = methods;
    grpcFormat = new GrpcFormat(resources.limits());
    jsonFormat = new JsonFormat(resources.limits());
    methods.rpcs().forEach(resources.traffic()::declare);
    access = new CallAuthorization(resources, certificatesNameUsers);
  }

  /** Whether this API answers a request at a port with the given services. */
  public static boolean serves(Exchange exchange, Set<Service> served) {
    return GrpcFormat.isUsedBy(exchange)
        || (served.contains(Service.JSON) && exchange.path().startsWith("/v3"));
  }

  public Caller caller(Exchange exchange) {
    return access.caller(exchange, GrpcFormat.isUsedBy(exchange));
  }

  /** Whether a request inspects the node or its cluster. */
  public static boolean isForOperator(Exchange exchange) {
    return FOR_OPERATORS.contains(exchange.path());
  }

  /** Answers a request that this API {@linkplain #serves serves}. */
  public void handle(Exchange exchange, Set<Service> served) {
    String path = exchange.path();
    if (GrpcFormat.isUsedBy(exchange)) {
      grpc(
          exchange, path.startsWith("/") ? path.substring(1) : path, served.contains(Service.GRPC));
    } else {
      json(exchange, JSON_PATH.matcher(path));
    }
  }

  private void grpc(Exchange exchange, String name, boolean isServed) {
    Optional<Method<?, ?>> method = isServed ? methods.named(name) : Optional.empty();
    if (method.isPresent()) {
      call(exchange, grpcFormat.forCall(exchange), method.get());
    } else {
      String shown =
          name.length() > MAX_SHOWN_METHOD ? name.substring(0, MAX_SHOWN_METHOD) + "..." : name;
      String why = isServed ? "unknown method " + shown : "this port does not serve gRPC";
      refuse(exchange, grpcFormat, new EtcdError(EtcdError.Code.UNIMPLEMENTED, why));
    }
  }

  private static void refuse(Exchange exchange, Format format, EtcdError error) {
    format.begin(exchange.response(), false);
    format.fail(exchange.response(), error);
  }

  private void json(Exchange exchange, Matcher path) {
    Optional<Method<?, ?>> method = path.matches() ? methods.at(path.group(1)) : Optional.empty();
    if (method.isEmpty()) {
      notFound(exchange);
    } else if (!exchange.method().equals("POST")) {
      JsonFormat.answer(
          exchange, 405, JsonFormat.error(EtcdError.Code.UNIMPLEMENTED, "Method Not Allowed"));
    } else {
      boolean isSequence = method.get().takesManyRequests();
      call(exchange, isSequence ? jsonFormat.forSequence() : jsonFormat, method.get());
    }
  }

  /** Answers as etcd does for a path that it does not serve. */
  public static void notFound(Exchange exchange) {
    JsonFormat.answer(exchange, 404, JsonFormat.error(EtcdError.Code.NOT_FOUND, "Not Found"));
  }

  private void call(Exchange exchange, Format format, Method<?, ?> method) {
    String wanted = exchange.header(GRPC_TIMEOUT);
    Duration timeout = timeout(wanted);
    if (timeout == null) {
      EtcdError.Code code =
          format instanceof GrpcFormat ? EtcdError.Code.INTERNAL : EtcdError.Code.INVALID_ARGUMENT;
      refuse(exchange, format, new EtcdError(code, MALFORMED_TIMEOUT));
      return;
    }
    if (wanted != null && method.kind() == Method.Kind.UNARY) {
      exchange.scope().setTimeout(timeout);
    }
    new RpcCall<>(resources, access, exchange, format, method, timeout).begin();
  }

  /**
   * Returns the client's timeout, capped at the node's maximum. Returns the node's default timeout
   * if the client did not set one, and null if the client's is malformed.
   */
  private @Nullable Duration timeout(@Nullable String wanted) {
    ServingNode node = resources.node();
    if (wanted == null) {
      return node.requestTimeout();
    }
    int digits = wanted.length() - 1;
    Duration timeout;
    try {
      TimeUnit unit = UNITS.get(UNIT_LETTERS.indexOf(wanted.charAt(digits)));
      timeout = Duration.ofNanos(unit.toNanos(Long.parseUnsignedLong(wanted, 0, digits, 10)));
    } catch (NumberFormatException | IndexOutOfBoundsException malformed) {
      return null;
    }
    Duration least = Duration.ofMillis(1);
    return timeout.compareTo(node.requestTimeoutMax()) > 0
        ? node.requestTimeoutMax()
        : timeout.compareTo(least) < 0 ? least : timeout;
  }
}
