package synod.node.config;

import java.util.function.LongPredicate;
import synod.model.internal.RequestLimits;
import synod.paxos.PaxosSettings;

/**
 * The budgets into which a node divides its heap. Everything that grows with the load or with the
 * stored data is limited by one budget. The budgets leave a sixth of every supported heap
 * unassigned, for the copies that one request makes, the space that G1 wastes, and estimates that
 * are too low.
 *
 * <p>Each budget consists of a fixed part, which is its size at the minimum heap, and a percentage
 * of any additional heap. A heap beyond 1 GiB is usually chosen to hold more keys, so the index
 * gets a larger percentage of that part. The budgets assume three members and requests of the
 * default size.
 */
public enum HeapBudget {
  /** The baseline memory of an idle node. */
  NODE(17, 0),

  /**
   * Log entries and messages in transit between roles, both locally and to other nodes. {@link
   * #bufferBytes} adds up its parts.
   */
  REPLICATION(32, 9, 4),

  /** The index of the keys, the leases and the sessions. */
  KEY_INDEX(20, 27, 38),

  /**
   * The older copy of the key index that is retained by a large delete or a pinned read view. The
   * copies share their keys, so deleting every key needs less than half the size of the index.
   */
  KEY_INDEX_COPY(10, 13, 19),

  /**
   * The cache of small values that were recently written or read. Unlike the other budgets, a cache
   * fills up, so it must not grow with the size of the machine.
   */
  RECENT_VALUES(1, 6, 0),

  /** Applied changes that RocksDB has not received yet. */
  WRITE_QUEUE(1, 0),

  /**
   * The connections, streams and watches of clients. Unauthenticated clients may borrow what is
   * free.
   */
  OPEN(32, 18, 12),

  /** The requests of authenticated clients, until they are answered. */
  REQUESTS(20, 6, 5),

  /** Responses, until the client has read them. */
  RESPONSES(16, 4, 5),

  /** The requests of clients without valid credentials, such as logins. */
  UNAUTHENTICATED(3, 0),

  /** Log lines that have not been written yet. */
  LOG(1, 0);

  /** The smallest supported value of {@code -Xmx}. */
  public static final long MINIMUM_HEAP = 192L << 20;

  /** The part of {@link #MINIMUM_HEAP} that is usable for objects with any garbage collector. */
  public static final long MINIMUM_USABLE = 184L << 20;

  private static final long LARGE_HEAP = 1L << 30;

  private final long fixed;
  private final int percent;
  private final int percentOfLarge;

  HeapBudget(int fixedMebibytes, int percent) {
    this(fixedMebibytes, percent, percent);
  }

  HeapBudget(int fixedMebibytes, int percent, int percentOfLarge) {
    this.fixed = (long) fixedMebibytes << 20;
    this.percent = percent;
    this.percentOfLarge = percentOfLarge;
  }

  /** The usable heap of this JVM in bytes. */
  public static long heapOfJvm() {
    return Runtime.getRuntime().maxMemory();
  }

  /**
   * A percentage of a heap, in bytes. It is raised to {@link #MINIMUM_HEAP} and to what requests of
   * the given size need, as far as the whole heap allows.
   */
  static long share(long whole, int percent, int requestBytes) {
    long needed = smallestHeap(size -> largestRequest(size) >= requestBytes);
    return Math.min(whole, Math.max(needed, Math.ceilDiv(whole, 100) * percent));
  }

  /**
   * The size of this budget in bytes. Below the minimum heap, all budgets shrink in proportion.
   *
   * @param heap the usable heap in bytes
   */
  public long of(long heap) {
    return heap < MINIMUM_USABLE
        ? fixed * heap / MINIMUM_USABLE
        : fixed
            + (Math.min(heap, LARGE_HEAP) - MINIMUM_USABLE) / 100 * percent
            + Math.max(0, heap - LARGE_HEAP) / 100 * percentOfLarge;
  }

  /**
   * The index size at which a node with this heap refuses new keys. The rest of the index budget is
   * reserved for writes that have been admitted but not yet applied.
   */
  public static long indexLimit(long heap) {
    return KEY_INDEX.of(heap) / 10 * 9;
  }

  /** The size of the largest index with which a node with this heap starts. */
  public static long loadableIndex(long heap) {
    return KEY_INDEX.of(heap) + KEY_INDEX_COPY.of(heap);
  }

  /** Like {@link #advice}, for a heap in which an index of this size can grow by a quarter. */
  public static String adviceForIndex(long heap, long indexBytes) {
    return advice(heap, size -> indexLimit(size) >= indexBytes + indexBytes / 4);
  }

  /** The size in bytes of the largest request that a node with this heap can admit or replicate. */
  public static long largestRequest(long heap) {
    // A request is held in memory up to three times: as raw bytes, as a message and as a command.
    // The fixed part of REPLICATION is needed for entries of the default size.
    long replicable = RequestLimits.DEFAULT_BYTES + (REPLICATION.of(heap) - REPLICATION.fixed) / 6;
    return Math.max(RequestLimits.DEFAULT_BYTES, Math.min(REQUESTS.of(heap) / 5, replicable));
  }

  /**
   * The {@link PaxosSettings#bufferBytes} of a node with this heap, from which the other limits
   * within {@link #REPLICATION} follow. It has room for at least three entries of the default size,
   * so that a full pipeline loses none.
   *
   * <p>The following holders of entries are limited. The number in parentheses says how many
   * entries of 1.5 MiB, the default maximum, fit with the smallest heap. Each of them takes 2 MiB
   * of the heap.
   *
   * <ul>
   *   <li>The gateway's batches in flight (1): 2/5 of the smallest member's buffer size, and at
   *       most 4 MiB. When the limit is reached, writes wait in the gateway.
   *   <li>The leader's queue and pipeline (1 per member): the batches of all gateways; 16 MiB for
   *       the queue, and 3 MiB or 64 slots for the pipeline. When the limit is reached, the gateway
   *       retries.
   *   <li>The acceptor's pending writes and waiting messages (3): the buffer size. When the limit
   *       is reached, the leader retries if it needs the vote.
   *   <li>The learner's values that it cannot apply yet (3): the buffer size. When the limit is
   *       reached, the learner fetches them again.
   *   <li>The learner's current work and waiting messages (3): the buffer size. When the limit is
   *       reached, the learner fetches them again.
   *   <li>Applied values that are not yet recorded in the log (1): half of the buffer size. When
   *       the limit is reached, the learner pauses.
   *   <li>The copies for applying an entry (2): one entry at a time.
   * </ul>
   *
   * <p>A holder that is empty always takes one entry, even if that entry exceeds its limit. A
   * holder that is full may drop a value. For Paxos, that is the same as a lost message, so safety
   * does not depend on the limits.
   *
   * <p>Roles that hold the same entry share its memory, so the list shows the worst case. It adds
   * up to 32 MiB for the leader of three members, if both its disk and its state machine are
   * behind. A follower has no leader's queue, but may hold two more entries while it catches up.
   * Reading the log for a peer briefly takes up to 8 MiB more, and serving a snapshot takes 2 MiB.
   * The queues of the peer channel are outside the heap.
   *
   * <p>A blocked role also keeps messages without values, such as heartbeats. It keeps one of them
   * for each KiB of the buffer size, so that large values cannot displace them. Completions, such
   * as {@code Written}, are never dropped.
   */
  public static int bufferBytes(long heap) {
    long budget = REPLICATION.of(Math.max(heap, MINIMUM_USABLE));
    return (int) Math.min(budget / 32 * 5, PaxosSettings.FULL_BUFFER_BYTES);
  }

  /**
   * The length in bytes of the longest key that a cluster with this smallest heap creates. A stored
   * key is copied, escaped and compared as a whole wherever it is used, so it must be small beside
   * the heap that no budget takes. From about 570 MiB, only the default request size limits a key.
   */
  public static long largestKey(long heap) {
    return Math.max(32 << 10, (heap - MINIMUM_USABLE) / 256);
  }

  /** Returns the smallest {@code -Xmx} in bytes whose usable heap is sufficient. */
  static long smallestHeap(LongPredicate isSufficient) {
    long needed = MINIMUM_HEAP;
    // The serial collector makes a little less than the whole heap available.
    while (!isSufficient.test(needed - needed / 24)) {
      needed += 64L << 20;
    }
    return needed;
  }

  /** Returns advice for the operator: the smallest sufficient heap size and how to set it. */
  public static String advice(long heap, LongPredicate isSufficient) {
    long needed = smallestHeap(isSufficient);
    return "the heap has "
        + (heap >> 20)
        + " MiB and needs "
        + (needed >> 20)
        + " MiB; give the node more memory, or set SYNOD_JAVA_OPTS=-Xmx"
        + (needed >> 20)
        + "m (for an embedded replica, raise "
        + ConfigReader.HEAP
        + ")";
  }
}
