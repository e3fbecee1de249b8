package synod.benchmarks.kubernetes;

import static com.google.protobuf.UnsafeByteOperations.unsafeWrap;
import static synod.benchmarks.cluster.EtcdDriver.observer;

import com.google.protobuf.ByteString;
import io.etcd.jetcd.api.CompactionRequest;
import io.etcd.jetcd.api.Compare;
import io.etcd.jetcd.api.KVGrpc;
import io.etcd.jetcd.api.RangeRequest;
import io.etcd.jetcd.api.RangeResponse;
import io.etcd.jetcd.api.RequestOp;
import io.etcd.jetcd.api.TxnRequest;
import io.etcd.jetcd.api.TxnResponse;
import io.grpc.ManagedChannel;
import java.util.List;
import java.util.Map;
import java.util.concurrent.ConcurrentHashMap;
import java.util.concurrent.atomic.AtomicInteger;
import java.util.concurrent.atomic.AtomicLong;
import java.util.function.Consumer;
import synod.benchmarks.cluster.EtcdDriver;
import synod.benchmarks.cluster.Servers.Member;
import synod.benchmarks.load.Completion;
import synod.benchmarks.load.Driver;
import synod.benchmarks.load.KeyAccess;
import synod.benchmarks.load.Load;
import synod.benchmarks.load.Workload;

/**
 * Runs a {@link KubernetesLoad} through etcd's gRPC API, using all nodes in round-robin order. The
 * driver must be the store's only writer. A list or count operation fails unless it covers every
 * object.
 */
public final class KubernetesDriver implements Driver {
  private static final String PREFIX = "/registry/pods/";
  static final ByteString FIRST = ByteString.copyFromUtf8(PREFIX);
  static final ByteString END = ByteString.copyFromUtf8("/registry/pods0");
  private static final int PAGE_OBJECTS = 500;

  private final List<ManagedChannel> channels;

  /** Separate connections for the watches, whose responses are large. */
  private final List<ManagedChannel> background;

  private final AtomicInteger turn = new AtomicInteger();
  private final Map<ByteString, Long> modRevisions = new ConcurrentHashMap<>();
  private final AtomicLong revision = new AtomicLong();
  private final AtomicLong compacted = new AtomicLong();
  private volatile KubernetesLoad load = KubernetesLoad.UPDATE;
  private volatile ObjectWatches watches;

  public KubernetesDriver(List<Member> nodes) {
    channels = nodes.stream().map(EtcdDriver::connect).toList();
    background = nodes.stream().map(EtcdDriver::connect).toList();
  }

  /** Returns the workload for this driver: objects of 2 to 6 KiB. */
  public static Workload workload(int objects) {
    return Workload.objects(PREFIX, objects, 2 << 10, 6 << 10);
  }

  @Override
  public void begin(Load next) {
    load = KubernetesLoad.of(next.operation());
    if (load == KubernetesLoad.UPDATE_WATCHED) {
      watches = new ObjectWatches(background, revision.get(), this::compact);
    }
  }

  @Override
  public void send(KeyAccess operation, Reply reply) {
    KVGrpc.KVStub node = next(channels);
    switch (load) {
      case UPDATE, UPDATE_WATCHED -> update(node, operation, reply);
      case PAGES -> list(node, all().setLimit(PAGE_OBJECTS), 0, reply);
      case LIST -> list(node, all(), 0, reply);
      case COUNT ->
          node.range(
              all().setCountOnly(true).build(),
              observer(reply, response -> expectAll(response.getCount(), reply)));
    }
  }

  private KVGrpc.KVStub next(List<ManagedChannel> nodes) {
    return KVGrpc.newStub(nodes.get(Math.floorMod(turn.getAndIncrement(), nodes.size())));
  }

  /** Creates or updates an object, and retries with the current revision after a conflict. */
  private void update(KVGrpc.KVStub node, KeyAccess operation, Reply reply) {
    ByteString key = unsafeWrap(operation.key());
    TxnRequest request =
        TxnRequest.newBuilder()
            .addCompare(
                Compare.newBuilder()
                    .setKey(key)
                    .setTarget(Compare.CompareTarget.MOD)
                    .setModRevision(modRevisions.getOrDefault(key, 0L)))
            .addSuccess(
                RequestOp.newBuilder()
                    .setRequestPut(EtcdDriver.put(operation.key(), operation.value())))
            .addFailure(
                RequestOp.newBuilder().setRequestRange(RangeRequest.newBuilder().setKey(key)))
            .build();
    Consumer<TxnResponse> then =
        response -> {
          if (response.getSucceeded()) {
            updated(key, response.getHeader().getRevision(), reply);
          } else {
            RangeResponse current = response.getResponses(0).getResponseRange();
            modRevisions.merge(key, current.getKvs(0).getModRevision(), Math::max);
            update(node, operation, reply);
          }
        };
    node.txn(request, observer(reply, then));
  }

  private void updated(ByteString key, long modRevision, Reply reply) {
    modRevisions.merge(key, modRevision, Math::max);
    revision.accumulateAndGet(modRevision, Math::max);
    if (load == KubernetesLoad.UPDATE_WATCHED) {
      watches.whenDelivered(modRevision, reply);
    } else {
      reply.succeeded();
    }
  }

  private static RangeRequest.Builder all() {
    return RangeRequest.newBuilder().setKey(FIRST).setRangeEnd(END);
  }

  /** Reads the remaining pages of a list, at the revision of its first page. */
  private void list(KVGrpc.KVStub node, RangeRequest.Builder request, long seen, Reply reply) {
    Consumer<RangeResponse> then =
        page -> {
          if (!page.getMore() || page.getKvsCount() == 0) {
            expectAll(seen + page.getKvsCount(), reply);
            return;
          }
          if (seen == 0) {
            request.setRevision(page.getHeader().getRevision());
          }
          ByteString last = page.getKvs(page.getKvsCount() - 1).getKey();
          request.setKey(last.concat(ByteString.copyFrom(new byte[1])));
          list(node, request, seen + page.getKvsCount(), reply);
        };
    node.range(request.build(), observer(reply, then));
  }

  private void expectAll(long objects, Reply reply) {
    if (objects == modRevisions.size()) {
      reply.succeeded();
    } else {
      reply.failed("found " + objects + " objects instead of " + modRevisions.size());
    }
  }

  private Completion compact(long upTo) {
    Completion done = new Completion();
    if (compacted.getAndAccumulate(upTo, Math::max) < upTo) {
      next(channels)
          .compact(
              CompactionRequest.newBuilder().setRevision(upTo).setPhysical(true).build(),
              observer(done, response -> done.succeeded()));
    } else {
      done.succeeded();
    }
    return done;
  }

  /**
   * Ends the background activity and compacts the history, so that the changes of one workload
   * don't slow down the next.
   */
  @Override
  public void end() throws InterruptedException {
    KubernetesLoad ended = load;
    load = KubernetesLoad.UPDATE;
    if (ended == KubernetesLoad.UPDATE_WATCHED) {
      watches.end();
    }
    compact(revision.get()).await("a compaction");
  }

  @Override
  public void close() {
    channels.forEach(ManagedChannel::shutdownNow);
    background.forEach(ManagedChannel::shutdownNow);
  }
}
