package synod.etcd.kv;

import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.CompletionStage;
import synod.etcd.rpc.Answers;
import synod.etcd.rpc.EtcdError;
import synod.model.KeyRange;
import synod.model.KeyValue;
import synod.model.Principal;
import synod.model.Query;
import synod.model.RequestLimits;
import synod.model.Selection;
import synod.model.request.Operation;
import synod.server.MemoryBudget;
import synod.server.SharedResources;

/**
 * Reads ranges of any length from this node's replica: part by part, all at one revision. Memory is
 * reserved before anything is read that isn't small. Belongs to the event loop.
 */
public final class RangeReader {
  /** Limit on an answer that is read without reserving memory. */
  static final int SMALL = 8 << 10;

  /** For a part with the answer that is made of it. */
  private static final long PART_MEMORY = 4 * RequestLimits.DEFAULT_BYTES;

  /** The least that an entry takes in memory. */
  private static final int ENTRY_BYTES = 100;

  private final SharedResources resources;

  /** For an answer of several parts; there are never two of them at once. */
  private final long wholeMemory;

  public RangeReader(SharedResources resources) {
    this.resources = resources;
    wholeMemory = Math.max(PART_MEMORY, resources.answers().size() * 3 / 4);
  }

  /**
   * The answers to several queries.
   *
   * @param memory reserved for it and its answer; null if it is small
   */
  record Found(List<Range> ranges, MemoryBudget.Reservation memory) {}

  /**
   * @param more whether the limit has cut keys off
   * @param count the number of all keys, whatever the limit
   * @param revision the store's when the first part was read, which a read of the present shows
   */
  record Range(List<KeyValue> entries, boolean more, long count, long revision) {}

  /**
   * Reads ranges as a whole.
   *
   * @param client whom users and roles may restrict
   * @param minRevision the replica waits until it has this revision
   * @return null if there is no room for all of it; fails with a {@link EtcdError}
   */
  CompletionStage<Found> read(
      Principal client, List<Query.Range> queries, long minRevision, Duration timeout) {
    Reading small = new Reading(client, queries, minRevision, timeout, SMALL, SMALL);
    return small
        .next()
        .thenCompose(
            isWhole ->
                isWhole
                    ? CompletableFuture.completedFuture(new Found(small.ranges, null))
                    : read(client, queries, minRevision, timeout, PART_MEMORY))
        .thenCompose(
            found ->
                found == null
                    ? read(client, queries, minRevision, timeout, wholeMemory)
                    : CompletableFuture.completedFuture(found));
  }

  /** Tells a client that an answer doesn't fit into memory. */
  EtcdError tooLarge() {
    return EtcdError.of(
        EtcdError.Code.RESOURCE_EXHAUSTED,
        "the answer has more than "
            + wholeMemory / 2
            + " bytes, for which this node has no room; set a limit, and go on behind the last key");
  }

  /** Null if the memory isn't enough. */
  private CompletionStage<Found> read(
      Principal client,
      List<Query.Range> queries,
      long minRevision,
      Duration timeout,
      long memory) {
    return reserve(resources, memory, timeout)
        .thenCompose(
            reserved -> {
              Reading reading =
                  new Reading(client, queries, minRevision, timeout, memory / 2, Integer.MAX_VALUE);
              return reading
                  .next()
                  .thenApply(
                      isWhole -> {
                        if (!isWhole) {
                          return null;
                        }
                        reserved.resize(2 * reading.bytes);
                        return new Found(reading.ranges, reserved);
                      })
                  .whenComplete(
                      (found, failure) -> {
                        if (found == null) {
                          reserved.release();
                        }
                      });
            });
  }

  /** Takes the parts of a range, in their order. */
  public interface Taker {
    /**
     * @param memory reserved for the part; released by the taker
     * @return the next part isn't read before this completes
     */
    CompletionStage<Void> take(List<KeyValue> entries, MemoryBudget.Reservation memory);
  }

  /**
   * A range that was read in parts.
   *
   * @param readAt the revision that was read
   * @param revision the store's when the first part was read
   */
  public record Whole(boolean more, long count, long readAt, long revision) {}

  /**
   * Reads a range of any length, of which only one part at a time is in memory.
   *
   * @param query in the order of the keys
   * @param call with which the reading ends
   * @return fails with a {@link EtcdError}
   */
  public CompletionStage<Whole> readParts(
      Query.Range query, long minRevision, Answers<?> call, Taker taker) {
    return new Parts(query.selection(), minRevision, call, taker).next(query);
  }

  private final class Parts {
    private final Selection selection;
    private final long minRevision;
    private final Answers<?> call;
    private final Taker taker;

    /** The number of keys that still belong to the first ones. */
    private long left;

    private boolean more;
    private long count;
    private long revision = Long.MAX_VALUE;

    Parts(Selection selection, long minRevision, Answers<?> call, Taker taker) {
      this.selection = selection;
      this.minRevision = minRevision;
      this.call = call;
      this.taker = taker;
      left = selection.limit() == 0 ? Long.MAX_VALUE : selection.limit();
    }

    CompletionStage<Whole> next(Query.Range query) {
      return reserve(resources, PART_MEMORY, call.timeout())
          .thenCompose(
              memory ->
                  readPart(call.principal(), query, minRevision, call.timeout())
                      .whenComplete(
                          (part, failure) -> {
                            if (failure != null) {
                              memory.release();
                            }
                          })
                      .thenCompose(part -> take(part, memory)));
    }

    private CompletionStage<Whole> take(Query.RangeAnswer part, MemoryBudget.Reservation memory) {
      int taken = (int) Math.min(left, part.entries().size());
      left -= taken;
      more |= part.more() || taken < part.entries().size();
      count += part.count();
      revision = Math.min(revision, part.revision());
      return taker
          .take(part.entries().subList(0, taken), memory)
          .thenCompose(
              done -> {
                if (part.next() == null || call.isOver()) {
                  return CompletableFuture.completedFuture(
                      new Whole(more, count, part.readAt(), revision));
                }
                return next(
                    new Query.Range(rest(selection, part.next(), left == 0), part.readAt()));
              });
    }
  }

  /** Null if the part is larger than the query allows. */
  private CompletionStage<Query.RangeAnswer> readPart(
      Principal client, Query.Range query, long minRevision, Duration timeout) {
    return resources
        .gateway()
        .submit(client, new Operation.StaleRead(query, minRevision), null, timeout)
        .thenApply(
            outcome -> {
              Query.Answer answer = Outcomes.answer(outcome);
              if (answer instanceof Query.Unreadable unreadable) {
                throw Outcomes.unreadable(query.revision(), unreadable.oldest());
              }
              return answer instanceof Query.LargeValue ? null : (Query.RangeAnswer) answer;
            });
  }

  /**
   * @param isFull whether later keys can't belong to the first ones; then only their number is
   *     told, and whether there are any
   */
  private static Selection rest(Selection selection, byte[] from, boolean isFull) {
    return new Selection(
        new KeyRange(from, selection.range().end()),
        isFull ? 1 : selection.limit(),
        selection.order(),
        selection.descending(),
        selection.modified(),
        selection.created(),
        isFull ? Selection.Content.KEYS : selection.content());
  }

  /** Whether a selection is in the order of the keys, as the parts are. */
  static boolean isByKey(Selection selection) {
    return selection.order() == Selection.Order.KEY && !selection.descending();
  }

  /** Waits for memory for an answer; refuses the call if there is none in time. */
  static CompletionStage<MemoryBudget.Reservation> reserve(
      SharedResources resources, long bytes, Duration timeout) {
    return resources.answers().reserve(bytes, timeout, () -> EtcdError.TOO_MANY_REQUESTS);
  }

  /** Several queries while they are being answered, one after the other. */
  private final class Reading {
    private final Principal client;
    private final List<Query.Range> queries;
    private final long minRevision;
    private final Duration timeout;
    private final long maxBytes;
    private final int maxPartBytes;
    private final List<Range> ranges = new ArrayList<>();
    private long bytes;

    // Of the present query
    private List<KeyValue> entries = new ArrayList<>();
    private boolean more;
    private long count;
    private long revision = Long.MAX_VALUE;

    Reading(
        Principal client,
        List<Query.Range> queries,
        long minRevision,
        Duration timeout,
        long maxBytes,
        int maxPartBytes) {
      this.client = client;
      this.queries = queries;
      this.minRevision = minRevision;
      this.timeout = timeout;
      this.maxBytes = maxBytes;
      this.maxPartBytes = maxPartBytes;
    }

    /** Whether there was room for everything. */
    CompletionStage<Boolean> next() {
      return ranges.size() == queries.size()
          ? CompletableFuture.completedFuture(true)
          : part(queries.get(ranges.size()));
    }

    private CompletionStage<Boolean> part(Query.Range query) {
      Query.Range limited =
          new Query.Range(query.selection(), query.revision(), query.changes(), maxPartBytes);
      return readPart(client, limited, minRevision, timeout)
          .thenCompose(
              part -> part == null ? CompletableFuture.completedFuture(false) : take(query, part));
    }

    private CompletionStage<Boolean> take(Query.Range query, Query.RangeAnswer part) {
      Selection selection = queries.get(ranges.size()).selection();
      add(selection, part);
      if (bytes > maxBytes) {
        return CompletableFuture.completedFuture(false);
      }
      if (part.next() != null) {
        Selection rest = rest(selection, part.next(), isFull(selection));
        return part(new Query.Range(rest, part.readAt(), query.changes()));
      }
      ranges.add(new Range(entries, more, count, revision));
      entries = new ArrayList<>();
      more = false;
      count = 0;
      revision = Long.MAX_VALUE;
      return next();
    }

    private void add(Selection selection, Query.RangeAnswer part) {
      count += part.count();
      revision = Math.min(revision, part.revision());
      more |= part.more();
      if (isFull(selection)) {
        more |= !part.entries().isEmpty();
        return;
      }
      entries.addAll(part.entries());
      part.entries().forEach(entry -> bytes += size(entry));
      if (!isByKey(selection)) {
        entries.sort(selection.comparator());
      }
      if (selection.limit() > 0 && entries.size() > selection.limit()) {
        List<KeyValue> cut = entries.subList(selection.limit(), entries.size());
        cut.forEach(entry -> bytes -= size(entry));
        cut.clear();
        more = true;
      }
    }

    /** Whether later parts can't have keys that belong to the first ones. */
    private boolean isFull(Selection selection) {
      return isByKey(selection) && selection.limit() > 0 && entries.size() == selection.limit();
    }

    private static long size(KeyValue entry) {
      return ENTRY_BYTES + entry.key().length + entry.value().length;
    }
  }
}
