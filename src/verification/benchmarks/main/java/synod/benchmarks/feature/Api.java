package synod.benchmarks.feature;

import java.io.IOException;
import java.util.List;
import java.util.function.BooleanSupplier;
import java.util.stream.Stream;

/**
 * The calls that every interface of a store has. The nested types add the calls that only some
 * interfaces have, and a feature runs through each client that implements the type it needs. Calls
 * block, may come from any thread, and throw if they fail. Keys and values are ASCII without
 * spaces.
 */
interface Api extends AutoCloseable {
  /** The TTL of leases, which no measurement outlasts. */
  long TTL_SECONDS = 600;

  /** A key and its value, which is empty if only the key was requested. */
  record Entry(String key, String value) {}

  /**
   * Selects the keys that have a prefix, and are not before {@code from}.
   *
   * @param prefix ends with a slash
   * @param limit 0 for all keys
   * @param revision 0 for the current revision
   */
  record Range(String prefix, String from, int limit, long revision, boolean keysOnly) {
    static Range of(String prefix) {
      return new Range(prefix, prefix, 0, 0, false);
    }

    /** The first key after the range. */
    String to() {
      return prefix.substring(0, prefix.length() - 1) + (char) ('/' + 1);
    }

    Range first(int keys) {
      return new Range(prefix, from, keys, revision, keysOnly);
    }

    Range at(long past) {
      return new Range(prefix, from, limit, past, keysOnly);
    }

    Range withoutValues() {
      return new Range(prefix, from, limit, revision, true);
    }

    /** Continues after a page. No key of a benchmark is a prefix of another key. */
    Range after(List<Entry> page) {
      return new Range(prefix, page.getLast().key() + "0", limit, revision, keysOnly);
    }
  }

  /** Returns the revision of the write. */
  long put(String key, String value) throws IOException;

  /** Writes a key that was last changed at this revision, and returns the new revision. */
  long swap(String key, long revision, String value) throws IOException;

  /**
   * Returns the value of a key that exists.
   *
   * @param revision 0 for the current revision
   */
  String get(String key, long revision, boolean isStale) throws IOException;

  List<Entry> list(Range range) throws IOException;

  long count(Range range) throws IOException;

  /** Returns the number of deleted keys. */
  long delete(Range range) throws IOException;

  @Override
  void close();

  /** A client that stays connected, so that many calls do not cost many starts of a process. */
  interface Connected extends Api {}

  interface Backups extends Api {
    /** Returns a snapshot in etcd's format. */
    byte[] backup() throws IOException;
  }

  interface History extends Api {
    /**
     * Returns the endless stream of puts in a range, from the range's revision. The caller closes
     * it. A {@link Connected} client returns only when the store has confirmed the watch.
     */
    Stream<Entry> watch(Range range) throws IOException;
  }

  interface Scripts extends Api {
    /** Writes keys in the fastest way that a shell script has. */
    void load(List<Entry> entries) throws IOException;
  }

  /** A client with transactions, leases, locks and elections. */
  interface Complete extends Connected, History {
    /** A lease, whose {@code revoke} returns whether the store has confirmed the call. */
    record Grant(long id, BooleanSupplier revoke) {}

    /** A lock or a leadership. */
    interface Held extends AutoCloseable {
      @Override
      void close();
    }

    /** Returns the revision of the transaction. */
    long putAll(List<Entry> entries);

    /** Reads keys that exist, in one transaction. */
    List<Entry> getAll(List<String> keys);

    List<Entry> listByValue(Range range);

    void compact(long revision);

    Grant grant();

    /** Returns the lease's TTL in seconds. */
    long renew(long lease);

    /**
     * @param lease the caller's own lease, unless the client manages its leases itself
     */
    Held lock(String name, long lease) throws InterruptedException;

    /** Like {@link #lock}, for an election. */
    Held campaign(String name, long lease) throws InterruptedException;
  }
}
