package synod.torture.etcd;

import com.google.protobuf.Empty;
import com.google.protobuf.Message;
import io.etcd.jetcd.api.WatchCreateRequest;
import io.etcd.jetcd.api.WatchGrpc;
import io.etcd.jetcd.api.WatchProgressRequest;
import io.etcd.jetcd.api.WatchRequest;
import io.etcd.jetcd.api.WatchResponse;
import io.grpc.CallOptions;
import io.grpc.ChannelCredentials;
import io.grpc.ManagedChannel;
import io.grpc.MethodDescriptor;
import io.grpc.Status;
import io.grpc.StatusException;
import io.grpc.StatusRuntimeException;
import io.grpc.netty.shaded.io.grpc.netty.NettyChannelBuilder;
import io.grpc.stub.BlockingClientCall;
import io.grpc.stub.ClientCalls;
import java.net.InetSocketAddress;
import java.time.Duration;
import java.util.ArrayList;
import java.util.Collections;
import java.util.Comparator;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.Random;
import java.util.concurrent.TimeUnit;
import java.util.concurrent.TimeoutException;
import java.util.function.Consumer;
import java.util.function.LongConsumer;
import org.jspecify.annotations.Nullable;
import synod.platform.concurrent.Causes;
import synod.platform.concurrent.Poll;
import synod.torture.machine.Lab;

/**
 * A client with a gRPC connection to each node. It records every response and never retries a
 * request. Not thread-safe.
 */
final class RecordingClient implements AutoCloseable {
  /** Clients avoid a node for this long after a failure, so that one node cannot block them all. */
  private static final long AVOID_NANOS = TimeUnit.SECONDS.toNanos(2);

  private static final long PROGRESS_NANOS = TimeUnit.MILLISECONDS.toNanos(300);
  private static final WatchRequest PROGRESS =
      WatchRequest.newBuilder()
          .setProgressRequest(WatchProgressRequest.getDefaultInstance())
          .build();

  /**
   * State shared by all clients.
   *
   * @param recorder receives every observation, on the client's thread
   * @param startNanos the start of the run, to which all recorded times are relative
   */
  record Context(
      Lab lab, ChannelCredentials credentials, Consumer<Observation> recorder, long startNanos) {
    List<InetSocketAddress> nodes() {
      return lab.nodes().stream().map(Lab::clientAddress).toList();
    }
  }

  private final String name;
  private final Context context;
  private final Random random;
  private final Duration timeout;
  private final Map<InetSocketAddress, ManagedChannel> channels = new HashMap<>();
  private final Map<InetSocketAddress, Long> avoidedUntil = new HashMap<>();
  private @Nullable InetSocketAddress previous;
  private int watches;

  RecordingClient(String name, Context context, Random random, Duration timeout) {
    this.name = name;
    this.context = context;
    this.random = random;
    this.timeout = timeout;
  }

  /**
   * Sends a request to a node other than the previously used one. Returns null if the call fails.
   */
  <Q extends Message, A extends Message> @Nullable A call(
      MethodDescriptor<Q, A> method, Q request) {
    return call(nextNode(), method, request);
  }

  <Q extends Message, A extends Message> @Nullable A call(
      InetSocketAddress node, MethodDescriptor<Q, A> method, Q request) {
    long start = now();
    try {
      A response =
          ClientCalls.blockingUnaryCall(
              channel(node),
              method,
              CallOptions.DEFAULT.withDeadlineAfter(timeout.toNanos(), TimeUnit.NANOSECONDS),
              request);
      record(name, node, start, request, response, "");
      return response;
    } catch (StatusRuntimeException e) {
      if (record(name, node, start, request, Empty.getDefaultInstance(), Causes.message(e))
          .hasUnknownOutcome()) {
        avoid(node);
      }
      return null;
    }
  }

  /**
   * Opens a watch on a node other than the previously used one, and periodically requests progress
   * notifications. Returns when the duration has elapsed, the stream fails or the watch is
   * cancelled.
   *
   * @param positions receives the revision from which to resume, after each response
   */
  void watch(WatchCreateRequest watch, Duration duration, LongConsumer positions) {
    InetSocketAddress node = nextNode();
    String id = name + "/" + ++watches;
    long start = now();
    long position = watch.getStartRevision();
    var stream =
        ClientCalls.blockingBidiStreamingCall(
            channel(node), WatchGrpc.getWatchMethod(), CallOptions.DEFAULT);
    try {
      stream.write(
          WatchRequest.newBuilder().setCreateRequest(watch).build(),
          timeout.toNanos(),
          TimeUnit.NANOSECONDS);
      long progressDue = start + PROGRESS_NANOS;
      while (now() - start < duration.toNanos()) {
        if (now() > progressDue) {
          stream.write(PROGRESS, timeout.toNanos(), TimeUnit.NANOSECONDS);
          progressDue = now() + PROGRESS_NANOS;
        }
        WatchResponse response = poll(stream);
        if (response != null) {
          record(id, node, start, watch, response, "");
          position = Math.max(position, WatchRules.positionAfter(position, response));
          positions.accept(position);
          if (response.getCanceled()) {
            return;
          }
        }
      }
    } catch (StatusException e) {
      record(id, node, start, watch, Empty.getDefaultInstance(), Causes.message(e));
      avoid(node);
    } catch (TimeoutException e) {
      avoid(node);
    } catch (InterruptedException e) {
      Thread.currentThread().interrupt();
    } finally {
      stream.cancel("the client moves on", null);
    }
  }

  /** Returns the next response, or null if none arrives within a short timeout. */
  private static @Nullable WatchResponse poll(
      BlockingClientCall<WatchRequest, WatchResponse> stream)
      throws InterruptedException, StatusException {
    try {
      WatchResponse response = stream.read(PROGRESS_NANOS, TimeUnit.NANOSECONDS);
      if (response == null) {
        throw Status.OK.withDescription("the server ended the watch stream").asException();
      }
      return response;
    } catch (TimeoutException e) {
      return null;
    }
  }

  private long now() {
    return System.nanoTime() - context.startNanos();
  }

  private Observation record(
      String client,
      InetSocketAddress node,
      long start,
      Message request,
      Message response,
      String error) {
    String address = node.getHostString() + ":" + node.getPort();
    Observation seen = new Observation(client, address, start, now(), request, response, error);
    context.recorder().accept(seen);
    return seen;
  }

  private void avoid(InetSocketAddress node) {
    avoidedUntil.put(node, now() + AVOID_NANOS);
    Poll.pause(Poll.INTERVAL.toMillis());
  }

  private InetSocketAddress nextNode() {
    List<InetSocketAddress> nodes = new ArrayList<>(context.nodes());
    Collections.shuffle(nodes, random);
    long now = now();
    previous =
        nodes.stream()
            .filter(node -> avoidedUntil.getOrDefault(node, 0L) <= now)
            .min(Comparator.comparing(node -> node.equals(previous)))
            .orElse(nodes.get(0));
    return previous;
  }

  private ManagedChannel channel(InetSocketAddress node) {
    ManagedChannel channel =
        channels.computeIfAbsent(
            node,
            address ->
                NettyChannelBuilder.forAddress(address, context.credentials())
                    .maxInboundMessageSize(Integer.MAX_VALUE)
                    .disableRetry()
                    .build());
    // Reset the backoff, because after a long outage gRPC would wait up to two minutes before
    // reconnecting.
    channel.resetConnectBackoff();
    return channel;
  }

  @Override
  public void close() {
    channels.values().forEach(ManagedChannel::shutdownNow);
  }
}
