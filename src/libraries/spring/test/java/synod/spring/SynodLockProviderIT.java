package synod.spring;

import static org.assertj.core.api.Assertions.assertThat;

import java.time.Duration;
import java.time.Instant;
import java.util.Optional;
import java.util.UUID;
import java.util.concurrent.ExecutionException;
import net.javacrumbs.shedlock.core.ExtensibleLockProvider;
import net.javacrumbs.shedlock.core.LockConfiguration;
import net.javacrumbs.shedlock.core.SimpleLock;
import net.javacrumbs.shedlock.test.support.AbstractExtensibleLockProviderIntegrationTest;
import org.junit.jupiter.api.AfterAll;
import org.junit.jupiter.api.BeforeAll;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import synod.client.SynodClient;
import synod.junit.SynodCluster;

/** Runs ShedLock's own test kit for lock providers. */
class SynodLockProviderIT extends AbstractExtensibleLockProviderIntegrationTest {
  private static SynodCluster cluster;
  private static SynodClient client;

  private final String prefix = UUID.randomUUID() + "/";

  @BeforeAll
  static void start() throws InterruptedException {
    cluster = SynodCluster.start(1);
    client = cluster.client();
  }

  @AfterAll
  static void stop() {
    client.close();
    cluster.close();
  }

  @Override
  protected ExtensibleLockProvider getLockProvider() {
    return new SynodLockProvider(client, prefix);
  }

  @Override
  protected void assertLocked(String name) {
    assertThat(unexpired(name)).isPresent();
  }

  @Override
  protected void assertUnlocked(String name) {
    assertThat(unexpired(name)).isEmpty();
  }

  private Optional<Instant> unexpired(String name) {
    return client
        .get(prefix + name)
        .block()
        .text()
        .map(Instant::parse)
        .filter(Instant.now()::isBefore);
  }

  /** This is the only slow test of the kit. */
  @Test
  @Tag("nightly")
  @Override
  public void fuzzTestShouldPass() throws ExecutionException, InterruptedException {
    super.fuzzTestShouldPass();
  }

  @Test
  void aTaskThatOverranDoesNotReleaseItsSuccessorsLock() {
    Instant longAgo = Instant.now().minusSeconds(60);
    LockConfiguration expired =
        new LockConfiguration(longAgo, LOCK_NAME1, Duration.ofSeconds(1), Duration.ZERO);
    SimpleLock overran = getLockProvider().lock(expired).orElseThrow();
    assertThat(getLockProvider().lock(lockConfig(LOCK_NAME1))).isPresent();

    overran.unlock();

    assertLocked(LOCK_NAME1);
  }
}
