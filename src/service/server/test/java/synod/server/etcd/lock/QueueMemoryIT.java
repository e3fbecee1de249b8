package synod.server.etcd.lock;

import static org.assertj.core.api.Assertions.assertThat;

import com.google.protobuf.ByteString;
import com.google.protobuf.Message;
import java.nio.file.Path;
import java.time.Duration;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.CompletionStage;
import java.util.function.Supplier;
import org.junit.jupiter.api.AfterAll;
import org.junit.jupiter.api.BeforeAll;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.Timeout;
import org.junit.jupiter.api.io.TempDir;
import synod.access.memory.MemoryBudget;
import synod.access.serving.SharedResources;
import synod.admin.etcd.AdminMethods;
import synod.admin.etcd.EtcdOptions;
import synod.api.etcd.EtcdApi;
import synod.api.etcd.kv.KvService;
import synod.api.etcd.kv.LeaseService;
import synod.api.etcd.kv.MemberIds;
import synod.api.etcd.kv.ViewResponses;
import synod.api.etcd.lock.ElectionService;
import synod.api.etcd.lock.LockService;
import synod.api.etcd.rpc.CallHandler;
import synod.api.etcd.rpc.RpcCall;
import synod.api.etcd.rpc.RpcResponder;
import synod.etcd.messages.LeaderRequest;
import synod.etcd.messages.LockRequest;
import synod.etcd.messages.WatchRequest;
import synod.model.internal.Principal;
import synod.net.Exchange;
import synod.net.FakeNetwork;
import synod.net.Listener;
import synod.server.OneNode;
import synod.testsupport.Await;

/** The calls for locks and elections keep long keys only while a budget counts them. */
@Timeout(60)
class QueueMemoryIT {
  private static final Duration SOON = Duration.ofSeconds(10);

  private static OneNode node;
  private static SharedResources resources;

  /** Completes when a watch is requested. */
  private final CompletableFuture<Void> watched = new CompletableFuture<>();

  /** Completing this future lets the requested watches start. */
  private final CompletableFuture<Void> started = new CompletableFuture<>();

  private boolean isClosed;

  @BeforeAll
  static void start(@TempDir Path directory) throws Exception {
    node = new OneNode(directory);
    resources = node.resources();
    String longKey = node.send("PUT", "/v1/kv/lock/" + "k".repeat(20_000), "").body();
    assertThat(longKey).contains("revision");
  }

  @AfterAll
  static void stop() throws Exception {
    node.close();
  }

  @Test
  void aPredecessorsKeyCountsUntilItsWatchHasStarted() {
    CallHandler<LockRequest> waiter = locks().lock(new Call<>());
    CompletionStage<Void> done = lock(waiter);
    assertThat(watched).succeedsWithin(SOON);
    assertThat(isFree(resources.answers().size())).isFalse();

    onLoop(() -> started.complete(null));

    assertThat(isFree(resources.answers().size())).isTrue();
    cancel(waiter);
    assertThat(done).failsWithin(SOON);
  }

  @Test
  void aCancelledWaiterEndsWithoutFinishingItsReadOfTheQueue() {
    MemoryBudget answers = resources.answers();
    MemoryBudget.Reservation all = answers.reserve("other", answers.size()).join();
    try {
      CallHandler<LockRequest> waiter = locks().lock(new Call<>());
      CompletionStage<Void> done = lock(waiter);
      Await.until(() -> !isFree(0)); // The read waits for memory.

      cancel(waiter);

      Await.until(done.toCompletableFuture()::isDone);
    } finally {
      all.release();
    }
  }

  @Test
  void anObserversRequestCountsUntilItsCallEnds() {
    started.complete(null);
    CallHandler<LeaderRequest> observer = new ElectionService(locks()).observe(new Call<>());
    LeaderRequest request =
        LeaderRequest.newBuilder().setName(ByteString.copyFromUtf8("e")).build();
    CompletionStage<Void> done = onLoop(() -> observer.accept(request));
    assertThat(done).isNotDone();

    cancel(observer);

    Await.until(done.toCompletableFuture()::isDone);
  }

  @Test
  void aCallThatHasEndedIsUnreachableFromItsOpenExchange() {
    Exchange.Handler handler =
        onLoop(
            () -> {
              FakeNetwork network = new FakeNetwork(1 << 20);
              EtcdApi api =
                  new EtcdApi(
                      resources, AdminMethods.withStore(resources, EtcdOptions.CONFIGURED), true);
              Exchange[] open = {null};
              network.serve(
                  exchange -> {
                    open[0] = exchange;
                    exchange.identify(api.caller(exchange), true, false);
                    api.handle(exchange, Listener.ALL);
                  });
              FakeNetwork.Client client = network.connect("127.0.0.1");
              client.send("POST /v3/lock/lock HTTP/1.1\r\nHost: a\r\nContent-Length: 1\r\n\r\n!");
              assertThat(client.received()).contains("not valid JSON");
              client.close();
              return FakeNetwork.handlerOf(open[0]);
            });

    assertThat(handler).isNotInstanceOf(RpcCall.class);
  }

  private LockService locks() {
    MemberIds ids = new MemberIds(resources.node());
    ViewResponses views = new ViewResponses(resources.store());
    KvService keys = new KvService(resources, views, ids);
    CallHandler<WatchRequest> watch =
        request -> {
          watched.complete(null);
          return started;
        };
    return new LockService(keys, new LeaseService(resources, keys, views, ids), answers -> watch);
  }

  private static CompletionStage<Void> lock(CallHandler<LockRequest> waiter) {
    return onLoop(
        () ->
            waiter.accept(
                LockRequest.newBuilder().setName(ByteString.copyFromUtf8("lock")).build()));
  }

  private void cancel(CallHandler<?> handler) {
    onLoop(
        () -> {
          isClosed = true;
          handler.close();
          return null;
        });
  }

  private static boolean isFree(long bytes) {
    MemoryBudget.Reservation memory = onLoop(() -> resources.answers().tryReserve(bytes));
    if (memory != null) {
      memory.release();
    }
    return memory != null;
  }

  private static <T> T onLoop(Supplier<T> task) {
    return CompletableFuture.supplyAsync(task, resources.loop()).join();
  }

  /** A call whose client ignores all responses. */
  private final class Call<A extends Message> implements RpcResponder<A> {
    @Override
    public CompletionStage<Void> send(A answer, MemoryBudget.Reservation memory) {
      return CallHandler.DONE;
    }

    @Override
    public void end(A last, MemoryBudget.Reservation memory) {}

    @Override
    public void end() {}

    @Override
    public void fail(Throwable failure) {}

    @Override
    public boolean isClosed() {
      return isClosed;
    }

    @Override
    public Principal principal() {
      return Principal.NODE;
    }

    @Override
    public String client() {
      return "a";
    }

    @Override
    public Duration timeout() {
      return SOON;
    }
  }
}
