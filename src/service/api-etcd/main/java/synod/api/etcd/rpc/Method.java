package synod.api.etcd.rpc;

import static java.util.Objects.requireNonNull;

import com.google.protobuf.Descriptors.Descriptor;
import com.google.protobuf.Descriptors.MethodDescriptor;
import com.google.protobuf.Message;
import java.util.Objects;
import java.util.concurrent.CompletionStage;
import java.util.function.BiFunction;
import java.util.function.Function;
import org.jspecify.annotations.Nullable;
import synod.access.Reserved;
import synod.access.log.SlowRequests;
import synod.access.memory.MemoryBudget;
import synod.access.metrics.ClientTraffic;
import synod.access.users.Requirement;

/**
 * An RPC method that clients can call.
 *
 * @param example an empty request
 * @param needed returns the permission that a request requires
 * @param least the requirement of an empty request, which is checked before any request is read
 * @param kind how the method responds
 * @param service creates the request handler for one call
 * @param rpc the names of this method
 */
public record Method<Q extends Message, A extends Message>(
    Q example,
    Function<Q, Requirement> needed,
    Requirement least,
    Kind kind,
    Function<RpcResponder<A>, CallHandler<Q>> service,
    ClientTraffic.Rpc rpc) {
  private static final String BIDIRECTIONAL = "bidi_stream";

  /** How a method responds. */
  public enum Kind {
    /** With one response, as soon as possible. */
    UNARY,
    /** With one response, which may wait indefinitely for other clients. */
    WAITING,
    /** With any number of responses. */
    STREAM
  }

  public Method {
    Objects.requireNonNull(least, "every call must declare its requirement");
  }

  Method(
      Q example,
      Function<Q, Requirement> needed,
      Kind kind,
      Function<RpcResponder<A>, CallHandler<Q>> service) {
    this(
        example,
        needed,
        needed.apply(example),
        kind,
        service,
        describe(example, kind == Kind.STREAM));
  }

  /** Finds a method's names from its request type and from whether it streams responses. */
  private static ClientTraffic.Rpc describe(Message example, boolean isStream) {
    Descriptor request = example.getDescriptorForType();
    MethodDescriptor rpc =
        request.getFile().getServices().stream()
            .flatMap(service -> service.getMethods().stream())
            .filter(each -> each.getInputType() == request && each.isServerStreaming() == isStream)
            .findFirst()
            .orElseThrow();
    String type = rpc.isClientStreaming() ? BIDIRECTIONAL : isStream ? "server_stream" : "unary";
    return new ClientTraffic.Rpc(rpc.getService().getFullName(), rpc.getName(), type);
  }

  boolean isStream() {
    return kind == Kind.STREAM;
  }

  /** Whether the client may send any number of requests, instead of exactly one. */
  public boolean takesManyRequests() {
    return rpc.type().equals(BIDIRECTIONAL);
  }

  /** Counts a call that has ended with a gRPC status code, after the given time. */
  void count(int code, long nanos, ClientTraffic traffic) {
    traffic.rpcEnded(rpc, code);
    if (kind == Kind.UNARY) {
      traffic.rpcTook(rpc, nanos);
      if (least == Requirement.READ_KEYS || least == Requirement.WRITE_KEYS) {
        traffic.answered(nanos, 1);
      }
    }
  }

  /**
   * A response with its reserved memory.
   *
   * @param unsent null if the response has already been sent
   * @param memory null if the response is small
   */
  public record ReservedResponse<A>(@Nullable A unsent, MemoryBudget.@Nullable Reservation memory) {
    /** Returns the response, which must not have been sent. */
    public A message() {
      return requireNonNull(unsent, "the response has already been sent");
    }

    public ReservedResponse(A message) {
      this(message, null);
    }

    public static <A> ReservedResponse<A> of(Reserved<A> built) {
      return new ReservedResponse<>(built.response(), built.memory());
    }

    /** Releases the memory of a response that will not be sent, and returns its message. */
    public A release() {
      if (memory != null) {
        memory.release();
      }
      return message();
    }

    /** A placeholder for a response that has already been sent in slices. */
    public static <A> ReservedResponse<A> sent() {
      return new ReservedResponse<>(null, null);
    }
  }

  /**
   * Creates a unary method, which has one request and one response.
   *
   * @param service answers a request of the given call, or fails with an {@link EtcdError}
   */
  public static <Q extends Message, A extends Message> Method<Q, A> single(
      Q example,
      Function<Q, Requirement> needed,
      BiFunction<Q, RpcResponder<?>, CompletionStage<ReservedResponse<A>>> service) {
    return new Method<Q, A>(
        example, needed, Kind.UNARY, answers -> new SingleRequest<>(service, answers));
  }

  /** Like {@link #single}, for a method that sends several responses to one request. */
  public static <Q extends Message, A extends Message> Method<Q, A> streamed(
      Q example,
      Requirement needed,
      BiFunction<Q, RpcResponder<?>, CompletionStage<ReservedResponse<A>>> service) {
    return new Method<Q, A>(
        example, request -> needed, Kind.STREAM, answers -> new SingleRequest<>(service, answers));
  }

  /** Answers the first request and ends the call. */
  private record SingleRequest<Q extends Message, A extends Message>(
      BiFunction<Q, RpcResponder<?>, CompletionStage<ReservedResponse<A>>> service,
      RpcResponder<A> answers)
      implements CallHandler<Q> {
    @Override
    public CompletionStage<Void> accept(Q request) {
      long start = System.nanoTime();
      return service
          .apply(request, answers)
          .whenComplete(
              (answer, failure) ->
                  SlowRequests.record(
                      System.nanoTime() - start,
                      answers::principal,
                      answers.client(),
                      () -> RequestSummary.of(request)))
          .thenAccept(
              answer -> {
                if (answer.unsent() == null) {
                  answers.end();
                } else {
                  answers.end(answer.message(), answer.memory());
                }
              });
    }

    @Override
    public boolean isOpenEnded() {
      return false;
    }
  }
}
