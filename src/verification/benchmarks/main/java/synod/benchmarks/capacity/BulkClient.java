package synod.benchmarks.capacity;

import static com.google.protobuf.UnsafeByteOperations.unsafeWrap;

import com.google.protobuf.ByteString;
import io.etcd.jetcd.api.CompactionRequest;
import io.etcd.jetcd.api.KVGrpc;
import io.etcd.jetcd.api.KeyValue;
import io.etcd.jetcd.api.MaintenanceGrpc;
import io.etcd.jetcd.api.PutRequest;
import io.etcd.jetcd.api.RangeRequest;
import io.etcd.jetcd.api.RangeResponse;
import io.etcd.jetcd.api.RequestOp;
import io.etcd.jetcd.api.SnapshotRequest;
import io.etcd.jetcd.api.SnapshotResponse;
import io.etcd.jetcd.api.TxnRequest;
import io.grpc.ManagedChannel;
import io.grpc.StatusRuntimeException;
import java.io.IOException;
import java.io.OutputStream;
import java.nio.ByteBuffer;
import java.nio.file.Path;
import java.security.MessageDigest;
import java.time.Duration;
import java.util.ArrayList;
import java.util.HexFormat;
import java.util.Iterator;
import java.util.List;
import java.util.SplittableRandom;
import java.util.concurrent.ConcurrentSkipListSet;
import java.util.concurrent.ExecutionException;
import java.util.concurrent.ExecutorCompletionService;
import java.util.concurrent.ExecutorService;
import java.util.concurrent.Executors;
import java.util.concurrent.Future;
import java.util.concurrent.TimeUnit;
import java.util.concurrent.atomic.LongAdder;
import java.util.function.Supplier;
import synod.benchmarks.cluster.EtcdDriver;
import synod.benchmarks.cluster.Servers.Member;
import synod.cli.io.CancellableWaits;
import synod.cli.io.CommandFailedException;
import synod.cli.io.Text;
import synod.model.KeyRange;
import synod.storage.file.DurableFiles;
import synod.storage.file.Sha256;

/** Writes and reads a whole data set through one member's etcd API. Calls have no deadline. */
final class BulkClient implements AutoCloseable {
  private static final int BATCH_BYTES = 512 << 10;
  private static final int BATCH_PUTS = 128;
  private static final int BYTES_IN_FLIGHT = 2 << 20;
  private static final int MAX_BATCHES_IN_FLIGHT = 16;
  private static final int PUTS_IN_FLIGHT = 64;
  private static final int PAGE_BYTES = 4 << 20;
  private static final Duration RETRY_PAUSE = Duration.ofMillis(100);

  private final CapacityPlan plan;
  private final DataSet data;
  private final RunNotes notes;
  private final ManagedChannel channel;
  private final KVGrpc.KVBlockingStub store;
  private final LongAdder retries = new LongAdder();
  private volatile String lastFailure = "";

  BulkClient(CapacityPlan plan, RunNotes notes, Member member) {
    this.plan = plan;
    this.notes = notes;
    data = plan.data();
    channel = EtcdDriver.connect(member);
    store = KVGrpc.newBlockingStub(channel);
  }

  /** Receives the progress of a load. It can end the load by throwing an exception. */
  interface LoadListener {
    /**
     * @param next the number below which all keys of the load are stored
     */
    void stored(long next) throws IOException;
  }

  /** Hands out the numbers of keys in batches, and knows which batches are unfinished. */
  private static final class Batches {
    private final ConcurrentSkipListSet<Long> unfinished = new ConcurrentSkipListSet<>();
    private final int size;
    private long next;

    Batches(long first, int size) {
      this.size = size;
      next = first;
    }

    synchronized long take() {
      unfinished.add(next);
      next += size;
      return next - size;
    }

    synchronized long firstUnfinished() {
      Long first = unfinished.ceiling(0L);
      return first == null ? next : first;
    }
  }

  /**
   * Puts the keys with the numbers in {@code [from, to)}, and reports the progress every second.
   * Synod gets transactions, which are cheaper. etcd gets single puts, because it trims its log by
   * the number of entries.
   */
  void load(long from, long to, LoadListener listener)
      throws IOException, InterruptedException, ExecutionException {
    int perBatch = Math.max(1, Math.min(BATCH_PUTS, BATCH_BYTES / data.valueBytes()));
    Batches batches = new Batches(from, plan.isEtcd() ? 1 : perBatch);
    int fitting = BYTES_IN_FLIGHT / (perBatch * data.valueBytes());
    int writers = plan.isEtcd() ? PUTS_IN_FLIGHT : Math.min(MAX_BATCHES_IN_FLIGHT, fitting);
    ExecutorService threads = Executors.newFixedThreadPool(writers);
    try {
      ExecutorCompletionService<Void> ended = new ExecutorCompletionService<>(threads);
      for (int i = 0; i < writers; i++) {
        ended.submit(() -> write(batches, to), null);
      }
      while (writers > 0) {
        Future<Void> writer = ended.poll(1, TimeUnit.SECONDS);
        if (writer == null) {
          listener.stored(Math.min(to, batches.firstUnfinished()));
        } else {
          writer.get();
          writers--;
        }
      }
      listener.stored(to);
    } finally {
      threads.shutdownNow();
    }
  }

  private void write(Batches batches, long to) {
    for (long first = batches.take(); first < to; first = batches.take()) {
      SplittableRandom random = new SplittableRandom(first ^ to << 32);
      List<PutRequest> puts = new ArrayList<>();
      for (long number = first; number < Math.min(to, first + batches.size); number++) {
        byte[] key = DataSet.key(number);
        puts.add(EtcdDriver.put(key, data.value(key, random)));
      }
      if (puts.size() == 1) {
        retrying(() -> store.put(puts.get(0)));
      } else {
        TxnRequest.Builder all = TxnRequest.newBuilder();
        puts.forEach(put -> all.addSuccess(RequestOp.newBuilder().setRequestPut(put)));
        retrying(() -> store.txn(all.build()));
      }
      batches.unfinished.remove(first);
    }
  }

  /** Repeats a call while the store is overloaded or has no leader. */
  private <T> T retrying(Supplier<T> call) {
    while (true) {
      try {
        return call.get();
      } catch (StatusRuntimeException e) {
        boolean isTemporary =
            switch (e.getStatus().getCode()) {
              case UNAVAILABLE, DEADLINE_EXCEEDED, INTERNAL, UNKNOWN -> true;
              case RESOURCE_EXHAUSTED -> e.getMessage().contains("too many requests");
              default -> false;
            };
        if (!isTemporary) {
          throw e;
        }
        retries.increment();
        lastFailure = e.getMessage();
        CancellableWaits.pause(RETRY_PAUSE);
      }
    }
  }

  /** Describes the calls that were repeated; empty if there were none. */
  String retries() {
    return retries.sum() == 0
        ? ""
        : "; retries: " + retries.sum() + ", the last for " + lastFailure;
  }

  /** Compacts the history, and waits until the member has deleted it. */
  void compact(long revision) {
    store.compact(CompactionRequest.newBuilder().setRevision(revision).setPhysical(true).build());
  }

  /**
   * Saves a snapshot, and returns its size. The file shares the members' disk, so it is synced as
   * it grows. The kernel would otherwise write gigabytes at once, and stall their logs.
   */
  long backUp(Path file) throws IOException {
    try (OutputStream out = DurableFiles.create(file)) {
      Iterator<SnapshotResponse> parts =
          MaintenanceGrpc.newBlockingStub(channel).snapshot(SnapshotRequest.getDefaultInstance());
      long bytes = 0;
      while (parts.hasNext()) {
        ByteString part = parts.next().getBlob();
        part.writeTo(out);
        bytes += part.size();
        notes.progress("the backup has " + Text.bytes(bytes));
      }
      return bytes;
    }
  }

  /**
   * Lists all keys at a revision, and returns a hash of their names, revisions and versions.
   *
   * @param checksValues whether to read and verify the values too, which does not affect the hash
   * @param beforePage can end the listing by throwing an exception
   * @throws CommandFailedException if a key is missing or a value is wrong
   */
  String hashKeys(long revision, boolean checksValues, Runnable beforePage) {
    KeyRange all = KeyRange.withPrefix(Text.utf8(DataSet.PREFIX));
    RangeRequest.Builder request =
        RangeRequest.newBuilder()
            .setKey(unsafeWrap(all.key()))
            .setRangeEnd(unsafeWrap(all.end()))
            .setRevision(revision)
            .setKeysOnly(!checksValues)
            .setLimit(PAGE_BYTES / (100 + (checksValues ? data.valueBytes() : 0)));
    MessageDigest hash = Sha256.digest();
    ByteBuffer numbers = ByteBuffer.allocate(3 * Long.BYTES);
    long keys = 0;
    RangeResponse page;
    do {
      beforePage.run();
      page = retrying(() -> store.range(request.build()));
      for (KeyValue found : page.getKvsList()) {
        ByteString key = found.getKey();
        if (checksValues
            && !data.isIntact(
                key.asReadOnlyByteBuffer(), found.getValue().asReadOnlyByteBuffer())) {
          throw new CommandFailedException("THE VALUE OF " + key.toStringUtf8() + " IS WRONG");
        }
        hash.update(key.toByteArray());
        numbers.clear().putLong(found.getCreateRevision()).putLong(found.getModRevision());
        hash.update(numbers.putLong(found.getVersion()).array());
      }
      keys += page.getKvsCount();
      if (page.getMore()) {
        ByteString last = page.getKvs(page.getKvsCount() - 1).getKey();
        request.setKey(last.concat(unsafeWrap(new byte[1])));
      }
      notes.progress("listed " + keys + " keys");
    } while (page.getMore());
    if (keys != data.keys()) {
      throw new CommandFailedException("THE STORE HAS " + keys + " OF " + data.keys() + " KEYS");
    }
    return HexFormat.of().formatHex(hash.digest());
  }

  @Override
  public void close() {
    channel.shutdownNow();
  }
}
