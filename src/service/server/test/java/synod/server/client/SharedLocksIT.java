package synod.server.client;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;
import static synod.model.recipe.RecipeKind.LOCK;
import static synod.model.recipe.RecipeKind.SEMAPHORE;

import java.util.concurrent.Future;
import org.junit.jupiter.api.Test;
import synod.client.Ownership;
import synod.client.Pending;
import synod.client.Permit;
import synod.client.SynodReadWriteLock;
import synod.client.SynodSemaphore;

/** Tests read-write locks and semaphores. */
class SharedLocksIT extends RecipeFixture {

  @Test
  void readersShareALockAndDoNotOvertakeAWaitingWriter() throws Exception {
    SynodReadWriteLock lock = client.readWriteLock("shared", LONG_TTL);
    Ownership first = lock.readLock().acquire();
    Ownership second = lock.readLock().tryAcquire().orElseThrow();
    Future<Ownership> writer = threads.submit(client.lock("shared", LONG_TTL)::acquire);
    awaitKeys(LOCK.prefix("shared"), 3);
    Future<Ownership> late = threads.submit(lock.readLock()::acquire);
    awaitKeys(LOCK.prefix("shared"), 4);

    second.close();
    assertThat(lock.readLock().tryAcquire()).isEmpty();
    assertThat(writer).isNotDone();
    first.close();
    assertThat(get(writer).token()).isGreaterThan(second.token());
    assertThat(late).isNotDone();
    get(writer).close();
    get(late).close();
  }

  @Test
  void aWriterMayReadButAReaderCannotUpgrade() throws Exception {
    SynodReadWriteLock lock = client.readWriteLock("upgrade", LONG_TTL);
    lock.writeLock().lock();
    lock.readLock().lock();
    lock.writeLock().unlock();

    assertThat(onOtherThread(lock.writeLock()::tryLock)).isFalse();
    lock.readLock().tryAcquire().orElseThrow().close();
    assertThatThrownBy(lock.writeLock()::lock).hasMessageContaining("cannot be upgraded");
    assertThatThrownBy(lock.writeLock()::acquire).hasMessageContaining("would wait for itself");
    assertThatThrownBy(lock.writeLock()::unlock).isInstanceOf(IllegalMonitorStateException.class);
    lock.readLock().unlock();
    assertThat(onOtherThread(lock.writeLock()::tryLock)).isTrue();
  }

  @Test
  void anyReleasedPermitGoesToTheFirstWaiter() throws Exception {
    SynodSemaphore semaphore = client.semaphore("permits", 2, LONG_TTL);
    Permit oldest = semaphore.acquire();
    Permit newest = semaphore.tryAcquire().orElseThrow();
    assertThat(semaphore.tryAcquire()).isEmpty();
    // A process with a newer configuration has one more permit.
    client.semaphore("permits", 3).tryAcquire().orElseThrow().close();
    Future<Permit> first = threads.submit(semaphore::acquire);
    awaitKeys(SEMAPHORE.prefix("permits"), 3);
    Future<Permit> second = threads.submit(semaphore::acquire);
    awaitKeys(SEMAPHORE.prefix("permits"), 4);

    oldest.close();
    assertThatThrownBy(oldest::release).hasMessageContaining("already released");
    Permit third = get(first);
    assertThat(second).isNotDone();
    third.close();
    get(second).close();
    newest.close();
  }

  @Test
  void aDowngradeAdmitsEarlierReadersButNoWriter() throws Exception {
    SynodReadWriteLock lock = client.readWriteLock("downgrade", LONG_TTL);
    Ownership first = lock.writeLock().acquire();
    assertThatThrownBy(lock.readLock()::acquire).hasMessageContaining("downgrade or release");
    Pending<Ownership> reader = lock.readLock().acquireAsync();
    awaitKeys(LOCK.prefix("downgrade"), 2);
    Pending<Ownership> writer = lock.writeLock().acquireAsync();
    awaitKeys(LOCK.prefix("downgrade"), 3);
    assertThat(reader).isNotDone();

    get(lock.downgrade(first));
    get(reader).close();
    assertThatThrownBy(lock.writeLock()::acquire).hasMessageContaining("cannot be upgraded");
    assertThatThrownBy(lock.writeLock()::lock).hasMessageContaining("cannot be upgraded");
    assertThat(lock.readLock().tryAcquire()).isEmpty();
    assertThat(writer).isNotDone();
    first.close();
    get(writer).close();
    lock.writeLock().acquire().close();
  }
}
