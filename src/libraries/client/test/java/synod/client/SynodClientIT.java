package synod.client;

import static java.nio.charset.StandardCharsets.UTF_8;
import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import com.sun.net.httpserver.HttpServer;
import java.net.InetAddress;
import java.net.InetSocketAddress;
import java.net.ServerSocket;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import java.util.Optional;
import java.util.Random;
import java.util.Set;
import java.util.concurrent.BlockingQueue;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.CompletionException;
import java.util.concurrent.CompletionStage;
import java.util.concurrent.ConcurrentHashMap;
import java.util.concurrent.CountDownLatch;
import java.util.concurrent.ExecutionException;
import java.util.concurrent.LinkedBlockingQueue;
import java.util.concurrent.TimeUnit;
import java.util.concurrent.TimeoutException;
import java.util.concurrent.atomic.AtomicInteger;
import java.util.stream.IntStream;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.Test;
import synod.client.config.ClientSettings;
import synod.client.config.ClientSettings.Failover;
import synod.client.exception.RefusedException;
import synod.client.exception.UnknownOutcomeException;
import synod.model.KeyValue;
import synod.model.Reason;
import synod.model.internal.RequestLimits;
import synod.testsupport.RemoteGateway;

/** Tests the client against simulated nodes over real connections. */
class SynodClientIT {
  private final List<AutoCloseable> opened = new ArrayList<>();
  private final BlockingQueue<Failover> failovers = new LinkedBlockingQueue<>();

  @AfterEach
  void close() throws Exception {
    for (int i = opened.size() - 1; i >= 0; i--) {
      opened.get(i).close();
    }
  }

  private <T extends AutoCloseable> T open(T resource) {
    opened.add(resource);
    return resource;
  }

  private ClientSettings settings(int... ports) {
    ClientSettings.Builder builder = ClientSettings.builder().failoverListener(failovers::add);
    for (int port : ports) {
      builder.node("n" + port, "127.0.0.1", port);
    }
    return builder.build();
  }

  private static <T> T get(CompletionStage<T> stage)
      throws InterruptedException, ExecutionException, TimeoutException {
    return stage.toCompletableFuture().get(20, TimeUnit.SECONDS);
  }

  private static byte[] bytes(String text) {
    return text.getBytes(UTF_8);
  }

  @Test
  void everyOperationReturnsItsResult() throws Exception {
    SynodClient client = open(SynodClient.connect(settings(open(RemoteGateway.store()).port())));

    assertThat(get(client.put("a", "1"))).isEqualTo(WriteResult.applied(1, 1, Optional.empty()));
    KeyValue first = new KeyValue(bytes("a"), bytes("1"), 1, 1, 1, 0);
    assertThat(get(client.get("a"))).isEqualTo(new GetResult(Optional.of(first), 1));
    assertThat(get(client.get("b")).entry()).isEmpty();

    assertThat(get(client.put(bytes("a"), bytes("2"), WriteOptions.DEFAULT.withPrevious())))
        .isEqualTo(WriteResult.applied(2, 2, Optional.of(first)));
    assertThat(get(client.compareAndSet("a", 1, "3"))).isEqualTo(WriteResult.conditionFailed(2));
    assertThat(get(client.compareAndSet("a", 2, "3")).isApplied()).isTrue();
    assertThat(get(client.compareAndSet("a", 0, "4"))).isEqualTo(WriteResult.conditionFailed(3));
    assertThat(get(client.compareAndSet("b", 0, "5")).isApplied()).isTrue();

    assertThat(get(client.delete("b")).isApplied()).isTrue();
    assertThat(get(client.delete("b"))).isEqualTo(WriteResult.notFound());
  }

  @Test
  void aThousandConcurrentOperationsAllComplete() throws Exception {
    RemoteGateway gateway = open(RemoteGateway.store());
    SynodClient client = open(SynodClient.connect(settings(gateway.port())));
    List<CompletableFuture<WriteResult>> puts = new ArrayList<>();
    for (int i = 0; i < 1000; i++) {
      puts.add(client.put("key-" + i, "value").toCompletableFuture());
    }
    get(CompletableFuture.allOf(puts.toArray(CompletableFuture[]::new)));
    assertThat(puts).allSatisfy(put -> assertThat(put.join().isApplied()).isTrue());
    assertThat(get(client.get("key-999")).revision()).isEqualTo(1000);
  }

  @Test
  void maximumSizeValuesAreWrittenAndRead() throws Exception {
    SynodClient client = open(SynodClient.connect(settings(open(RemoteGateway.store()).port())));
    byte[] value = new byte[RequestLimits.DEFAULT_BYTES];
    new Random(1).nextBytes(value);
    List<CompletableFuture<WriteResult>> puts = new ArrayList<>();
    for (int i = 0; i < 8; i++) {
      puts.add(client.put(bytes("large-" + i), value).toCompletableFuture());
    }
    get(CompletableFuture.allOf(puts.toArray(CompletableFuture[]::new)));
    List<Pending<GetResult>> reads =
        IntStream.range(0, 8).mapToObj(i -> client.get("large-" + i)).toList();
    for (Pending<GetResult> read : reads) {
      assertThat(get(read).entry().orElseThrow().value()).isEqualTo(value);
    }
  }

  @Test
  void anInvalidHostIsRefusedByName() {
    ClientSettings.Builder settings = ClientSettings.builder();

    assertThatThrownBy(() -> settings.node("n1", "127.0.0.1:80", 1))
        .hasMessage("the host of node n1 cannot be \"127.0.0.1:80\"");
    assertThat(settings.node("n1", "[::1]", 1).build().nodes().get(0).host()).isEqualTo("::1");
  }

  @Test
  void aClientSkipsUnreachableAndSilentNodes() throws Exception {
    RemoteGateway silent = open(RemoteGateway.silent());
    RemoteGateway store = open(RemoteGateway.store());
    int away; // Chosen last, so that no gateway can get the same port.
    try (ServerSocket socket = new ServerSocket(0, 1, InetAddress.getLoopbackAddress())) {
      away = socket.getLocalPort();
    }
    SynodClient client = open(SynodClient.connect(settings(away, silent.port(), store.port())));
    assertThat(get(client.put("a", "1")).isApplied()).isTrue();
  }

  @Test
  void aClientFailsOverWhenItsNodeDiesAndReportsIt() throws Exception {
    RemoteGateway first = RemoteGateway.store();
    RemoteGateway second = RemoteGateway.store();
    opened.addAll(List.of(first, second));
    SynodClient client = open(SynodClient.connect(settings(first.port(), second.port())));
    // If connecting is slow, the first request may be sent to both nodes.
    int firsts;
    int seconds;
    do {
      firsts = first.requests.get();
      seconds = second.requests.get();
      get(client.put("a", "1"));
      firsts = first.requests.get() - firsts;
      seconds = second.requests.get() - seconds;
    } while (firsts > 0 && seconds > 0);
    failovers.clear();
    RemoteGateway used = firsts > 0 ? first : second;
    RemoteGateway other = used == first ? second : first;

    String from = "n" + used.port();
    used.close();
    assertThat(get(client.put("a", "2")).isApplied()).isTrue();
    assertThat(failovers.poll(20, TimeUnit.SECONDS))
        .satisfies(failover -> assertThat(failover.from()).isEqualTo(from))
        .satisfies(failover -> assertThat(failover.to()).isEqualTo("n" + other.port()));
    assertThat(failovers).isEmpty();
  }

  @Test
  void eachErrorHasItsOwnExceptionType() throws Exception {
    RemoteGateway silent = open(RemoteGateway.silent());
    SynodClient client = open(SynodClient.connect(settings(silent.port())));
    Duration soon = Duration.ofMillis(200);
    assertThatThrownBy(
            () -> get(client.put(bytes("a"), bytes("1"), WriteOptions.DEFAULT.withTimeout(soon))))
        .hasCauseInstanceOf(RefusedException.class)
        .hasMessageContaining("no node has answered");
    assertThatThrownBy(() -> get(client.put(new byte[0], bytes("1"))))
        .cause()
        .isInstanceOfSatisfying(
            RefusedException.class, e -> assertThat(e.reason()).isEqualTo(Reason.INVALID))
        .hasMessageContaining("key");

    SynodClient unknown = open(SynodClient.connect(settings(open(RemoteGateway.mute()).port())));
    get(unknown.get("a"));
    WriteOptions later = WriteOptions.DEFAULT.withTimeout(Duration.ofSeconds(2));
    assertThatThrownBy(() -> get(unknown.put(bytes("a"), bytes("1"), later)))
        .hasCauseInstanceOf(UnknownOutcomeException.class);
  }

  @Test
  void aClosedClientCompletesEveryOperation() {
    SynodClient client = SynodClient.connect(settings(open(RemoteGateway.silent()).port()));
    CompletableFuture<GetResult> pending = client.get("a").toCompletableFuture();
    client.close();
    assertThatThrownBy(pending::join)
        .isInstanceOf(CompletionException.class)
        .hasCauseInstanceOf(RefusedException.class);
    assertThatThrownBy(client.get("a").toCompletableFuture()::join)
        .cause()
        .isInstanceOfSatisfying(
            RefusedException.class, e -> assertThat(e.reason()).isEqualTo(Reason.CLOSED));
  }

  @Test
  void aClientKeepsWorkingAfterItsListenerThrows() throws Exception {
    RemoteGateway first = open(RemoteGateway.store());
    RemoteGateway second = open(RemoteGateway.store());
    ClientSettings settings =
        ClientSettings.builder()
            .node("a", "127.0.0.1", first.port())
            .node("b", "127.0.0.1", second.port())
            .failoverListener(
                failover -> {
                  throw new IllegalStateException("the application's own mistake");
                })
            .build();
    SynodClient client = open(SynodClient.connect(settings));
    get(client.get("a"));
    (first.requests.get() > 0 ? first : second).close();
    assertThat(get(client.get("a")).entry()).isEmpty();
    assertThat(get(client.put("a", "1")).isApplied()).isTrue();
  }

  @Test
  void closingWaitsForTheFailoverListener() throws Exception {
    RemoteGateway first = open(RemoteGateway.store());
    RemoteGateway second = open(RemoteGateway.store());
    CompletableFuture<Void> proceed = new CompletableFuture<>();
    ClientSettings settings =
        ClientSettings.builder()
            .node("a", "127.0.0.1", first.port())
            .node("b", "127.0.0.1", second.port())
            .failoverListener(failover -> proceed.join())
            .build();
    SynodClient client = open(SynodClient.connect(settings));
    get(client.get("a"));
    (first.requests.get() > 0 ? first : second).close();
    get(client.get("a"));

    CompletableFuture<Void> closed = client.closeAsync().toCompletableFuture();

    try {
      assertThat(closed).failsWithin(Duration.ofMillis(200));
    } finally {
      proceed.complete(null);
    }
    get(closed);
  }

  @Test
  void blockedCallbacksStopNeitherTheClientNorOtherCallbacks() throws Exception {
    SynodClient client = open(SynodClient.connect(settings(open(RemoteGateway.store()).port())));
    CountDownLatch blocked = new CountDownLatch(50);
    CompletableFuture<Void> proceed = new CompletableFuture<>();
    Set<String> threads = ConcurrentHashMap.newKeySet();
    Thread caller = Thread.currentThread();
    Runnable blocking =
        () -> {
          blocked.countDown();
          // A callback that is added to a completed result runs on the caller's thread.
          if (!Thread.currentThread().equals(caller)) {
            threads.add(Thread.currentThread().getName());
            proceed.join();
          }
        };
    try {
      for (int i = 0; i < 50; i++) {
        client.get("a").thenRun(blocking);
      }
      assertThat(blocked.await(20, TimeUnit.SECONDS)).isTrue();
      assertThat(get(client.put("a", "1").thenApply(put -> client.get("a").block())).text())
          .hasValue("1");
      assertThat(threads).isNotEmpty().allMatch(name -> name.startsWith("synod-callbacks-"));
    } finally {
      proceed.complete(null);
    }
  }

  @Test
  void aResultIsAnOrdinaryFuture() {
    CompletableFuture<String> pending =
        Pending.of(new CompletableFuture<String>()).toCompletableFuture();
    assertThat(pending.completeOnTimeout("fallback", 1, TimeUnit.MILLISECONDS).join())
        .isEqualTo("fallback");

    Pending<String> limited = Pending.of(new CompletableFuture<>());
    limited.orTimeout(1, TimeUnit.MILLISECONDS);
    assertThatThrownBy(limited::block).isInstanceOf(UnknownOutcomeException.class);
  }

  @Test
  void onlyAResultThatWasNotDeliveredIsAbandoned() {
    AtomicInteger abandoned = new AtomicInteger();
    Pending<String> delivered =
        Pending.owning(CompletableFuture.completedStage("lock"), abandoned::incrementAndGet);
    assertThat(delivered.cancel(false)).isFalse();
    Pending.owning(new CompletableFuture<>(), abandoned::incrementAndGet).copy().cancel(false);
    assertThat(abandoned).hasValue(0);

    CompletableFuture<String> grant = new CompletableFuture<>();
    Pending<String> replaced = Pending.owning(grant, abandoned::incrementAndGet);
    // The grant arrives while the caller's callback runs, which may be waiting for the same lock.
    CompletableFuture<Integer> seen =
        replaced.thenApply(
            fallback -> {
              grant.complete("lock");
              return abandoned.get();
            });
    replaced.complete(null);
    assertThat(seen).isCompletedWithValue(1);
    assertThat(abandoned).hasValue(1);
  }

  @Test
  void anAddressMayBeAUrlOrAList() {
    ClientSettings plain = ClientSettings.of("http://a:1/, b:2", "HTTP://[::1]:3");
    assertThat(plain.nodes())
        .map(node -> node.host() + " " + node.port())
        .containsExactly("a 1", "b 2", "::1 3");
    assertThat(plain.tls()).isEmpty();
    assertThat(ClientSettings.of("https://a:1").tls()).isPresent();

    assertThatThrownBy(() -> ClientSettings.of("http://a:1,https://b:2"))
        .hasMessageContaining("mix");
    assertThatThrownBy(() -> ClientSettings.of("http://a:1/v1")).hasMessageContaining("path");
    assertThatThrownBy(() -> ClientSettings.of("http://ann:secret@a:1"))
        .hasMessageNotContaining("secret");
    ClientSettings.Builder secured =
        ClientSettings.builder().tls(ClientSettings.of("https://a:1").tls().orElseThrow());
    assertThatThrownBy(secured.address("http://a:1")::build).hasMessageContaining("TLS is set");
  }

  @Test
  void aServerOtherThanSynodIsNamedOrSkipped() throws Exception {
    HttpServer etcd =
        HttpServer.create(new InetSocketAddress(InetAddress.getLoopbackAddress(), 0), 0);
    etcd.start();
    opened.add(() -> etcd.stop(0));
    int port = etcd.getAddress().getPort();

    SynodClient wrong = open(SynodClient.connect(settings(port)));
    assertThatThrownBy(() -> wrong.put("a", "1").block())
        .isInstanceOfSatisfying(
            RefusedException.class, e -> assertThat(e.reason()).isEqualTo(Reason.INVALID))
        .hasMessageContaining("is not a Synod node");
    SynodClient mixed =
        open(SynodClient.connect(settings(port, open(RemoteGateway.store()).port())));
    assertThat(get(mixed.put("a", "1")).isApplied()).isTrue();
  }

  @Test
  void aResultCompletesAfterItsWaiterHasTimedOut() throws Exception {
    CompletableFuture<String> response = new CompletableFuture<>();
    Pending<String> pending = Pending.delivered(response, Runnable::run);
    assertThatThrownBy(() -> pending.get(1, TimeUnit.MILLISECONDS))
        .isInstanceOf(TimeoutException.class);
    response.complete("late");
    assertThat(pending).isCompletedWithValue("late");
  }

  @Test
  void aTokenSupplierThatBlocksDoesNotStopTheClient() throws Exception {
    CompletableFuture<Void> refreshing = new CompletableFuture<>();
    CompletableFuture<String> next = new CompletableFuture<>();
    Thread caller = Thread.currentThread();
    ClientSettings settings =
        ClientSettings.builder()
            .node("n1", "127.0.0.1", open(RemoteGateway.store()).port())
            .token(
                () -> {
                  if (Thread.currentThread().equals(caller)) {
                    return "first";
                  }
                  refreshing.complete(null);
                  return next.join();
                })
            .build();
    SynodClient client = open(SynodClient.connect(settings));
    get(refreshing);
    assertThat(get(client.put("a", "1")).isApplied()).isTrue();
    next.complete("second");
  }
}
