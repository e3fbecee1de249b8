package synod.server;

import static java.util.Objects.requireNonNull;

import java.util.HashMap;
import java.util.LinkedHashMap;
import java.util.LinkedHashSet;
import java.util.Map;
import java.util.Set;
import java.util.function.Consumer;
import org.jspecify.annotations.Nullable;

/**
 * Limits the total size of the unanswered requests of all APIs. A client address gets at most three
 * quarters of the memory that other addresses leave free, so that one client cannot lock out all
 * other clients. Confined to the event loop.
 *
 * <p>A small request is refused if there is no room. A large request waits instead: it {@linkplain
 * Account#reserve reserves} its whole length before its body is received. Reservations may use only
 * part of a client's share. The rest is left for the client's small requests and for the first
 * bytes of its waiting requests.
 */
public final class RequestMemory {
  /** Requests longer than this must reserve memory. The value is HTTP/2's initial window size. */
  public static final int LARGE_BYTES = 64 << 10;

  /** A client may hold at most this many times the amount of memory that remains free. */
  private static final int HELD_PER_FREE = 3;

  /**
   * Maximum total size of one client's reservations. Admitting more requests would only increase
   * heap usage, because they would have to wait for the replicated log.
   */
  private static final long MAX_RESERVED_BY_CLIENT = 16 << 20;

  /** The size of {@link #spare}. One client's share suffices to renew over 2,000 leases at once. */
  private static final int SPARE_BYTES = 1 << 20;

  private final long size;

  /** The reserve for lease renewals; null until a request may use it. */
  private @Nullable RequestMemory spare;

  private final Map<String, Long> heldBy = new HashMap<>();
  private long held;

  /** The number of held bytes that belong to reservations, by client. */
  private final Map<String, Long> reservedBy = new HashMap<>();

  private long reserved;

  /** The accounts that wait for a reservation, by client, oldest first. */
  private final Map<String, Set<Account>> waiting = new LinkedHashMap<>();

  /** Creates a memory limit of the given size in bytes. */
  public RequestMemory(long size) {
    this.size = size;
  }

  /**
   * Acquires the given number of bytes until they are released. Returns false if there is no room.
   *
   * @param client the client's IP address
   */
  public boolean hold(String client, long bytes) {
    if (!hasRoom(heldBy.getOrDefault(client, 0L), bytes)) {
      return false;
    }
    count(client, bytes);
    return true;
  }

  private boolean hasRoom(long heldByClient, long bytes) {
    return heldByClient + bytes <= HELD_PER_FREE * (size - held - bytes);
  }

  public long held() {
    return held;
  }

  /** Releases bytes that the given client holds. */
  public void release(String client, long bytes) {
    count(client, -bytes);
  }

  /** Increases or decreases the number of bytes that a client holds, ignoring the limit. */
  public void count(String client, long bytes) {
    held += bytes;
    add(heldBy, client, bytes);
  }

  private static void add(Map<String, Long> sums, String client, long bytes) {
    if (sums.merge(client, bytes, Long::sum) == 0) {
      sums.remove(client);
    }
  }

  /** Opens the account of one request. */
  public Account account(String client) {
    return new Account(client);
  }

  /**
   * Grants the pending reservations that fit. Any account that is still pending afterwards is
   * waiting for another account's reservation, and this method runs again when that reservation
   * ends.
   */
  private void grant() {
    for (String client = nextDue(); client != null; client = nextDue()) {
      grant(client);
    }
  }

  /**
   * The first client whose request can be decided; null if there is none. The search passes the
   * clients that have used up their own share, and ends at a request that no client would have room
   * for, so that it does not visit every client while the memory is full.
   */
  private @Nullable String nextDue() {
    for (Set<Account> queue : waiting.values()) {
      Account first = queue.iterator().next();
      if (first.isDue()) {
        return first.client;
      } else if (!hasRoom(0, first.missing())) {
        break;
      }
    }
    return null;
  }

  private void grant(String client) {
    for (Set<Account> queue = waiting.get(client); queue != null; queue = waiting.get(client)) {
      Account first = queue.iterator().next();
      if (!first.isDue()) {
        break;
      }
      boolean isGranted = first.tryReserve();
      Consumer<Boolean> done = requireNonNull(first.whenDone);
      first.stopWaiting();
      done.accept(isGranted);
    }
  }

  /**
   * Tracks the memory of one request. An account is charged for the bytes in use or the bytes
   * reserved, whichever is greater.
   */
  public final class Account {
    private final String client;
    private long used;
    private long reservation;
    private long wanted;

    /** Takes the bytes for which there is no room; null unless this request may use the reserve. */
    private @Nullable Account overflow;

    /** The callback of a pending reservation; null unless the account is waiting. */
    private @Nullable Consumer<Boolean> whenDone;

    private Account(String client) {
      this.client = client;
    }

    /** Acquires additional bytes. Returns false if there is no room. */
    public boolean hold(long bytes) {
      long more = growth(bytes);
      boolean hasRoom = more == 0 || RequestMemory.this.hold(client, more);
      used += hasRoom ? bytes : 0;
      return hasRoom || (overflow != null && overflow.hold(bytes));
    }

    /** Lets a small request use the reserve for lease renewals when there is no other room. */
    public void allowOverflow() {
      if (spare == null) {
        spare = new RequestMemory(SPARE_BYTES);
      }
      overflow = spare.account(client);
    }

    /** Stops using the reserve. Returns the bytes that were held there, and no longer count. */
    public long endOverflow() {
      long bytes = 0;
      if (overflow != null) {
        bytes = overflow.used;
        overflow.close();
        overflow = null;
      }
      return bytes;
    }

    /** Increases or decreases the number of bytes in use, ignoring the limit. */
    public void count(long bytes) {
      long own = bytes;
      if (overflow != null && bytes < -used) {
        own = -used;
        overflow.count(bytes - own);
      }
      RequestMemory.this.count(client, growth(own));
      used += own;
    }

    private long growth(long bytes) {
      return Math.max(used + bytes, reservation) - Math.max(used, reservation);
    }

    /**
     * Reserves memory for the whole request, after the client's earlier requests. May be called
     * only once.
     *
     * @param done called with true when the memory is reserved, possibly immediately; called with
     *     false if there is no room and no other reservation to wait for
     */
    public void reserve(long bytes, Consumer<Boolean> done) {
      wanted = bytes;
      whenDone = done;
      waiting.computeIfAbsent(client, unused -> new LinkedHashSet<>()).add(this);
      grant(client); // A new request frees no memory for other clients.
    }

    private long missing() {
      return Math.max(0, wanted - used);
    }

    private boolean fits() {
      long own = reservedBy.getOrDefault(client, 0L);
      long share = Math.min(MAX_RESERVED_BY_CLIENT, (size - reserved - wanted) / 2);
      return (own == 0 || own + wanted <= share)
          && hasRoom(heldBy.getOrDefault(client, 0L), missing());
    }

    /** Whether the request fits, or has no other reservation to wait for. */
    private boolean isDue() {
      return reserved == 0 || fits();
    }

    private boolean tryReserve() {
      if (!fits()) {
        return false;
      }
      RequestMemory.this.count(client, missing());
      reservation = wanted;
      reserved += wanted;
      add(reservedBy, client, wanted);
      return true;
    }

    public boolean isWaiting() {
      return whenDone != null;
    }

    private void stopWaiting() {
      if (isWaiting()) {
        whenDone = null;
        Set<Account> queue = requireNonNull(waiting.get(client));
        queue.remove(this);
        if (queue.isEmpty()) {
          waiting.remove(client);
        }
      }
    }

    /** Ends the reservation, or stops waiting for it. The bytes in use remain held. */
    public void endReservation() {
      stopWaiting();
      if (reservation > 0) {
        release(client, Math.max(0, reservation - used));
        reserved -= reservation;
        add(reservedBy, client, -reservation);
        reservation = 0;
        grant();
        grant(client); // A huge request of another client must not stop this client's sequence.
      }
    }

    /** Releases all memory of this account. */
    public void close() {
      endOverflow();
      count(-used);
      endReservation();
    }
  }
}
