package example;

import java.time.Duration;
import java.util.Optional;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.CompletionStage;
import javax.net.ssl.SSLContext;
import synod.client.Lease;
import synod.client.Range;
import synod.client.ReadOptions;
import synod.client.SynodClient;
import synod.client.TxnResult;
import synod.client.Watch;
import synod.client.WriteOptions;
import synod.client.WriteResult;
import synod.client.config.ClientSettings;
import synod.client.exception.RefusedException;
import synod.client.exception.UnknownOutcomeException;
import synod.client.recipe.Cache;
import synod.client.recipe.Counter;
import synod.client.recipe.LeaderElection;
import synod.client.recipe.Lock;
import synod.client.recipe.Ownership;
import synod.model.KeyValue;

/** The examples from docs/java.md, in order. */
public final class Tour {
  /**
   * @param addresses HTTP addresses of nodes, as in 127.0.0.1:8081
   */
  public static void main(String[] addresses) {
    try (SynodClient client = SynodClient.connect(ClientSettings.of(addresses))) {
      client.put("greeting", "hello").await();
      KeyValue greeting = client.get("greeting").await().found();
      System.out.println(greeting.text());

      change(client);
      past(client);
      sell(client);
      watch(client);
      lease(client);
      lock(client);
      lead(client);
      cache(client);
      long ticket = new Counter(client, "tickets").add(1).await();
      System.out.println("ticket " + ticket);
      System.out.println(later(client).toCompletableFuture().join());
    }
  }

  private static void change(SynodClient client) {
    try {
      WriteResult result = client.put("owner", "ann", WriteOptions.DEFAULT.ifAbsent()).await();
      if (result instanceof WriteResult.ConditionFailed other) {
        System.out.println("somebody was quicker, at revision " + other.modRevision());
      }
    } catch (RefusedException e) {
      System.out.println("certainly not written: " + e.getMessage());
    } catch (UnknownOutcomeException e) {
      System.out.println("perhaps written, look before you write again: " + e.getMessage());
    }
  }

  private static void past(SynodClient client) {
    long before = client.get("fruit/apple").await().revision();
    client.put("fruit/apple", "green").await();
    client.put("fruit/pear", "ripe").await();
    for (KeyValue fruit : client.range(Range.prefix("fruit/").limit(10)).await().entries()) {
      System.out.println(fruit.text());
    }
    ReadOptions then = ReadOptions.LINEARIZABLE.at(before);
    System.out.println(client.range(Range.prefix("fruit/"), then).await().entries().size());
  }

  private static void sell(SynodClient client) {
    client.put("stock", "four").await();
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
            .await();
    System.out.println(sold.succeeded() ? "sold" : "there are " + sold.steps().get(0).entry());
  }

  private static void watch(SynodClient client) {
    long seen = client.range(Range.prefix("door/")).await().revision();
    CompletableFuture<Long> opened = new CompletableFuture<>();
    try (Watch watch =
        client.watch(
            "door/",
            seen + 1,
            (changes, revision) -> changes.forEach(change -> opened.complete(change.revision())))) {
      watch.ended().exceptionally(why -> null); // a CompactedException: read the keys again
      client.put("door/front", "open").await();
      System.out.println("the door changed at revision " + opened.join());
    }
  }

  private static void lease(SynodClient client) {
    Lease lease = client.grantLease(Duration.ofSeconds(10)).await();
    client.put("workers/7", "10.0.0.7", WriteOptions.DEFAULT.withLease(lease)).await();
    lease.lost().thenAccept(why -> System.out.println("others think that we are gone: " + why));
    lease.close();
  }

  private static void lock(SynodClient client) {
    Lock lock = new Lock(client, "backup");
    try (Ownership held = lock.acquire().await()) {
      held.lost().thenAccept(why -> System.out.println("stop at once: " + why));
      System.out.println("backup with token " + held.token());
    }
    Optional<Ownership> soon = lock.tryAcquire(Duration.ofSeconds(1)).await();
    soon.ifPresent(Ownership::close);
  }

  private static void lead(SynodClient client) {
    LeaderElection election = new LeaderElection(client, "primary");
    try (Ownership leadership = election.campaign("10.0.0.1:5432").await()) {
      leadership.lost().thenAccept(why -> System.out.println("step down: " + why));
      System.out.println("leader: " + election.leader().await().map(KeyValue::text).orElse("none"));
    }
  }

  private static void cache(SynodClient client) {
    try (Cache config =
        Cache.of(
                client,
                "config/",
                (cache, changes) -> System.out.println("config at " + cache.revision()))
            .await()) {
      WriteResult written = client.put("config/colour", "blue").await();
      config.await(((WriteResult.Applied) written).revision()).await();
      System.out.println(config.get("config/colour").map(KeyValue::text).orElse("none"));
    }
  }

  private static CompletionStage<String> later(SynodClient client) {
    return client
        .get("greeting")
        .thenCompose(read -> client.put("copy", read.found().text()))
        .thenApplyAsync(written -> client.get("copy").await().found().text());
  }

  static ClientSettings secured(SSLContext trust, String token) {
    return ClientSettings.builder().address("10.0.0.1:8080").tls(trust).token(token).build();
  }
}
