package synod.api.http.io;

import static java.nio.charset.StandardCharsets.ISO_8859_1;
import static org.assertj.core.api.Assertions.assertThat;

import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.CompletionStage;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Test;
import synod.model.internal.RequestLimits;
import synod.net.Exchange;
import synod.net.FakeNetwork;
import synod.platform.concurrent.Causes;

/** Request bodies have an individual size limit, a total size limit and a timeout. */
class BodiesTest {
  private static final String CLIENT = "127.0.0.1";
  private static final String HEAD = "PUT / HTTP/1.1\r\nHost: x\r\n";
  private static final int LIMIT = 200_000;
  private static final Duration TIMEOUT = Exchange.STALLED_AFTER;

  /** Lets one client buffer about 260,000 bytes, and upload one large body at a time. */
  private final FakeNetwork network = new FakeNetwork(640_000);

  private final Bodies bodies = new Bodies(RequestLimits.DEFAULT);
  private final List<String> seen = new ArrayList<>();
  private final CompletableFuture<Void> answer = new CompletableFuture<>();

  @BeforeEach
  void serve() {
    network.serve(
        exchange -> new ResponseWriter(network.loop, new HttpRequest(exchange)).serve(this::read));
  }

  private CompletionStage<HttpResponse> read(HttpRequest request) {
    return bodies
        .read(
            request,
            LIMIT,
            "it",
            body -> {
              seen.add(new String(body, ISO_8859_1));
              return answer.thenApply(now -> HttpResponse.create());
            })
        .exceptionally(failure -> ((Problem) Causes.unwrap(failure)).toResponse());
  }

  private FakeNetwork.Client put(String address, int bytes) {
    return begin(address, bytes).send("x".repeat(bytes));
  }

  private FakeNetwork.Client begin(String address, int bytes) {
    return network.connect(address).send(HEAD + "Content-Length: " + bytes + "\r\n\r\n");
  }

  private FakeNetwork.Client inChunks(int size, int count) {
    FakeNetwork.Client client =
        network.connect(CLIENT).send(HEAD + "Transfer-Encoding: chunked\r\n\r\n");
    for (int i = 0; i < count; i++) {
      client.send(Integer.toHexString(size) + "\r\n" + "x".repeat(size) + "\r\n");
    }
    return client.send("0\r\n\r\n");
  }

  @Test
  void allBodiesOfAClientTogetherAreLimited() {
    FakeNetwork.Client first = inChunks(150_000, 1);
    assertThat(inChunks(180_000, 1).received()).startsWith("HTTP/1.1 503 ");
    assertThat(inChunks(30_000, 6).received()).startsWith("HTTP/1.1 503 ");
    FakeNetwork.Client small = inChunks(10_000, 4);

    answer.complete(null);

    assertThat(first.received()).startsWith("HTTP/1.1 200 ");
    assertThat(small.received()).startsWith("HTTP/1.1 200 ");
    assertThat(inChunks(30_000, 6).received()).startsWith("HTTP/1.1 200 ");
    assertThat(network.memory.used()).isZero();
  }

  @Test
  void aLargeBodyWaitsForMemoryWithoutBeingRead() {
    put(CLIENT, 180_000);
    put(CLIENT, 180_000); // Borrows the free memory.
    FakeNetwork.Client second = begin(CLIENT, 180_000);
    assertThat(second.isRead()).isFalse();

    answer.complete(null);
    assertThat(second.received()).isEmpty();
    assertThat(second.isRead()).isTrue();
    assertThat(second.send("x".repeat(180_000)).received()).startsWith("HTTP/1.1 200 ");
  }

  @Test
  void theTimeThatABodyWaitsForMemoryDoesNotCountAgainstIt() {
    put(CLIENT, 180_000);
    put(CLIENT, 180_000); // Borrows the free memory.
    FakeNetwork.Client second = begin(CLIENT, 180_000);
    network.runFor(TIMEOUT.multipliedBy(2));

    answer.complete(null);
    network.runFor(TIMEOUT.dividedBy(2));

    assertThat(second.send("x".repeat(180_000)).received()).startsWith("HTTP/1.1 200 ");
  }

  @Test
  void aClientThatHoldsAllItMayLeavesRoomForOthers() {
    for (int i = 0; i < 60; i++) {
      put(CLIENT, 5_000);
    }
    assertThat(put(CLIENT, 5_000).received()).startsWith("HTTP/1.1 503 ");

    int before = seen.size();
    put("127.0.0.2", 30_000);
    put(CLIENT, 1);
    assertThat(seen).as("another address, and a short request").hasSize(before + 2);
    assertThat(put("127.0.0.2", 60_000).received()).startsWith("HTTP/1.1 503 ");
  }

  @Test
  void aBodyIsPassedOnUnchanged() {
    begin(CLIENT, 3).send("ab").send("c");
    assertThat(seen).containsExactly("abc");
  }

  @Test
  void aBodyThatIsTooLargeIsNotHeldAndItsConnectionRemainsUsable() {
    answer.complete(null);
    FakeNetwork.Client client = inChunks(1000, 5000);
    assertThat(client.received()).startsWith("HTTP/1.1 413 ");
    assertThat(network.memory.used()).isZero();
    assertThat(client.send(HEAD + "\r\n").received()).startsWith("HTTP/1.1 200 ");
  }

  @Test
  void aBodyCountsUntilItsHandlerIsDoneEvenIfItsClientHasLeft() {
    put(CLIENT, 50_000).close();
    assertThat(network.memory.used()).isGreaterThan(50_000);
    answer.complete(null);
    assertThat(network.memory.used()).isZero();
  }

  @Test
  void aBodyThatDoesNotArriveTimesOut() {
    FakeNetwork.Client stuck = begin(CLIENT, 2).send("a");
    network.runFor(TIMEOUT.plusSeconds(2));
    assertThat(stuck.received()).startsWith("HTTP/1.1 408 ");
    assertThat(stuck.isOpen()).isFalse();
    assertThat(network.memory.used()).isZero();
  }
}
