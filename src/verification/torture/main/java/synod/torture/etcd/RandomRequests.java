package synod.torture.etcd;

import com.google.protobuf.ByteString;
import io.etcd.jetcd.api.Compare;
import io.etcd.jetcd.api.DeleteRangeRequest;
import io.etcd.jetcd.api.KeyValue;
import io.etcd.jetcd.api.PutRequest;
import io.etcd.jetcd.api.RangeRequest;
import io.etcd.jetcd.api.RangeResponse;
import io.etcd.jetcd.api.RequestOp;
import io.etcd.jetcd.api.TxnRequest;
import io.etcd.jetcd.api.WatchCreateRequest;
import java.util.ArrayDeque;
import java.util.ArrayList;
import java.util.Collections;
import java.util.Deque;
import java.util.List;
import java.util.Random;
import java.util.function.LongSupplier;
import java.util.stream.IntStream;

/**
 * Generates the requests of one client. All clients share 64 small keys in 8 groups, so their
 * requests often conflict. Every value is unique and therefore identifies the write that stored it.
 * Not thread-safe.
 */
final class RandomRequests {
  /** The prefix of all keys that the clients use. */
  static final ByteString PREFIX = text("t/");

  static final ByteString PREFIX_END = text("t0");

  private static final int GROUPS = 8;
  private static final int KEYS_PER_GROUP = 8;

  private final String client;
  private final Random random;
  private final LongSupplier revision;
  private final LongSupplier lease;
  private long values;

  /**
   * The last key-value pair that this client read. Transaction conditions are built from this pair,
   * so they sometimes hold and sometimes fail.
   */
  private KeyValue known = KeyValue.newBuilder().setKey(text("t/k0/0")).build();

  /**
   * Creates the generator of the named client.
   *
   * @param revision supplies the highest revision that any client has seen
   * @param lease supplies the id of a recently granted lease, or 0
   */
  RandomRequests(String client, Random random, LongSupplier revision, LongSupplier lease) {
    this.client = client;
    this.random = random;
    this.revision = revision;
    this.lease = lease;
  }

  static ByteString text(String text) {
    return ByteString.copyFromUtf8(text);
  }

  void remember(RangeResponse response) {
    known = response.getKvsCount() > 0 ? response.getKvs(0) : known;
  }

  private boolean oneIn(int cases) {
    return random.nextInt(cases) == 0;
  }

  int group() {
    return random.nextInt(GROUPS);
  }

  private ByteString key(int group) {
    return text("t/k" + group + "/" + random.nextInt(KEYS_PER_GROUP));
  }

  /** Returns the range end of the key group, or an empty range end for a single-key request. */
  private ByteString end(int group, boolean isRange) {
    return isRange ? text("t/k" + group + "0") : ByteString.EMPTY;
  }

  /** Returns a unique value that ends with {@code padding} random bytes. */
  ByteString value(int padding) {
    byte[] bytes = new byte[padding];
    random.nextBytes(bytes);
    return text(client + "." + ++values).concat(ByteString.copyFrom(bytes));
  }

  PutRequest.Builder put(int group) {
    return PutRequest.newBuilder()
        .setKey(key(group))
        .setValue(value(0))
        .setPrevKv(oneIn(3))
        .setLease(oneIn(10) ? lease.getAsLong() : 0);
  }

  DeleteRangeRequest.Builder delete(int group) {
    return DeleteRangeRequest.newBuilder()
        .setKey(key(group))
        .setRangeEnd(end(group, oneIn(4)))
        .setPrevKv(oneIn(3));
  }

  RangeRequest.Builder range(int group) {
    return RangeRequest.newBuilder()
        .setKey(key(group))
        .setRangeEnd(end(group, oneIn(2)))
        .setLimit(oneIn(4) ? random.nextInt(1, 4) : 0)
        .setKeysOnly(oneIn(8))
        .setCountOnly(oneIn(8));
  }

  /**
   * Returns a range request at the current revision, a past revision or, rarely, a future revision.
   */
  RangeRequest read() {
    RangeRequest.Builder read = range(group());
    return (oneIn(4) ? read.setRevision(near(500, 20)) : read.setSerializable(oneIn(4))).build();
  }

  /**
   * Returns a random revision between {@code back} revisions before the current revision and {@code
   * ahead} revisions after it.
   */
  private long near(int back, int ahead) {
    return Math.max(1, revision.getAsLong() + random.nextInt(-back, ahead + 1));
  }

  TxnRequest transaction() {
    List<Integer> groups = new ArrayList<>(IntStream.range(0, GROUPS).boxed().toList());
    Collections.shuffle(groups, random);
    return transaction(new ArrayDeque<>(groups));
  }

  /**
   * Generates a transaction in which each write takes a different key group from the queue, because
   * etcd rejects two writes to the same key.
   */
  private TxnRequest transaction(Deque<Integer> groups) {
    TxnRequest.Builder request = TxnRequest.newBuilder();
    IntStream.range(0, random.nextInt(3)).forEach(i -> request.addCompare(guard()));
    return request.addAllSuccess(branch(groups, 4)).addAllFailure(branch(groups, 2)).build();
  }

  private List<RequestOp> branch(Deque<Integer> groups, int most) {
    List<RequestOp> operations = new ArrayList<>();
    int group = group();
    for (int left = random.nextInt(most + 1); left > 0 && !groups.isEmpty(); left--) {
      RequestOp.Builder op = RequestOp.newBuilder();
      int dice = random.nextInt(20);
      if (dice < 7) {
        // Read the key group of the preceding write, so that the response must reflect that write.
        op.setRequestRange(range(group).setRevision(oneIn(8) ? near(100, 0) : 0));
      } else if (dice < 8) {
        op.setRequestTxn(transaction(groups));
      } else {
        group = groups.remove();
        op = dice < 17 ? op.setRequestPut(put(group)) : op.setRequestDeleteRange(delete(group));
      }
      operations.add(op.build());
    }
    return operations;
  }

  private Compare guard() {
    Compare.Builder guard =
        Compare.newBuilder()
            .setKey(known.getKey())
            .setResultValue(oneIn(2) ? 0 : random.nextInt(4));
    if (oneIn(5)) {
      int group = group();
      guard.setKey(key(group)).setRangeEnd(end(group, true));
    }
    guard.setTargetValue(random.nextInt(4));
    return (switch (guard.getTarget()) {
          case VERSION -> guard.setVersion(known.getVersion());
          case CREATE -> guard.setCreateRevision(oneIn(2) ? 0 : known.getCreateRevision());
          case MOD -> guard.setModRevision(known.getModRevision());
          default -> guard.setValue(known.getValue());
        })
        .build();
  }

  /**
   * Returns a request to watch a key or a range, starting at the current, a past or a future
   * revision.
   */
  WatchCreateRequest watch() {
    int group = group();
    WatchCreateRequest.Builder watch =
        WatchCreateRequest.newBuilder()
            .setKey(key(group))
            .setRangeEnd(oneIn(3) ? PREFIX_END : end(group, !oneIn(3)))
            .setPrevKv(!oneIn(3))
            .setProgressNotify(oneIn(2))
            .setStartRevision(oneIn(4) ? 0 : near(200, 200));
    return (oneIn(5) ? watch.addFiltersValue(random.nextInt(2)) : watch).build();
  }
}
