package synod.server.contract;

import java.util.Iterator;
import java.util.List;
import java.util.Optional;

/** The operations of the store through one interface, as one user. */
interface Door extends AutoCloseable {
  /** The interface's way to say that the user's roles do not allow a request. */
  final class Denied extends RuntimeException {
    private static final long serialVersionUID = 1L;
  }

  /** An interface with leases and compaction, which {@code /v1} leaves to etcd's JSON API. */
  interface Full extends Door {
    int TTL_SECONDS = 600;

    /** Returns the ID of a new lease, which nobody renews. */
    long grantLease();

    void renewLease(long lease);

    void revokeLease(long lease);

    List<String> keysOfLease(long lease);

    List<Long> leases();

    void compact(long revision);
  }

  void put(String key, String value);

  /** Returns the previous value. */
  Optional<String> replace(String key, String value);

  void delete(String key);

  void deleteAll(String prefix);

  long count(String prefix);

  Optional<String> get(String key, boolean isStale);

  /** The values of all keys with a prefix, which ends with a slash. */
  List<String> list(String prefix);

  /**
   * Begins a list, and reads only its start.
   *
   * @return reads the rest, and throws if the list is incomplete
   */
  default Runnable beginList(String prefix) {
    throw new UnsupportedOperationException("this interface lists in pages");
  }

  /** Puts a key and lists a prefix in one transaction. Returns the values of the list. */
  default List<String> putAndList(String key, String prefix) {
    throw new UnsupportedOperationException("this interface has no transactions");
  }

  /** Like {@link #beginList}, for {@link #putAndList}. */
  default Runnable beginPutAndList(String key, String prefix) {
    throw new UnsupportedOperationException("this interface's client reads a response at once");
  }

  /** The values that are put into a key from now on. It ends or throws when the watch does. */
  default Iterator<String> watch(String key) {
    throw new UnsupportedOperationException("this interface has no watches");
  }

  /** Puts a key that ends with a lease. */
  void attach(String key, long lease);

  /** Disappears, without finishing any response. */
  @Override
  void close();

  /** The first key after those with a prefix that ends with a slash. */
  static String endOf(String prefix) {
    return prefix.substring(0, prefix.length() - 1) + '0';
  }
}
