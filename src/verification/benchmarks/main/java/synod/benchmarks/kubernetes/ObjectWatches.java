package synod.benchmarks.kubernetes;

import io.etcd.jetcd.api.Event;
import io.etcd.jetcd.api.WatchCreateRequest;
import io.etcd.jetcd.api.WatchGrpc;
import io.etcd.jetcd.api.WatchRequest;
import io.etcd.jetcd.api.WatchResponse;
import io.grpc.ManagedChannel;
import io.grpc.stub.StreamObserver;
import java.util.ArrayList;
import java.util.Arrays;
import java.util.List;
import java.util.TreeMap;
import java.util.concurrent.TimeUnit;
import java.util.function.LongFunction;
import synod.benchmarks.cluster.EtcdDriver;
import synod.benchmarks.load.Completion;
import synod.benchmarks.load.Driver.Reply;
import synod.benchmarks.load.LostException;

/**
 * Watches all objects on each node, including their previous values, and compacts the history
 * periodically. An update completes only when every watch has received its event, so slow watches
 * reduce the measured throughput. If a watch ends or skips an event, all later updates fail.
 * Thread-safe.
 */
final class ObjectWatches {
  private static final long COMPACTION_NANOS = TimeUnit.SECONDS.toNanos(1);

  private final List<StreamObserver<WatchRequest>> calls = new ArrayList<>();
  private final LongFunction<Completion> compact;
  private final TreeMap<Long, Reply> waiting = new TreeMap<>();

  /** The latest revision that each watch has received. */
  private final long[] received;

  private Completion compaction = new Completion();
  private long nextCompaction;
  private long compactedAt = System.nanoTime();
  private String problem;

  /**
   * @param revision the store's current revision
   * @param compact starts a compaction up to a revision
   */
  ObjectWatches(List<ManagedChannel> nodes, long revision, LongFunction<Completion> compact) {
    this.compact = compact;
    compaction.succeeded();
    nextCompaction = revision;
    received = new long[nodes.size()];
    Arrays.fill(received, revision);
    WatchCreateRequest.Builder create =
        WatchCreateRequest.newBuilder()
            .setKey(KubernetesDriver.FIRST)
            .setRangeEnd(KubernetesDriver.END)
            .setStartRevision(revision + 1)
            .setPrevKv(true);
    for (ManagedChannel node : nodes) {
      int watch = calls.size();
      StreamObserver<WatchRequest> call =
          EtcdDriver.watch(
              WatchGrpc.newStub(node), response -> receive(watch, response), this::fail);
      call.onNext(WatchRequest.newBuilder().setCreateRequest(create).build());
      calls.add(call);
    }
  }

  private synchronized void receive(int watch, WatchResponse response) {
    for (Event event : response.getEventsList()) {
      if (event.getKv().getModRevision() != ++received[watch] || !event.hasPrevKv()) {
        fail("a watch lacks the event or the previous value of revision " + received[watch]);
      }
    }
    release();
  }

  /**
   * Reports the outcome of the update at the given revision once all watches have received its
   * event.
   */
  synchronized void whenDelivered(long revision, Reply reply) {
    waiting.put(revision, reply);
    release();
  }

  private synchronized void fail(String why) {
    problem = problem == null ? why : problem;
    release();
  }

  private void release() {
    long delivered = Arrays.stream(received).min().orElseThrow();
    while (problem != null && !waiting.isEmpty()) {
      waiting.pollFirstEntry().getValue().failed(problem);
    }
    while (!waiting.isEmpty() && waiting.firstKey() <= delivered) {
      waiting.pollFirstEntry().getValue().succeeded();
    }
    // Like Kubernetes, compact up to the revision that was current at the previous compaction.
    boolean idle = problem == null && compaction.isDone() && !compaction.isCompletedExceptionally();
    if (idle && System.nanoTime() - compactedAt >= COMPACTION_NANOS) {
      compaction = compact.apply(nextCompaction);
      nextCompaction = delivered;
      compactedAt = System.nanoTime();
    }
  }

  /**
   * Cancels the watches, and waits for the last compaction.
   *
   * @throws LostException if a watch or a compaction has failed
   */
  void end() throws InterruptedException {
    Completion last;
    synchronized (this) {
      if (problem != null) {
        throw new LostException(problem);
      }
      problem = "the load has ended";
      last = compaction;
    }
    calls.forEach(call -> call.onError(new LostException("the load has ended")));
    last.await("a compaction");
  }
}
