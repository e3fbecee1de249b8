package synod.server.http;

import static org.assertj.core.api.Assertions.assertThat;

import java.time.Duration;
import java.util.concurrent.CompletableFuture;
import org.junit.jupiter.api.AfterAll;
import org.junit.jupiter.api.BeforeAll;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.EnumSource;
import synod.access.memory.ParserQueue;
import synod.access.memory.RequestMemory;
import synod.access.serving.SharedResources;
import synod.access.users.Requirement;
import synod.api.etcd.rpc.CallAuthorization;
import synod.api.etcd.rpc.JsonFormat;
import synod.api.etcd.rpc.Method;
import synod.api.etcd.rpc.RpcCall;
import synod.api.http.io.Bodies;
import synod.api.http.io.HttpRequest;
import synod.api.http.io.HttpResponse;
import synod.api.http.io.Problem;
import synod.api.http.io.ResponseWriter;
import synod.etcd.messages.PutRequest;
import synod.etcd.messages.PutResponse;
import synod.net.Exchange;
import synod.net.FakeNetwork;
import synod.platform.concurrent.Causes;
import synod.server.ServerFixture;

/** Both APIs apply the same limits to uploads. The network and its clock are simulated. */
class UploadsIT {
  private static final String SLOW = "10.0.0.1";
  private static final String INNOCENT = "10.0.0.2";
  private static final int LARGE = 180_000;
  private static final String OK = "HTTP/1.1 200 ";

  enum Api {
    HTTP("HTTP/1.1 503 "),
    ETCD("HTTP/1.1 429 ");

    final String refusal;

    Api(String refusal) {
      this.refusal = refusal;
    }
  }

  private static ServerFixture server;

  /** Has memory for two large uploads. */
  private final FakeNetwork network = new FakeNetwork(640_000);

  private Duration timeout = Duration.ofDays(1);
  private int executed;

  @BeforeAll
  static void start() {
    server = new ServerFixture();
  }

  @AfterAll
  static void stop() {
    server.close();
  }

  @BeforeEach
  void serve() {
    network.freezeTime();
    SharedResources real = server.binding.resources();
    SharedResources shared =
        new SharedResources(
            real.nodeApi(),
            network.loop,
            real.node(),
            real.store(),
            real.authenticator(),
            real.cors(),
            real.pools(),
            new ParserQueue(network.loop::next, Runnable::run),
            real.readiness(),
            real.traffic(),
            real.surge());
    network.serve(
        exchange -> {
          exchange.scope().setTimeout(timeout);
          if (exchange.path().equals("/" + Api.HTTP)) {
            serveHttp(shared, exchange);
          } else {
            serveEtcd(shared, exchange);
          }
        });
  }

  private void serveHttp(SharedResources shared, Exchange exchange) {
    new ResponseWriter(network.loop, new HttpRequest(exchange))
        .serve(
            request ->
                new Bodies(shared.limits())
                    .read(request, LARGE, "it", body -> execute(HttpResponse.create()))
                    .exceptionally(failure -> ((Problem) Causes.unwrap(failure)).toResponse()));
  }

  private void serveEtcd(SharedResources shared, Exchange exchange) {
    CallAuthorization access = new CallAuthorization(shared, false);
    exchange.identify(access.caller(exchange, false), true, false);
    Method<PutRequest, PutResponse> put =
        Method.single(
            PutRequest.getDefaultInstance(),
            request -> Requirement.WRITE_KEYS,
            (request, call) ->
                execute(new Method.ReservedResponse<>(PutResponse.getDefaultInstance())));
    new RpcCall<>(shared, access, exchange, new JsonFormat(shared.limits()), put, timeout).begin();
  }

  private <T> CompletableFuture<T> execute(T response) {
    executed++;
    return CompletableFuture.completedFuture(response);
  }

  /** Sends the head and the first byte of a JSON object. */
  private FakeNetwork.Client begin(Api api, String address, int length) {
    return network
        .connect(address)
        .send("POST /" + api + " HTTP/1.1\r\nHost: x\r\nContent-Length: " + length + "\r\n\r\n{");
  }

  /** The end of that object, with a value that is too large for the reserve for short requests. */
  private static String rest(int length) {
    String value = "\"value\":\"" + "A".repeat(4_000) + "\"}";
    return " ".repeat(length - value.length()) + value;
  }

  @ParameterizedTest
  @EnumSource
  void aQueueRefusesOnlyTheRequestsThatWouldJoinIt(Api api) {
    for (int i = 0; i < 3; i++) {
      begin(api, SLOW, LARGE);
    }
    network.runFor(Duration.ofSeconds(2));
    timeout = Duration.ofSeconds(5);

    assertThat(begin(api, SLOW, LARGE).received()).startsWith(api.refusal);
    assertThat(begin(api, SLOW, 5_000).send(rest(4_999)).received()).startsWith(OK);
    assertThat(begin(api, INNOCENT, 5_000).send(rest(4_999)).received()).startsWith(OK);
    assertThat(begin(api, INNOCENT, LARGE).received()).isEmpty();
  }

  @ParameterizedTest
  @EnumSource
  void anUploadWaitsForHalfOfItsTimeoutAndIsNotExecutedLater(Api api) {
    FakeNetwork.Client holder = begin(api, INNOCENT, LARGE);
    begin(api, INNOCENT, LARGE);
    timeout = Duration.ofSeconds(1);
    FakeNetwork.Client hurried = begin(api, SLOW, LARGE);

    network.runFor(Duration.ofMillis(550));

    assertThat(hurried.received()).startsWith(api.refusal);
    assertThat(holder.send(rest(LARGE - 1)).received()).startsWith(OK);
    hurried.send(rest(LARGE - 1));
    assertThat(executed).isOne();
  }

  @Test
  void aParsedRequestWaitsForHalfOfItsTimeoutAndIsNotExecutedLater() {
    RequestMemory.Account holder = network.memory.account(INNOCENT, true);
    holder.beginExecution(LARGE, () -> {});
    holder.count(240_000); // Leaves nothing to borrow.
    timeout = Duration.ofSeconds(1);
    FakeNetwork.Client hurried = begin(Api.ETCD, SLOW, 5_000).send(rest(4_999));
    assertThat(hurried.received()).isEmpty();

    network.runFor(Duration.ofMillis(550));

    assertThat(hurried.received()).startsWith(Api.ETCD.refusal);
    holder.close();
    network.runFor(timeout);
    assertThat(executed).isZero();
    assertThat(network.memory.used()).isZero();
  }

  @ParameterizedTest
  @EnumSource
  void anUploadMayTrickleWhileMemoryIsFree(Api api) {
    timeout = Duration.ofSeconds(1);
    FakeNetwork.Client slow = begin(api, SLOW, LARGE);
    for (int i = 0; i < 10; i++) {
      network.runFor(Exchange.STALLED_AFTER.dividedBy(5));
      slow.send(" ");
    }

    assertThat(slow.send(rest(LARGE - 11)).received()).startsWith(OK);
  }

  @ParameterizedTest
  @EnumSource
  void aStalledUploadLosesItsMemoryToAWaitingUpload(Api api) {
    assertEvicted(api, 0);
  }

  @ParameterizedTest
  @EnumSource
  void aTricklingUploadLosesItsMemoryToAWaitingUpload(Api api) {
    assertEvicted(api, 100);
  }

  @ParameterizedTest
  @EnumSource
  void aTricklingUploadOfUnknownLengthLosesItsMemoryToo(Api api) {
    String head = "POST /" + api + " HTTP/1.1\r\nHost: x\r\nTransfer-Encoding: chunked\r\n\r\n";
    String start = head + Integer.toHexString(LARGE) + "\r\n{" + " ".repeat(40_000);
    FakeNetwork.Client slow = network.connect(SLOW).send(start);
    FakeNetwork.Client steady = network.connect(INNOCENT).send(start);

    for (int i = 0; i < 5; i++) {
      assertThat(network.memory.account(INNOCENT, false).hold(network.memory.size())).isFalse();
      slow.send(" ");
      steady.send(" ".repeat(2_000));
      network.runFor(Duration.ofSeconds(1));
    }

    assertThat(slow.isOpen()).isFalse();
    assertThat(steady.isOpen()).isTrue();
    assertThat(steady.received()).isEmpty();
  }

  private void assertEvicted(Api api, int bytesPerSecond) {
    FakeNetwork.Client slow = begin(api, SLOW, LARGE);
    FakeNetwork.Client steady = begin(api, INNOCENT, LARGE);
    FakeNetwork.Client waiting = begin(api, INNOCENT, LARGE);
    assertThat(waiting.isRead()).isFalse();

    for (int i = 0; i < 5; i++) {
      slow.send(" ".repeat(bytesPerSecond));
      steady.send(" ".repeat(10_000));
      network.runFor(Duration.ofSeconds(1));
    }

    assertThat(slow.isOpen()).isFalse();
    assertThat(waiting.send(rest(LARGE - 1)).received()).startsWith(OK);
    assertThat(steady.send(rest(LARGE - 50_001)).received()).startsWith(OK);
  }
}
