package synod.benchmarks.cluster;

import static com.google.protobuf.UnsafeByteOperations.unsafeWrap;

import com.google.protobuf.ByteString;
import io.etcd.jetcd.api.KVGrpc;
import io.etcd.jetcd.api.PutRequest;
import io.etcd.jetcd.api.RangeRequest;
import io.etcd.jetcd.api.WatchGrpc;
import io.etcd.jetcd.api.WatchRequest;
import io.etcd.jetcd.api.WatchResponse;
import io.grpc.EquivalentAddressGroup;
import io.grpc.ManagedChannel;
import io.grpc.NameResolver;
import io.grpc.StatusOr;
import io.grpc.netty.shaded.io.grpc.netty.NettyChannelBuilder;
import io.grpc.stub.StreamObserver;
import java.net.URI;
import java.util.List;
import java.util.function.Consumer;
import synod.benchmarks.cluster.Servers.Member;
import synod.benchmarks.load.Driver;
import synod.benchmarks.load.KeyAccess;

/**
 * Driver for etcd's gRPC API, as served by etcd or Synod. It uses the generated stubs on one
 * connection and handles replies on the network thread, which is the most CPU-efficient approach in
 * Java.
 */
public final class EtcdDriver implements Driver {
  private final ManagedChannel channel;
  private final KVGrpc.KVStub stub;

  public EtcdDriver(Member server) {
    channel = connect(server);
    stub = KVGrpc.newStub(channel);
  }

  /** Opens a connection that accepts responses of any size. */
  public static ManagedChannel connect(Member server) {
    return channel(server).build();
  }

  /** Prepares the connection that {@link #connect} opens. */
  public static NettyChannelBuilder channel(Member server) {
    return configure(NettyChannelBuilder.forAddress(server.address()), server);
  }

  /** Like {@link #channel(Member)}, but connects to the first of the servers that accepts. */
  @SuppressWarnings("deprecation") // The replacement is a registry for the whole JVM.
  public static NettyChannelBuilder channel(List<Member> servers) {
    NettyChannelBuilder builder =
        NettyChannelBuilder.forTarget("members:///")
            .nameResolverFactory(new MemberResolvers(servers));
    return configure(builder, servers.get(0));
  }

  private static final class MemberResolvers extends NameResolver.Factory {
    private final List<Member> servers;

    MemberResolvers(List<Member> servers) {
      this.servers = servers;
    }

    @Override
    public String getDefaultScheme() {
      return "members";
    }

    @Override
    public NameResolver newNameResolver(URI target, NameResolver.Args arguments) {
      return new NameResolver() {
        @Override
        public String getServiceAuthority() {
          return URI.create(servers.get(0).url()).getAuthority();
        }

        @Override
        public void start(Listener2 listener) {
          List<EquivalentAddressGroup> addresses =
              servers.stream().map(server -> new EquivalentAddressGroup(server.address())).toList();
          listener.onResult(
              ResolutionResult.newBuilder()
                  .setAddressesOrError(StatusOr.fromValue(addresses))
                  .build());
        }

        @Override
        public void shutdown() {}
      };
    }
  }

  private static NettyChannelBuilder configure(NettyChannelBuilder builder, Member server) {
    return server
        .security()
        .secure(builder)
        .directExecutor()
        .maxInboundMessageSize(Integer.MAX_VALUE);
  }

  @Override
  public void send(KeyAccess operation, Reply reply) {
    ByteString key = unsafeWrap(operation.key());
    switch (operation.kind()) {
      case PUT -> stub.put(put(operation.key(), operation.value()), observer(reply));
      case GET -> stub.range(RangeRequest.newBuilder().setKey(key).build(), observer(reply));
    }
  }

  public static PutRequest put(byte[] key, byte[] value) {
    return PutRequest.newBuilder().setKey(unsafeWrap(key)).setValue(unsafeWrap(value)).build();
  }

  private static <T> StreamObserver<T> observer(Reply reply) {
    return observer(reply, response -> reply.succeeded());
  }

  /**
   * Returns an observer for a unary call. It passes a successful response to {@code then}, and
   * reports a failure to {@code reply}.
   */
  public static <T> StreamObserver<T> observer(Reply reply, Consumer<T> then) {
    return new StreamObserver<>() {
      private T response;

      @Override
      public void onNext(T answer) {
        // Store the response, because the call's status is not known until the call completes.
        response = answer;
      }

      @Override
      public void onError(Throwable failure) {
        reply.failed(failure.getMessage());
      }

      @Override
      public void onCompleted() {
        then.accept(response);
      }
    };
  }

  /**
   * Opens a stream of watches.
   *
   * @param onFailure receives the reason if a watch is canceled or the stream ends
   */
  public static StreamObserver<WatchRequest> watch(
      WatchGrpc.WatchStub stub, Consumer<WatchResponse> onResponse, Consumer<String> onFailure) {
    return stub.watch(
        new StreamObserver<>() {
          @Override
          public void onNext(WatchResponse response) {
            if (response.getCanceled()) {
              onFailure.accept("a watch was canceled: " + response.getCancelReason());
            } else {
              onResponse.accept(response);
            }
          }

          @Override
          public void onError(Throwable failure) {
            onFailure.accept("a watch ended: " + failure.getMessage());
          }

          @Override
          public void onCompleted() {
            onFailure.accept("a watch ended");
          }
        });
  }

  @Override
  public void close() {
    channel.shutdownNow();
  }
}
