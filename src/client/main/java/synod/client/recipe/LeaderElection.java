package synod.client.recipe;

import java.nio.charset.StandardCharsets;
import java.time.Duration;
import java.util.Comparator;
import java.util.Optional;
import java.util.concurrent.atomic.AtomicReference;
import java.util.function.Consumer;
import synod.client.Pending;
import synod.client.SynodClient;
import synod.model.KeyValue;

/**
 * Elects one leader among several processes. The leader publishes a value, such as its address.
 *
 * <pre>{@code
 * LeaderElection election = new LeaderElection(client, "primary");
 * Ownership leadership = election.campaign("10.0.0.1:5432").await();
 * leadership.lost().thenAccept(why -> stepDown());
 * }</pre>
 *
 * <p>Candidates are elected in the order in which they campaign. Thread-safe.
 */
public final class LeaderElection {
  private final SynodClient client;
  private final String name;
  private final LockQueue queue;

  /** Creates an election with the default TTL, {@link Lock#TTL}. */
  public LeaderElection(SynodClient client, String name) {
    this(client, name, Lock.TTL);
  }

  /**
   * Creates an election.
   *
   * @param ttl how long the election may be without a leader after the leader dies; at least one
   *     second
   */
  public LeaderElection(SynodClient client, String name, Duration ttl) {
    this.client = client;
    this.name = name;
    queue = new LockQueue(client, name, ttl);
  }

  /**
   * Completes when this process is elected. Cancellation and errors are as for {@link
   * Lock#acquire}.
   *
   * @param value the value to publish as leader, such as this process's address
   */
  public Pending<Ownership> campaign(String value) {
    return queue.enter(value.getBytes(StandardCharsets.UTF_8));
  }

  /** Reads the current leader's entry. Its {@link KeyValue#createRevision} is the fencing token. */
  public Pending<Optional<KeyValue>> leader() {
    return queue.owner();
  }

  /**
   * Reports the current leader and later leader changes. A short-lived leader may be skipped,
   * because changes that occur while the listener runs are merged into one call.
   *
   * @param listener receives the leader's entry, or empty if there is no leader. Calls are
   *     sequential and run on callback threads, so the listener may block
   * @return the underlying cache; close it to stop observing
   */
  public Pending<Cache> observe(Consumer<Optional<KeyValue>> listener) {
    AtomicReference<Optional<KeyValue>> last = new AtomicReference<>();
    return Cache.of(
        client,
        name + "/",
        (cache, changes) -> {
          Optional<KeyValue> leader =
              cache.entries().values().stream()
                  .min(Comparator.comparingLong(KeyValue::createRevision));
          if (!leader.equals(last.getAndSet(leader))) {
            listener.accept(leader);
          }
        });
  }
}
