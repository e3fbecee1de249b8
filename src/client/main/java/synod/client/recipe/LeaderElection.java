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
 * An office that one of several processes has at a time, with a value by which others find it.
 *
 * <pre>{@code
 * LeaderElection election = new LeaderElection(client, "primary");
 * Ownership office = election.campaign("10.0.0.1:5432").await();
 * office.lost().thenAccept(why -> stepDown());
 * }</pre>
 *
 * <p>Whoever campaigns first is elected first. Any thread may call.
 */
public final class LeaderElection {
  private final SynodClient client;
  private final String name;
  private final LockQueue line;

  /** With the ttl of {@link Lock#TTL}. */
  public LeaderElection(SynodClient client, String name) {
    this(client, name, Lock.TTL);
  }

  /**
   * @param ttl how long there is no leader if he dies, at least a second
   */
  public LeaderElection(SynodClient client, String name, Duration ttl) {
    this.client = client;
    this.name = name;
    line = new LockQueue(client, name, ttl);
  }

  /**
   * Waits until this process is elected: see {@link Lock#acquire}.
   *
   * @param value what others are told of this leader, such as its address
   */
  public Pending<Ownership> campaign(String value) {
    return line.enter(value.getBytes(StandardCharsets.UTF_8));
  }

  /** The present leader's value, and the token that it has as {@link KeyValue#createRevision}. */
  public Pending<Optional<KeyValue>> leader() {
    return line.owner();
  }

  /**
   * Tells who leads, now and whenever that changes. Who led only for a moment may be left out: what
   * has come by the time the listener returns is told as one change.
   *
   * @param listener called one call after the other, on threads of its own, so it may wait; empty
   *     if nobody leads
   * @return close it to hear no more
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
