package synod.server.client;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import java.lang.reflect.InvocationHandler;
import java.lang.reflect.Proxy;
import java.time.Duration;
import java.time.temporal.ChronoUnit;
import java.util.List;
import java.util.concurrent.atomic.AtomicInteger;
import org.junit.jupiter.api.Test;
import synod.client.ForwardingClient;
import synod.client.GroupMembership;
import synod.client.LeaderElection;
import synod.client.Ownership;
import synod.client.Pending;
import synod.client.ReadOptions;
import synod.client.SynodClient;
import synod.client.Txn;
import synod.client.WriteOptions;
import synod.client.WriteResult;
import synod.client.access.InternalClient;

/** Tests the names and limits of recipes, and recipes on decorated clients. */
class RecipeNamesIT extends RecipeFixture {

  @Test
  void aWriteIsFencedByALockOfAnotherNamespace() throws Exception {
    SynodClient locks = new ForwardingClient(client.namespace("fence/")) {}.namespace("locks/");
    SynodClient data = client.namespace("fence/data/");
    Ownership first = locks.lock("a", LONG_TTL).acquire();
    Txn fenced = data.transaction().ifHeld(first).put("k", "v");
    assertThat(get(fenced.commit()).succeeded()).isTrue();
    first.close();

    // The successor reuses the lease, so only the revision distinguishes the two keys.
    try (Ownership second = locks.lock("a", LONG_TTL).acquire()) {
      assertThat(get(fenced.commit()).succeeded()).isFalse();
      assertThat(get(client.transaction().ifHeld(second).commit()).succeeded()).isTrue();
    }
  }

  @Test
  void anEndlessTimeoutIsAccepted() throws Exception {
    Duration endless = ChronoUnit.FOREVER.getDuration();

    get(client.put("endless", "value", WriteOptions.DEFAULT.withTimeout(endless)));

    assertThat(get(client.get("endless", ReadOptions.LINEARIZABLE.withTimeout(endless))).text())
        .hasValue("value");
  }

  @Test
  void unusableNamesAndAnEndlessTtlAreRejected() {
    assertThatThrownBy(() -> client.lock("")).hasMessageContaining("the lock is empty");
    assertThatThrownBy(() -> client.election("")).hasMessageContaining("the election is empty");
    assertThatThrownBy(() -> client.group("g").join("")).hasMessageContaining("of g is empty");
    assertThatThrownBy(() -> client.counter("x".repeat(901))).hasMessageContaining("901 bytes");
    assertThatThrownBy(() -> client.semaphore("\ud800", 1)).hasMessageContaining("surrogate");
    assertThatThrownBy(() -> client.etcdLock("_synod")).hasMessageContaining("reserved");
    assertThatThrownBy(() -> client.lock("endless", Duration.ofSeconds(Long.MAX_VALUE)))
        .hasMessageContaining("at most 285 years");
    assertThatThrownBy(() -> client.lock("brief", Duration.ofMillis(500)))
        .hasMessageStartingWith("the TTL of 500 ms is too short");
  }

  @Test
  void recipesOfDifferentKindsOrNamesAreIndependent() throws Exception {
    client.put("orders/last", "two chairs").block();
    for (String name : List.of("orders/cart", "orders%2Fcart", "orders/read", "orders")) {
      assertThat(client.lock(name).tryAcquire()).as(name).isPresent();
    }
    assertThat(client.semaphore("orders", 1).tryAcquire()).isPresent();
    assertThat(get(client.counter("orders").add(1))).isEqualTo(1);
    try (GroupMembership group = client.group("orders").join("ann");
        LeaderElection election = client.election("orders").start()) {
      assertThat(get(group.ready()).members()).hasSize(1);
      assertThat(election.awaitLeadership(Duration.ofSeconds(20))).isPresent();
    }
    // As in etcdctl, every key under the name is a request.
    assertThat(client.etcdLock("orders").tryAcquire()).isEmpty();
  }

  @Test
  void recipesWorkThroughADecorator() throws Exception {
    AtomicInteger deletes = new AtomicInteger();
    SynodClient counting =
        new ForwardingClient(client) {
          @Override
          public Pending<WriteResult> delete(byte[] key, WriteOptions options) {
            deletes.incrementAndGet();
            return super.delete(key, options);
          }
        };

    counting.lock("decorated").acquire().close();

    assertThat(deletes).hasValue(1);
  }

  @Test
  void recipesWorkThroughADecoratorOfAProxy() throws Exception {
    InvocationHandler toClient = (proxy, method, arguments) -> method.invoke(client, arguments);
    Class<?>[] types = {SynodClient.class};
    var proxy = (SynodClient) Proxy.newProxyInstance(getClass().getClassLoader(), types, toClient);
    SynodClient decorator = new ForwardingClient(proxy) {};

    assertThat(InternalClient.isMock(decorator)).isFalse();
    try (Ownership held = decorator.lock("proxied").acquire()) {
      assertThat(held.isHeld()).isTrue();
      assertThat(client.lock("proxied").tryAcquire()).isEmpty();
    }
  }

  @Test
  void aThreadReentersALockThroughAnEqualNamespace() {
    client.namespace("tenant/").lock("again").lock();

    assertThat(client.namespace("tenant/").lock("again").tryLock()).isTrue();
    assertThat(client.namespace("other/").lock("again").getHoldCount()).isZero();
    client.namespace("tenant/").lock("again").unlock();
    client.namespace("tenant/").lock("again").unlock();
    assertThat(keys("tenant/")).isZero();
  }
}
