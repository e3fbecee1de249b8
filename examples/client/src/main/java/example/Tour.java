package example;

import java.nio.file.Path;
import java.time.Duration;
import java.time.Instant;
import java.util.List;
import java.util.Optional;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.CompletionStage;
import java.util.concurrent.CountDownLatch;
import java.util.concurrent.TimeUnit;
import synod.client.ConnectionMonitor;
import synod.client.EphemeralKey;
import synod.client.GroupMember;
import synod.client.GroupMembership;
import synod.client.GroupView;
import synod.client.LeaderElection;
import synod.client.Lease;
import synod.client.Ownership;
import synod.client.Permit;
import synod.client.PrefixCache;
import synod.client.RangeQuery;
import synod.client.ReadOptions;
import synod.client.SynodClient;
import synod.client.SynodLock;
import synod.client.SynodReadWriteLock;
import synod.client.SynodSemaphore;
import synod.client.TxnResult;
import synod.client.TypedCache;
import synod.client.TypedKeys;
import synod.client.TypedValue;
import synod.client.ValueCodec;
import synod.client.Watch;
import synod.client.WatchQuery;
import synod.client.WriteOptions;
import synod.client.WriteResult;
import synod.client.config.ClientSettings;
import synod.client.exception.RefusedException;
import synod.client.exception.UnknownOutcomeException;
import synod.model.HealthReport;
import synod.model.KeyChange;
import synod.model.KeyValue;
import synod.model.LossReason;

/** A tour of the client, which includes the examples from docs/develop/java.md. */
public final class Tour {
  /**
   * @param addresses HTTP addresses of nodes, as in 127.0.0.1:8081
   */
  public static void main(String[] addresses) throws InterruptedException {
    try (SynodClient client = SynodClient.connect(addresses)) {
      client.put("greeting", "hello").block();
      Optional<String> greeting = client.get("greeting").block().text();
      System.out.println(greeting.orElse("none"));

      change(client);
      past(client);
      sell(client);
      watch(client);
      lock(client);
      share(client);
      lead(client);
      group(client);
      register(client);
      typed(client);
      configure(client);
      cache(client);
      health(client);
      long ticket = client.counter("tickets").add(1).block();
      System.out.println("ticket " + ticket);
      System.out.println(later(client).toCompletableFuture().join());
    }
  }

  private static void change(SynodClient client) {
    try {
      WriteResult result = client.putIfAbsent("owner", "ann").block();
      if (!result.isApplied()) {
        System.out.println("somebody was quicker, at revision " + result.revision());
      }
    } catch (RefusedException e) {
      System.out.println("certainly not written: " + e.getMessage());
    } catch (UnknownOutcomeException e) {
      System.out.println("perhaps written, look before you write again: " + e.getMessage());
    }
  }

  private static void past(SynodClient client) {
    long before = client.get("fruit/apple").block().revision();
    client.put("fruit/apple", "green").block();
    client.put("fruit/pear", "ripe").block();
    for (KeyValue fruit : client.range(RangeQuery.prefix("fruit/").limit(10)).block().entries()) {
      System.out.println(fruit.text());
    }
    ReadOptions then = ReadOptions.LINEARIZABLE.at(before);
    System.out.println(client.range(RangeQuery.prefix("fruit/"), then).block().entries().size());
  }

  private static void sell(SynodClient client) {
    client.put("stock", "four").block();
    TxnResult sold =
        client
            .transaction()
            .ifValue("stock", "four")
            .ifAbsent("order/7")
            .put("stock", "three")
            .put("order/7", "ann")
            .orElse()
            .get("stock")
            .commit()
            .block();
    System.out.println(sold.succeeded() ? "sold" : "there are " + sold.steps().get(0).entry());
  }

  private static void watch(SynodClient client) {
    CompletableFuture<KeyChange> opened = new CompletableFuture<>();
    WatchQuery doors = WatchQuery.prefix("door/").withPrevious();
    try (Watch watch = client.watchEach(doors, opened::complete)) {
      watch.started().block();
      client.put("door/front", "open").block();
      System.out.println("the door changed at revision " + opened.join().revision());
    }
  }

  private static void lock(SynodClient client) throws InterruptedException {
    SynodLock lock = client.lock("backup");
    lock.withLock(
        held -> {
          held.lost().thenAccept(why -> System.out.println("stop at once: " + why));
          System.out.println("backup with token " + held.token());
        });

    try (Ownership held = lock.acquire()) {
      TxnResult fenced =
          client.transaction().ifHeld(held).put("backup/state", "done").commit().block();
      System.out.println(fenced.succeeded() ? "recorded" : "the lock was lost");
    }

    CompletableFuture<WriteResult> written =
        lock.withLockAsync(held -> client.put("backup/state", "verified"))
            .orTimeout(10, TimeUnit.SECONDS);
    written.join();
  }

  private static void share(SynodClient client) throws InterruptedException {
    SynodReadWriteLock catalog = client.readWriteLock("catalog");
    SynodSemaphore exports = client.semaphore("exports", 3);
    try (Permit permit = exports.acquire();
        Ownership reading = catalog.readLock().acquire()) {
      System.out.println("exporting: " + (permit.isHeld() && reading.isHeld()));
    }
  }

  private static void lead(SynodClient client) throws InterruptedException {
    CountDownLatch leading = new CountDownLatch(1);
    LeaderElection.Listener listener =
        new LeaderElection.Listener() {
          @Override
          public void elected(Ownership leadership) {
            System.out.println("leading with token " + leadership.token());
            leading.countDown();
          }

          @Override
          public void revoked(LossReason reason) {
            System.out.println("stepping down: " + reason);
          }
        };
    LeaderElection election =
        client.election("primary").value("10.0.0.1:5432").listener(listener).start();
    leading.await();
    election.close();
  }

  private static void group(SynodClient client) {
    try (GroupMembership group =
        client
            .group("billing")
            .payload("10.0.0.7:8080")
            .listener(view -> System.out.println("shard 5 is mine: " + owns(view, 5)))
            .join("worker-7")) {
      System.out.println(group.ready().block().members());
    }
  }

  static boolean owns(GroupView view, int shard) {
    List<GroupMember> all = view.members();
    return view.self().filter(self -> all.indexOf(self) == shard % all.size()).isPresent();
  }

  private static void register(SynodClient client) {
    EphemeralKey registration = client.ephemeralKey("workers/7", "10.0.0.7");
    ConnectionMonitor monitor = client.monitor(System.out::println);
    registration.registered().block();
    registration.close();
    monitor.close();

    Lease lease = client.grantLease(Duration.ofSeconds(5)).block();
    client.put("offer", "today only", WriteOptions.DEFAULT.withLease(lease)).block();
    lease.stopRenewing(); // the key expires within about 5 s
  }

  private static void typed(SynodClient client) {
    TypedKeys<Instant> runs =
        client.typedKeys("runs/", ValueCodec.ofText(Instant::toString, Instant::parse));
    runs.put("backup", Instant.now()).block();
    Optional<Instant> last = runs.get("backup").block();
    System.out.println("last backup: " + last.orElseThrow());
    TypedValue<Instant> read = runs.getEntry("backup").block().orElseThrow();
    runs.compareAndSet("backup", read.modRevision(), Instant.now()).block();
  }

  private static void configure(SynodClient client) {
    TypedKeys<Integer> limits =
        client.typedKeys("limits/", ValueCodec.ofText(Object::toString, Integer::valueOf));
    try (TypedCache<Integer> config = limits.cache(TypedCache.OnBadValue.KEEP_LAST).block()) {
      limits.put("uploads", 20).block();
      long mistyped = client.put("limits/uploads", "2o").block().revision();
      config.reached(mistyped).block();
      System.out.println("uploads: " + config.get("uploads").orElse(10)); // still 20
      System.out.println("bad values: " + config.getAll().badValues().keySet());
    }
  }

  private static void cache(SynodClient client) {
    try (PrefixCache config =
        client
            .cache(
                "config/", (cache, changes) -> System.out.println("config at " + cache.revision()))
            .block()) {
      long written = client.put("config/colour", "blue").block().revision();
      config.reached(written).block();
      System.out.println(config.get("config/colour").map(KeyValue::text).orElse("none"));
    }
  }

  private static void health(SynodClient client) {
    client.members().block().forEach(member -> System.out.println(member.name()));
    HealthReport health = client.health().block();
    System.out.println(health.verdict() + ", tolerates " + health.failuresTolerated());
    health.findings().forEach(found -> System.out.println(found.problem() + " " + found.action()));
  }

  private static CompletionStage<String> later(SynodClient client) {
    return client
        .get("greeting")
        .thenCompose(read -> client.put("copy", read.text().orElseThrow()))
        .thenApply(written -> client.get("copy").block().text().orElseThrow());
  }

  static ClientSettings secured(Path ca, String token) {
    return ClientSettings.builder().address("10.0.0.1:2379").tls(ca).token(token).build();
  }
}
