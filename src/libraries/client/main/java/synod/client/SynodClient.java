package synod.client;

import java.nio.charset.StandardCharsets;
import java.time.Duration;
import java.util.List;
import java.util.Objects;
import java.util.concurrent.Flow;
import java.util.function.Consumer;
import synod.client.config.ClientSettings;
import synod.client.exception.LeaseEndedException;
import synod.client.exception.RefusedException;
import synod.client.exception.UnknownOutcomeException;
import synod.client.internal.HttpWorker;
import synod.client.thread.SystemScheduler;
import synod.model.ClusterMember;
import synod.model.HealthReport;
import synod.model.KeyChange;
import synod.model.recipe.RecipeKind;

/**
 * The Java client. It handles sessions, retries and failover. Create one instance per process. It
 * is thread-safe, and no method of this interface except {@link #close} blocks; use {@link
 * Pending#block} to wait for a result. {@link Pending} describes which threads run callbacks.
 *
 * <p>Every operation completes by its deadline: with the store's response, with a {@link
 * RefusedException} (definitely not applied) or, for writes only, with an {@link
 * UnknownOutcomeException}. A failed condition is a normal result, not an exception. Do not modify
 * an array argument until the operation has completed. Strings are encoded as UTF-8.
 *
 * <p>Operations in flight at the same time are concurrent; to order two operations, wait for the
 * first one. Operations beyond {@link ClientSettings#outstandingMax} are refused.
 *
 * <p>The recipes, such as {@link #lock}, use the operations of the client that creates them. Their
 * keys start with {@code _synod/}, which applications must not use. A recipe's name is any text of
 * 1 to 900 bytes in UTF-8, and recipes of different kinds or names are independent. An unusable
 * name, or a TTL below one second, causes an {@link IllegalArgumentException}.
 *
 * <p>So that a lease survives a failover, the cluster refuses a TTL below four times its {@code
 * election-timeout-max}, which makes 3.2 s by default.
 *
 * <p>Tests may mock this interface, and decorators extend {@link ForwardingClient}. Do not
 * implement it directly, because later releases may add methods.
 */
public interface SynodClient extends AutoCloseable {
  /**
   * Creates a client with the default settings, which discovers the cluster's other nodes.
   *
   * @param addresses at least one node's client port, as {@code HOST:PORT} or as a URL. An argument
   *     may list several, separated by commas
   * @throws IllegalArgumentException if there is no address, or an address is malformed
   */
  static SynodClient connect(String... addresses) {
    return connect(ClientSettings.of(addresses));
  }

  /**
   * Creates a client that connects to the nodes over HTTP, using daemon threads. Does not wait for
   * a connection: if no node is reachable, the first operation fails.
   *
   * @throws IllegalStateException if SLF4J is missing. A modular application must declare {@code
   *     requires org.slf4j}
   */
  static SynodClient connect(ClientSettings settings) {
    requireSlf4j();
    return new DefaultClient(new HttpWorker(settings), new SystemScheduler());
  }

  /** Sets a key unconditionally. */
  default Pending<WriteResult> put(byte[] key, byte[] value) {
    return put(key, value, WriteOptions.DEFAULT);
  }

  /** Sets a key with a condition, a lease or a timeout. */
  Pending<WriteResult> put(byte[] key, byte[] value, WriteOptions options);

  /** Sets a key with a condition, a lease or a timeout. */
  default Pending<WriteResult> put(String key, String value, WriteOptions options) {
    return put(utf8(key), utf8(value), options);
  }

  /** Sets a key unconditionally. */
  default Pending<WriteResult> put(String key, String value) {
    return put(utf8(key), utf8(value));
  }

  /** Creates a key unless it exists; see {@link WriteResult#isApplied}. */
  default Pending<WriteResult> putIfAbsent(String key, String value) {
    return put(key, value, WriteOptions.DEFAULT.ifAbsent());
  }

  /**
   * Sets a key if it has not changed since it was read.
   *
   * @param expectedRevision the mod revision that was read; 0 if the key didn't exist
   */
  default Pending<WriteResult> compareAndSet(byte[] key, long expectedRevision, byte[] value) {
    return put(key, value, WriteOptions.DEFAULT.ifRevision(expectedRevision));
  }

  /** Like {@link #compareAndSet(byte[], long, byte[])}, for strings. */
  default Pending<WriteResult> compareAndSet(String key, long expectedRevision, String value) {
    return compareAndSet(utf8(key), expectedRevision, utf8(value));
  }

  /** Deletes a key unconditionally. */
  default Pending<WriteResult> delete(byte[] key) {
    return delete(key, WriteOptions.DEFAULT);
  }

  /** Deletes a key with a condition or a timeout. */
  Pending<WriteResult> delete(byte[] key, WriteOptions options);

  /** Deletes a key unconditionally. */
  default Pending<WriteResult> delete(String key) {
    return delete(utf8(key));
  }

  /** Deletes a key with a condition or a timeout. */
  default Pending<WriteResult> delete(String key, WriteOptions options) {
    return delete(utf8(key), options);
  }

  /** Reads a key, linearizably. */
  default Pending<GetResult> get(byte[] key) {
    return get(key, ReadOptions.LINEARIZABLE);
  }

  /** Reads a key with the given consistency, or at a past revision. */
  Pending<GetResult> get(byte[] key, ReadOptions options);

  /** Reads a key, linearizably. */
  default Pending<GetResult> get(String key) {
    return get(utf8(key));
  }

  /** Reads a key with the given consistency, or at a past revision. */
  default Pending<GetResult> get(String key, ReadOptions options) {
    return get(utf8(key), options);
  }

  /** Reads all keys of a range at one revision, linearizably. The result must fit in memory. */
  default Pending<RangeResult> range(RangeQuery range) {
    return range(range, ReadOptions.LINEARIZABLE);
  }

  /**
   * Reads all keys of a range at one revision. A large range is read in several pages, and the
   * timeout in {@code options} applies to each page.
   */
  Pending<RangeResult> range(RangeQuery range, ReadOptions options);

  /** Counts the keys in a range, ignoring its limit. */
  Pending<Long> count(RangeQuery range, ReadOptions options);

  /** Counts the keys in a range, linearizably and ignoring its limit. */
  default Pending<Long> count(RangeQuery range) {
    return count(range, ReadOptions.LINEARIZABLE);
  }

  /** Starts building a transaction, which {@link Txn#commit} executes. */
  default Txn transaction() {
    return new Txn(this);
  }

  /**
   * Executes a transaction. {@link Txn#commit} calls this method, so a decorator can intercept it.
   */
  Pending<TxnResult> transact(Txn transaction);

  /**
   * Watches a key, a prefix or a range. The listener receives whole revisions, and the watch's
   * progress.
   */
  Watch watch(WatchQuery query, Watch.Listener listener);

  /** Like {@link #watch}, but passes the changes to the listener one at a time. */
  default Watch watchEach(WatchQuery query, Consumer<KeyChange> listener) {
    Objects.requireNonNull(listener, "listener");
    return watch(query.withoutProgress(), (changes, revision) -> changes.forEach(listener));
  }

  /**
   * Returns a publisher of the changes to a key, a prefix or a range. Each subscriber gets its own
   * {@link Watch}, which reads further changes only as the subscriber requests them. A subscription
   * completes when the client is closed, and fails as {@link Watch#ended} describes.
   */
  Flow.Publisher<KeyChange> changes(WatchQuery query);

  /**
   * Grants a lease and keeps it alive. If the result is cancelled or times out before the lease
   * arrives, the lease is revoked.
   *
   * @param ttl if this process dies, the lease's keys remain for up to this long. The lease
   *     survives an outage of half this time. A TTL below the cluster's minimum is refused
   */
  Pending<Lease> grantLease(Duration ttl);

  /**
   * Keeps an existing lease alive, which another process may have granted. The result fails with a
   * {@link LeaseEndedException} if the lease has expired or was revoked. If the result is cancelled
   * or times out first, the lease is not kept alive.
   */
  Pending<Lease> keepLease(long id);

  /** Returns the lock with this name and the {@link SynodLock#DEFAULT_TTL}. Sends no request. */
  default SynodLock lock(String name) {
    return lock(name, SynodLock.DEFAULT_TTL);
  }

  /**
   * Returns the lock with this name. Sends no request.
   *
   * @param ttl how long waiters may be blocked after a holder dies
   */
  default SynodLock lock(String name, Duration ttl) {
    return new SynodLock(LockQueue.exclusive(this, name, RecipeKind.LOCK.prefix(name), ttl));
  }

  /** Like {@link #etcdLock(String, Duration)}, with the {@link SynodLock#DEFAULT_TTL}. */
  default SynodLock etcdLock(String name) {
    return etcdLock(name, SynodLock.DEFAULT_TTL);
  }

  /**
   * Returns the lock that {@code etcdctl lock} and etcd's clients know by this name. It is
   * independent of the {@link #lock} with this name. Every key that starts with {@code name + "/"}
   * counts as a request for the lock, so no other key or name may start with that prefix.
   */
  default SynodLock etcdLock(String name, Duration ttl) {
    return new SynodLock(LockQueue.exclusive(this, name, RecipeKind.LOCK.etcdPrefix(name), ttl));
  }

  /** Returns a read-write lock with the {@link SynodLock#DEFAULT_TTL}. Sends no request. */
  default SynodReadWriteLock readWriteLock(String name) {
    return readWriteLock(name, SynodLock.DEFAULT_TTL);
  }

  /** Returns the read-write lock whose write lock is the {@link #lock} with this name. */
  default SynodReadWriteLock readWriteLock(String name, Duration ttl) {
    return new SynodReadWriteLock(
        LockQueue.exclusive(this, name, RecipeKind.LOCK.prefix(name), ttl));
  }

  /** Returns a semaphore with the {@link SynodLock#DEFAULT_TTL}. Sends no request. */
  default SynodSemaphore semaphore(String name, int permits) {
    return semaphore(name, permits, SynodLock.DEFAULT_TTL);
  }

  /**
   * Returns the semaphore with this name. Sends no request.
   *
   * @param permits the maximum number of holders; at least 1
   * @param ttl how long a permit stays taken after its holder dies
   */
  default SynodSemaphore semaphore(String name, int permits, Duration ttl) {
    return new SynodSemaphore(
        LockQueue.counting(this, name, RecipeKind.SEMAPHORE.prefix(name), ttl, permits));
  }

  /** Starts configuring a candidate or an observer of the election with this name. */
  default LeaderElection.Builder election(String name) {
    return new LeaderElection.Builder(this, name, RecipeKind.ELECTION.prefix(name));
  }

  /**
   * Like {@link #election}, for the election that {@code etcdctl elect} and etcd's clients know by
   * this name. It uses keys as an {@link #etcdLock(String, Duration) etcdLock} does.
   */
  default LeaderElection.Builder etcdElection(String name) {
    return new LeaderElection.Builder(this, name, RecipeKind.ELECTION.etcdPrefix(name));
  }

  /** Starts configuring a member or an observer of the group with this name. */
  default GroupMembership.Builder group(String name) {
    return new GroupMembership.Builder(this, name, RecipeKind.GROUP.prefix(name));
  }

  /** Returns the counter with this name. Sends no request. */
  default SharedCounter counter(String name) {
    return new SharedCounter(this, RecipeKind.COUNTER.key(name));
  }

  /** Registers an ephemeral key with the {@link SynodLock#DEFAULT_TTL}. */
  default EphemeralKey ephemeralKey(String key, String value) {
    return ephemeralKey(key, value, SynodLock.DEFAULT_TTL);
  }

  /**
   * Registers an ephemeral key, replacing any existing value. Does not need the store to be
   * available.
   *
   * @param ttl how long the key remains after this process dies
   */
  default EphemeralKey ephemeralKey(String key, String value, Duration ttl) {
    return EphemeralKey.register(this, key, value, ttl);
  }

  /**
   * Creates a cache of all keys with a prefix. Completes when the keys are loaded, and keeps trying
   * during an outage. To stop trying, give up the result itself, for example with {@link
   * Pending#orTimeout}. Giving up a copy or a dependent stage leaves the cache to its other users.
   */
  default Pending<PrefixCache> cache(String prefix) {
    return cache(prefix, (cache, changes) -> {});
  }

  /** Like {@link #cache(String)}. The listener's first call precedes the result. */
  default Pending<PrefixCache> cache(String prefix, PrefixCache.Listener listener) {
    return PrefixCache.of(this, prefix, listener);
  }

  /** Returns a view of the keys with a prefix, whose values have one type. Sends no request. */
  default <T> TypedKeys<T> typedKeys(String prefix, ValueCodec<T> codec) {
    return new TypedKeys<>(this, prefix, codec);
  }

  /** Starts monitoring the connection to the store, without a listener. */
  default ConnectionMonitor monitor() {
    return monitor(state -> {});
  }

  /**
   * Starts monitoring the connection to the store.
   *
   * @param listener receives each new state. Calls are sequential and run on callback threads, so
   *     the listener may block
   */
  default ConnectionMonitor monitor(Consumer<ConnectionMonitor.State> listener) {
    return ConnectionMonitor.start(this, listener);
  }

  /**
   * Compacts the store's history up to and including a revision. No client can watch or read the
   * discarded changes afterwards. The result is the last compacted revision.
   */
  Pending<Long> compact(long revision);

  /**
   * Lists the cluster's members as one node knows them. This needs no quorum, so the list may lack
   * the latest change of members.
   */
  Pending<List<ClusterMember>> members();

  /**
   * Has one node poll all members, which takes about a second if a member is silent. Without a
   * quorum the verdict is {@code UNAVAILABLE}. The result fails with a {@link RefusedException} if
   * no node can answer.
   */
  Pending<HealthReport> health();

  /**
   * Returns a view of this client that adds a prefix to every key, and removes it from the keys in
   * results. The view cannot reach other keys, and its recipes are independent of the recipes in
   * other namespaces. Revisions, leases and compaction remain those of the whole store. The view
   * shares this client's connections, and is closed with it. Closing the view ends only the leases,
   * watches and recipes that were created through the view.
   *
   * @param prefix should end with a separator such as {@code /}, because the namespace {@code app}
   *     contains the keys of the namespace {@code app2}
   * @throws IllegalArgumentException if the prefix is empty
   */
  default SynodClient namespace(String prefix) {
    return new NamespacedClient(this, prefix);
  }

  /** Returns whether this client is closed or closing, or its embedded replica has stopped. */
  boolean isClosed();

  /** Like {@link #close}, but doesn't wait. */
  Pending<Void> closeAsync();

  /**
   * Closes the client and revokes its leases, which deletes their keys and releases its locks.
   * Unfinished operations are refused, except that writes that may have been sent have an unknown
   * outcome. Blocks for at most five seconds.
   *
   * <p>Each lease, lock, permit, leadership and group membership is first reported as lost. It is
   * renewed until the callbacks and listeners for that loss have returned, and then released. If
   * they take more than four seconds, it is left to expire after its TTL. Callbacks that were added
   * with the {@code Async} methods are not awaited. In a callback or a listener, use {@link
   * #closeAsync}, which does not wait for its caller.
   *
   * <p>The client waits in the same way until a lock or permit is released, if another thread has
   * acquired it with a blocking call, or if a task of {@link SynodLock#withLockAsync} or {@link
   * SynodSemaphore#withPermitAsync} holds it.
   */
  @Override
  void close();

  /** The client is an automatic module, which cannot declare its own dependencies. */
  private static void requireSlf4j() {
    try {
      Class.forName("org.slf4j.Logger");
    } catch (ClassNotFoundException e) {
      throw new IllegalStateException(
          "Synod's client needs slf4j-api. On the module path, add \"requires org.slf4j;\" to module-info.java",
          e);
    }
  }

  private static byte[] utf8(String text) {
    return text.getBytes(StandardCharsets.UTF_8);
  }
}
