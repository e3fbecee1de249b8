package synod.benchmarks.fleet;

import static java.util.concurrent.TimeUnit.MILLISECONDS;
import static java.util.concurrent.TimeUnit.SECONDS;
import static synod.benchmarks.cluster.EtcdDriver.observer;

import com.google.protobuf.ByteString;
import io.etcd.jetcd.api.KVGrpc;
import io.etcd.jetcd.api.LeaseGrantRequest;
import io.etcd.jetcd.api.LeaseGrpc;
import io.etcd.jetcd.api.LeaseKeepAliveRequest;
import io.etcd.jetcd.api.LeaseKeepAliveResponse;
import io.etcd.jetcd.api.PutRequest;
import io.etcd.jetcd.api.WatchCreateRequest;
import io.etcd.jetcd.api.WatchGrpc;
import io.etcd.jetcd.api.WatchRequest;
import io.etcd.jetcd.api.WatchResponse;
import io.grpc.ManagedChannel;
import io.grpc.stub.StreamObserver;
import java.time.Duration;
import java.util.concurrent.CompletableFuture;
import synod.benchmarks.cluster.EtcdDriver;
import synod.benchmarks.load.Completion;
import synod.benchmarks.load.LostException;

/**
 * A client with its own connection. It puts a key under a lease, renews the lease on one stream,
 * and watches the fleet's configuration on another. Like etcd's Go client, it reopens a stream that
 * fails, and its calls wait while gRPC reconnects. It has no thread of its own. Thread-safe.
 */
final class FleetAgent {
  /** The key that every agent watches. */
  static final ByteString CONFIGURATION = ByteString.copyFromUtf8("/fleet/configuration");

  private static final long REGISTRATION_SECONDS = 40;
  private static final Duration REOPEN_DELAY = Duration.ofMillis(500);

  private final ManagedChannel channel;
  private final ByteString key;
  private final Duration ttl;
  private final Completion registration = new Completion();
  private volatile long revision;
  private volatile long answeredAt = System.nanoTime();
  private volatile boolean isLeaseLost;

  /**
   * @param channel the connection, which the agent closes
   */
  FleetAgent(ManagedChannel channel, ByteString key, Duration ttl) {
    this.channel = channel;
    this.key = key;
    this.ttl = ttl;
  }

  /**
   * Starts the agent. The result completes once the agent has its lease, key and watch. If a call
   * fails or the registration times out, the agent closes its connection and stays away.
   */
  CompletableFuture<Void> register() {
    LeaseGrpc.newStub(channel)
        .withWaitForReady()
        .leaseGrant(
            LeaseGrantRequest.newBuilder().setTTL(ttl.toSeconds()).build(),
            observer(registration, lease -> put(lease.getID())));
    return registration
        .orTimeout(REGISTRATION_SECONDS, SECONDS)
        .whenComplete(
            (done, failure) -> {
              if (failure != null) {
                close();
              }
            });
  }

  private void put(long lease) {
    KVGrpc.newStub(channel)
        .withWaitForReady()
        .put(
            PutRequest.newBuilder().setKey(key).setValue(key).setLease(lease).build(),
            observer(
                registration,
                response -> {
                  revision = response.getHeader().getRevision();
                  answeredAt = System.nanoTime();
                  new Renewals(lease).open();
                  watch();
                }));
  }

  private void watch() {
    WatchCreateRequest.Builder create =
        WatchCreateRequest.newBuilder().setKey(CONFIGURATION).setStartRevision(revision + 1);
    CompletableFuture<String> ended = new CompletableFuture<>();
    StreamObserver<WatchRequest> call =
        EtcdDriver.watch(
            WatchGrpc.newStub(channel).withWaitForReady(), this::receive, ended::complete);
    call.onNext(WatchRequest.newBuilder().setCreateRequest(create).build());
    ended.thenAccept(
        why -> {
          // A canceled watch leaves its stream open.
          call.onError(new LostException(why));
          later(REOPEN_DELAY, this::watch);
        });
  }

  private void receive(WatchResponse response) {
    response.getEventsList().forEach(event -> revision = event.getKv().getModRevision());
    registration.succeeded();
  }

  /** One stream of renewals. Each answer schedules the next renewal. */
  private final class Renewals implements StreamObserver<LeaseKeepAliveResponse> {
    private final long lease;
    private StreamObserver<LeaseKeepAliveRequest> requests;
    private volatile boolean ended;

    Renewals(long lease) {
      this.lease = lease;
    }

    synchronized void open() {
      requests = LeaseGrpc.newStub(channel).withWaitForReady().leaseKeepAlive(this);
      renew();
    }

    private synchronized void renew() {
      // gRPC leaks the buffer of a message that is sent on a stream that has ended.
      if (!ended) {
        requests.onNext(LeaseKeepAliveRequest.newBuilder().setID(lease).build());
      }
    }

    @Override
    public void onNext(LeaseKeepAliveResponse response) {
      isLeaseLost = response.getTTL() <= 0 || hasLostLease();
      answeredAt = System.nanoTime();
      if (!isLeaseLost) {
        later(ttl.dividedBy(3), this::renew);
      }
    }

    @Override
    public void onError(Throwable failure) {
      onCompleted();
    }

    @Override
    public void onCompleted() {
      ended = true;
      later(REOPEN_DELAY, new Renewals(lease)::open);
    }
  }

  /** Runs a short task on the JDK's timer thread, unless the agent has been closed. */
  private void later(Duration delay, Runnable task) {
    if (!channel.isShutdown()) {
      CompletableFuture.delayedExecutor(delay.toMillis(), MILLISECONDS, Runnable::run)
          .execute(task);
    }
  }

  ByteString key() {
    return key;
  }

  /** Whether the watch has delivered the change of the configuration at this revision. */
  boolean hasSeen(long change) {
    return revision >= change;
  }

  /** Like etcd's clients, an agent regards its lease as lost after one TTL without an answer. */
  boolean hasLostLease() {
    return isLeaseLost || System.nanoTime() - answeredAt > ttl.toNanos();
  }

  /** Whether the lease is lost, or has been renewed since this {@link System#nanoTime}. */
  boolean isLeaseSettledSince(long nanos) {
    return hasLostLease() || answeredAt - nanos > 0;
  }

  void close() {
    channel.shutdownNow();
  }
}
