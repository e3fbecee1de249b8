package synod.spring;

import static java.nio.charset.StandardCharsets.UTF_8;

import java.time.Instant;
import java.util.Optional;
import net.javacrumbs.shedlock.core.AbstractSimpleLock;
import net.javacrumbs.shedlock.core.ClockProvider;
import net.javacrumbs.shedlock.core.ExtensibleLockProvider;
import net.javacrumbs.shedlock.core.LockConfiguration;
import net.javacrumbs.shedlock.core.SimpleLock;
import synod.client.SynodClient;
import synod.client.WriteOptions;
import synod.client.WriteResult;
import synod.model.KeyValue;
import synod.spring.key.KeyNames;

/**
 * A ShedLock lock provider backed by Synod. A lock is one key whose value is the time at which the
 * lock expires. Every change is a compare-and-set, so a task that overran {@code lockAtMostFor}
 * cannot release its successor's lock. As ShedLock requires, the instances' clocks must be
 * synchronized.
 *
 * <p>Thread-safe. Calls block for at most two request timeouts. If the store is unavailable, they
 * throw the client's exception and the task does not run.
 */
public final class SynodLockProvider implements ExtensibleLockProvider {
  private final SynodClient client;
  private final String prefix;

  /**
   * Creates a provider. Providers with the same prefix share their locks.
   *
   * @param prefix the prefix of the locks' keys
   */
  public SynodLockProvider(SynodClient client, String prefix) {
    this.client = client;
    this.prefix = prefix;
  }

  @Override
  public Optional<SimpleLock> lock(LockConfiguration configuration) {
    String key = KeyNames.key(prefix, configuration.getName());
    Optional<KeyValue> existing = client.get(key).block().entry();
    if (existing.isPresent() && isFuture(Instant.parse(existing.get().text()))) {
      return Optional.empty();
    }
    return replace(key, existing.map(KeyValue::modRevision).orElse(0L), configuration);
  }

  /** Takes the lock if its key still has the given revision, which is 0 for an absent key. */
  private Optional<SimpleLock> replace(String key, long revision, LockConfiguration configuration) {
    String expiry = configuration.getLockAtMostUntil().toString();
    WriteResult taken = client.compareAndSet(key, revision, expiry).block();
    return taken.isApplied()
        ? Optional.of(new Held(key, taken.revision(), configuration))
        : Optional.empty();
  }

  private static boolean isFuture(Instant time) {
    return time.isAfter(ClockProvider.now());
  }

  /** An acquired lock, which remains valid as long as the revision of its key is unchanged. */
  private final class Held extends AbstractSimpleLock {
    private final String key;
    private final long revision;

    Held(String key, long revision, LockConfiguration configuration) {
      super(configuration);
      this.key = key;
      this.revision = revision;
    }

    @Override
    protected void doUnlock() {
      Instant earliest = lockConfiguration.getLockAtLeastUntil();
      if (isFuture(earliest)) {
        client.compareAndSet(key, revision, earliest.toString()).block();
      } else {
        client.delete(key.getBytes(UTF_8), WriteOptions.DEFAULT.ifRevision(revision)).block();
      }
    }

    @Override
    protected Optional<SimpleLock> doExtend(LockConfiguration extended) {
      return isFuture(lockConfiguration.getLockAtMostUntil())
          ? replace(key, revision, extended)
          : Optional.empty();
    }
  }
}
