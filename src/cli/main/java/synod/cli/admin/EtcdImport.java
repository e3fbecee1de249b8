package synod.cli.admin;

import com.fasterxml.jackson.databind.node.ArrayNode;
import com.fasterxml.jackson.databind.node.ObjectNode;
import java.time.Duration;
import java.util.ArrayList;
import java.util.Arrays;
import java.util.HashMap;
import java.util.Iterator;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.function.LongConsumer;
import java.util.stream.Collectors;
import synod.cli.io.HttpAnswer;
import synod.cli.io.JsonOutput;
import synod.cli.io.Text;
import synod.cli.kv.HeldLease;
import synod.cli.kv.LeaseCommand;
import synod.cli.remote.HttpNodes;
import synod.cli.remote.HttpStore;
import synod.client.ReadOptions;
import synod.client.exception.RefusedException;
import synod.model.Command;
import synod.model.KeyValue;
import synod.model.KvLimits;
import synod.model.Query.PageAnswer;
import synod.model.request.Outcome.Reason;

/**
 * Copies the keys of an etcd cluster into this store. It merges both key spaces in key order and
 * writes only the differences, so it can be rerun at any time. Each write is conditional on the key
 * being unchanged in this store since it was read.
 */
final class EtcdImport {
  /** Maximum bytes of keys and values per transaction, safely below the store's limit. */
  private static final int BATCH_BYTES = 256 << 10;

  private static final int CONFLICT = 409;

  private final EtcdSource source;
  private final HttpNodes nodes;
  private final byte[] prefix;
  private final boolean mirror;
  private final Duration timeout;
  private final LongConsumer progress;

  /** The leases seen so far, by id; empty for leases that had already expired in etcd. */
  private final Map<Long, Optional<HeldLease>> leases = new HashMap<>();

  private ObjectNode batch;
  private int batchBytes;

  private Iterator<KeyValue> page = List.<KeyValue>of().iterator();

  /** The query parameters for the next page; null after the last page. */
  private String nextPage;

  private long written;
  private long deleted;
  private long same;
  private long ended;
  private final Skipped differing = new Skipped();
  private final Skipped tooLarge = new Skipped();

  /**
   * @param mirror whether to overwrite keys that differ and delete keys that etcd does not have
   * @param progress called periodically with the number of keys processed
   */
  EtcdImport(
      EtcdSource source,
      HttpNodes nodes,
      byte[] prefix,
      boolean mirror,
      Duration timeout,
      LongConsumer progress) {
    this.source = source;
    this.nodes = nodes;
    this.prefix = prefix;
    this.mirror = mirror;
    this.timeout = timeout;
    this.progress = progress;
    nextPage = "";
    startBatch();
  }

  /** Counts skipped keys and remembers the first few. */
  static final class Skipped {
    private static final int NAMED = 3;
    private static final int SHOWN = 60;

    private final List<byte[]> first = new ArrayList<>();
    private long count;

    private void add(byte[] key) {
      count++;
      if (first.size() < NAMED) {
        first.add(key);
      }
    }

    private static String shown(byte[] key) {
      String text = Text.printable(key);
      return text.length() <= SHOWN ? text : text.substring(0, SHOWN) + "...";
    }

    long count() {
      return count;
    }

    /** Lists the first few keys and the number of remaining keys. */
    @Override
    public String toString() {
      String names = first.stream().map(Skipped::shown).collect(Collectors.joining(", "));
      return count <= NAMED ? names : names + " and " + (count - NAMED) + " more";
    }
  }

  /**
   * The result of an import.
   *
   * @param revision the etcd revision that was read
   * @param ended the number of keys skipped because their lease had expired
   * @param differing the keys that differ and were left unchanged
   * @param tooLarge the keys that exceed this store's size limits
   */
  record Report(
      long revision,
      long written,
      long deleted,
      long same,
      long leases,
      long ended,
      Skipped differing,
      Skipped tooLarge) {}

  Report run() {
    KeyValue theirs = source.next();
    KeyValue ours = nextOurs();
    while (theirs != null || ours != null) {
      int order =
          theirs == null ? 1 : ours == null ? -1 : Arrays.compareUnsigned(theirs.key(), ours.key());
      if (order < 0) {
        put(theirs, 0);
      } else if (order > 0) {
        delete(ours);
      } else if (isSame(theirs, ours)) {
        same++;
      } else if (mirror) {
        put(theirs, ours.modRevision());
      } else {
        differing.add(theirs.key());
      }
      theirs = order <= 0 ? source.next() : theirs;
      ours = order >= 0 ? nextOurs() : ours;
    }
    write();
    List<HeldLease> held = leases.values().stream().flatMap(Optional::stream).toList();
    // Renew at the end, so that the leases' owners have a full TTL to switch to this store.
    held.forEach(HeldLease::renew);
    return new Report(
        source.revision(), written, deleted, same, held.size(), ended, differing, tooLarge);
  }

  private static boolean isSame(KeyValue theirs, KeyValue ours) {
    return theirs.lease() == ours.lease() && Arrays.equals(theirs.value(), ours.value());
  }

  /**
   * Returns this store's next key, or null after the last key. The pages need not share a revision,
   * because the import never writes beyond the last key that it has read.
   */
  private KeyValue nextOurs() {
    while (!page.hasNext() && nextPage != null) {
      PageAnswer answer =
          new HttpStore(nodes)
              .list(
                  "limit=1000&prefix=" + Text.percentEncoded(prefix) + nextPage,
                  ReadOptions.LINEARIZABLE.withTimeout(timeout));
      List<KeyValue> entries = answer.entries();
      nextPage =
          answer.more()
              ? "&after=" + Text.percentEncoded(entries.get(entries.size() - 1).key())
              : null;
      page = entries.iterator();
    }
    return page.hasNext() ? page.next() : null;
  }

  /**
   * @param seen the key's mod revision in this store; 0 if it doesn't exist
   */
  private void put(KeyValue entry, long seen) {
    Command put = new Command.Put(entry.key(), entry.value(), Command.Condition.NONE, false);
    if (KvLimits.check(put).isPresent()) {
      tooLarge.add(entry.key());
      return;
    }
    if (entry.lease() != 0 && !hasLease(entry.lease())) {
      ended++;
      return;
    }
    ObjectNode step = add(entry.key(), seen, entry.value().length);
    step.put("op", "put").put("value64", entry.value());
    if (entry.lease() != 0) {
      step.put("lease", Long.toHexString(entry.lease()));
    }
    written++;
  }

  private void delete(KeyValue entry) {
    if (mirror) {
      add(entry.key(), entry.modRevision(), 0).put("op", "delete");
      deleted++;
    }
  }

  /** Adds a step to the next transaction. */
  private ObjectNode add(byte[] key, long seen, int valueBytes) {
    int bytes = 2 * key.length + valueBytes;
    if (batch.path("then").size() == KvLimits.MAX_TRANSACTION_STEPS
        || batchBytes + bytes > BATCH_BYTES) {
      write();
    }
    batchBytes += bytes;
    ((ArrayNode) batch.path("if")).addObject().put("key64", key).put("modRevision", seen);
    return ((ArrayNode) batch.path("then")).addObject().put("key64", key);
  }

  private void startBatch() {
    batch = JsonOutput.object();
    batch.putArray("if");
    batch.putArray("then");
    batchBytes = 0;
  }

  private void write() {
    if (batch.path("then").isEmpty()) {
      return;
    }
    HttpAnswer answer = nodes.sendAny(true, "POST", "/v1/txn", batch, timeout).expectWritten();
    if (!answer.json().path("succeeded").asBoolean()) {
      throw new RefusedException(
          Reason.INVALID, "another client is writing the same keys; the keys copied so far remain");
    }
    startBatch();
    leases.values().stream().flatMap(Optional::stream).forEach(HeldLease::renewIfDue);
    progress.accept(written + deleted + same);
  }

  /** Grants the lease in this store under the same id. Returns false if it has expired in etcd. */
  private boolean hasLease(long id) {
    return leases
        .computeIfAbsent(id, known -> source.ttl(id).map(ttl -> grant(Long.toHexString(id), ttl)))
        .isPresent();
  }

  private HeldLease grant(String id, Duration ttl) {
    String target = "%s?ttl=%ds&id=%s".formatted(LeaseCommand.LEASES, ttl.toSeconds(), id);
    HttpAnswer answer = nodes.sendAny("POST", target, timeout);
    HeldLease lease = new HeldLease(nodes, id, ttl);
    if (answer.status() == CONFLICT) {
      lease.renew();
    } else {
      answer.expectOk();
    }
    return lease;
  }
}
