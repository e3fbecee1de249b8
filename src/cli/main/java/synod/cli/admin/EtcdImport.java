package synod.cli.admin;

import java.time.Duration;
import java.util.ArrayList;
import java.util.Arrays;
import java.util.Collections;
import java.util.HashMap;
import java.util.Iterator;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.function.BiConsumer;
import java.util.function.LongConsumer;
import java.util.stream.Collectors;
import synod.cli.io.Text;
import synod.cli.io.Waiting;
import synod.cli.remote.KeptLeases;
import synod.client.RangeQuery;
import synod.client.RangeResult;
import synod.client.SynodClient;
import synod.client.exception.RefusedException;
import synod.model.KeyRange;
import synod.model.KeyValue;
import synod.model.KvLimits;
import synod.model.RequestLimits;
import synod.model.Transaction;
import synod.model.Transaction.Comparison;
import synod.model.Transaction.Relation;
import synod.model.Transaction.Step;
import synod.model.Transaction.Target;
import synod.model.request.Outcome.Reason;

/**
 * Copies the keys of an etcd cluster into Synod. The import compares both key spaces in key order
 * and writes only the differences, so it can be rerun at any time. Each write succeeds only if the
 * key has not changed in Synod since the import read it.
 */
final class EtcdImport {
  /** Maximum bytes of keys and values per transaction, safely below the store's limit. */
  private static final int BATCH_BYTES = 256 << 10;

  private static final byte[] NONE = {};

  private final EtcdSource source;
  private final SynodClient client;
  private final KeptLeases kept;
  private final BiConsumer<Long, Duration> grant;
  private final byte[] prefix;
  private final boolean mirror;

  private final LongConsumer progress;

  /** Maps the ID of each lease seen so far to whether the lease was still alive in etcd. */
  private final Map<Long, Boolean> leases = new HashMap<>();

  private final List<Comparison> conditions = new ArrayList<>();
  private final List<Step> steps = new ArrayList<>();
  private int batchBytes;

  private Iterator<KeyValue> page = Collections.emptyIterator();

  /** The key after which the next page starts; null after the last page. */
  private byte[] after = NONE;

  private long written;
  private long deleted;
  private long same;
  private long ended;
  private final Skipped differing = new Skipped();
  private final Skipped tooLarge = new Skipped();

  /**
   * @param grant grants a lease with the given ID and TTL, unless the lease already exists
   * @param mirror whether to overwrite keys that differ and delete keys that etcd does not have
   * @param progress called periodically with the number of keys processed
   */
  EtcdImport(
      EtcdSource source,
      SynodClient client,
      KeptLeases kept,
      BiConsumer<Long, Duration> grant,
      byte[] prefix,
      boolean mirror,
      LongConsumer progress) {
    this.source = source;
    this.client = client;
    this.kept = kept;
    this.grant = grant;
    this.prefix = prefix;
    this.mirror = mirror;

    this.progress = progress;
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

    /** Lists the first few skipped keys, followed by the number of other skipped keys. */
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
    List<Long> held = leases.keySet().stream().filter(leases::get).toList();
    // Renew the leases last, so that their owners have a full TTL to switch to Synod.
    held.forEach(kept::keep);
    return new Report(
        source.revision(), written, deleted, same, held.size(), ended, differing, tooLarge);
  }

  private static boolean isSame(KeyValue theirs, KeyValue ours) {
    return theirs.lease() == ours.lease() && Arrays.equals(theirs.value(), ours.value());
  }

  /**
   * Returns the next key in Synod, or null after the last key. It is safe to read pages at
   * different revisions, because the import never writes beyond the last key that it has read.
   */
  private KeyValue nextOurs() {
    while (!page.hasNext() && after != null) {
      KeyRange all = KeyRange.withPrefix(prefix);
      KeyRange rest =
          after.length == 0 ? all : new KeyRange(Arrays.copyOf(after, after.length + 1), all.end());
      RangeResult answer =
          Waiting.result(client.range(RangeQuery.of(rest).limit(KvLimits.MAX_LIST_LIMIT)));
      List<KeyValue> entries = answer.entries();
      after = answer.more() ? entries.get(entries.size() - 1).key() : null;
      page = entries.iterator();
    }
    return page.hasNext() ? page.next() : null;
  }

  /**
   * @param seen the key's mod revision in Synod, or 0 if the key doesn't exist
   */
  private void put(KeyValue entry, long seen) {
    if (new KeyLine(entry.key(), entry.value()).exceededLimit().isPresent()) {
      tooLarge.add(entry.key());
      return;
    }
    if (entry.lease() != 0 && !hasLease(entry.lease())) {
      ended++;
      return;
    }
    add(
        entry.key(),
        seen,
        entry.value().length,
        new Transaction.Put(entry.key(), entry.value(), entry.lease(), false));
    written++;
  }

  private void delete(KeyValue entry) {
    if (mirror) {
      add(
          entry.key(),
          entry.modRevision(),
          0,
          new Transaction.Delete(KeyRange.of(entry.key()), false));
      deleted++;
    }
  }

  /**
   * Adds a step to the next transaction, on the condition that the key's mod revision still equals
   * {@code seen}.
   */
  private void add(byte[] key, long seen, int valueBytes, Step step) {
    int bytes = 2 * key.length + valueBytes;
    if (steps.size() == RequestLimits.DEFAULT_OPERATIONS || batchBytes + bytes > BATCH_BYTES) {
      write();
    }
    batchBytes += bytes;
    conditions.add(
        new Comparison(KeyRange.of(key), Target.MOD_REVISION, Relation.EQUAL, seen, NONE));
    steps.add(step);
  }

  private void write() {
    if (steps.isEmpty()) {
      return;
    }
    Transaction batch = new Transaction(List.copyOf(conditions), List.copyOf(steps), List.of());
    if (!Waiting.result(client.transact(batch)).succeeded()) {
      throw new RefusedException(
          Reason.INVALID, "another client is writing the same keys; the keys copied so far remain");
    }
    conditions.clear();
    steps.clear();
    batchBytes = 0;
    progress.accept(written + deleted + same);
  }

  private boolean hasLease(long id) {
    return leases.computeIfAbsent(id, this::copyLease);
  }

  /**
   * Grants an etcd lease in Synod under the same ID. Returns false if the lease has expired in
   * etcd.
   */
  private boolean copyLease(long id) {
    Optional<Duration> ttl = source.ttl(id);
    if (ttl.isEmpty()) {
      return false;
    }
    grant.accept(id, ttl.get());
    kept.keep(id);
    return true;
  }
}
