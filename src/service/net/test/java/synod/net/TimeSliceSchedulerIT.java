package synod.net;

import static org.assertj.core.api.Assertions.assertThat;

import io.netty.handler.codec.http2.Http2Connection;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import java.util.concurrent.CompletableFuture;
import java.util.stream.IntStream;
import org.junit.jupiter.api.Test;

/** Connections take turns in small steps, and their limits hold. */
class TimeSliceSchedulerIT {
  static final String PREFACE = "PRI * HTTP/2.0\r\n\r\nSM\r\n\r\n" + frame(4, 0, 0, "");
  private static final String REQUEST = "GET /single HTTP/1.1\r\nHost: x\r\n\r\n";

  /** Longer than the clients' share of a turn, so that each request ends its time slice. */
  private static final Duration SLOW = Duration.ofNanos(2_100_000);

  private final FakeNetwork network = new FakeNetwork(1 << 20);
  private final List<Exchange> handled = new ArrayList<>();

  static String frame(int type, int flags, int stream, String payload) {
    return "\0\0" + (char) payload.length() + (char) type + (char) flags + number(stream) + payload;
  }

  private static String number(int value) {
    return ""
        + (char) (value >>> 24)
        + (char) (value >> 16 & 255)
        + (char) (value >> 8 & 255)
        + (char) (value & 255);
  }

  /** The headers of {@code GET /}, as indexes into HPACK's static table. */
  private static String get(int stream) {
    return frame(1, 5, stream, "\202\206\204");
  }

  static String gets(int count) {
    StringBuilder frames = new StringBuilder();
    for (int i = 0; i < count; i++) {
      frames.append(get(2 * i + 1));
    }
    return frames.toString();
  }

  private void handleSlowly(Exchange exchange) {
    handle(exchange, SLOW);
  }

  private void handle(Exchange exchange, Duration time) {
    handled.add(exchange);
    for (long since = System.nanoTime(); System.nanoTime() - since < time.toNanos(); ) {
      Thread.onSpinWait();
    }
  }

  @Test
  void theFramesOfOneReadAreSpreadOverTurnsAndNoneIsLost() {
    network.serve(this::handleSlowly);
    FakeNetwork.Client client = network.connect("127.0.0.1").send(PREFACE);

    client.arrive(gets(10));
    assertThat(handled).hasSizeLessThan(2);
    assertThat(client.isRead()).isFalse();

    client.received();
    assertThat(handled).hasSize(10);
    assertThat(client.isRead()).isTrue();
  }

  @Test
  void aSingleRequestOvertakesTheBusyConnectionsOfItsOwnAddress() {
    network.serve(this::handleSlowly);
    List<FakeNetwork.Client> flood = new ArrayList<>();
    for (int i = 0; i < 20; i++) {
      flood.add(network.connect("127.0.0.1").send(PREFACE));
    }
    String unknownFrames = frame(99, 0, 0, "x".repeat(200)).repeat(10);
    flood.forEach(client -> client.arrive(gets(2) + unknownFrames));

    network.connect("127.0.0.1").send(REQUEST);

    assertThat(handled.stream().map(Exchange::path).toList().indexOf("/single")).isBetween(0, 3);
  }

  /** An equal part of the cycle would end after one request, on a machine of any speed. */
  @Test
  void theConnectionsOfAFleetFinishTheirSmallInputsOneAfterTheOther() {
    network.serve(exchange -> handle(exchange, Duration.ofNanos(50_000)));
    List<FakeNetwork.Client> fleet = connectFleet(1_000);

    fleet.forEach(client -> client.arrive(gets(2)));
    network.advance(Duration.ZERO);

    assertThat(handled).hasSize(2 * fleet.size());
    assertThat(IntStream.range(1, handled.size()))
        .filteredOn(i -> handled.get(i).connection == handled.get(i - 1).connection)
        .hasSizeGreaterThan(fleet.size() / 4);
    fleet.forEach(FakeNetwork.Client::close);
  }

  @Test
  void aNewConnectionDoesNotWaitForAllThoseThatAreAlreadyServed() {
    network.serve(this::handleSlowly);
    Connection newcomer = network.connect("127.0.0.1").connection();
    List<FakeNetwork.Client> fleet = connectFleet(20);
    network.runFor(Connection.NEWCOMER_FOR.plusSeconds(1));
    fleet.forEach(client -> client.arrive(gets(1)));
    assertThat(network.newcomers()).as("they do not hold up the backlog").isZero();
    CompletableFuture<Integer> handledBefore = new CompletableFuture<>();

    assertThat(newcomer.mayStep(() -> handledBefore.complete(handled.size()))).isFalse();
    network.advance(Duration.ZERO);

    assertThat(handledBefore.getNow(-1)).isBetween(0, 3);
    fleet.forEach(FakeNetwork.Client::close);
  }

  @Test
  void aConnectionHoldsUpTheBacklogUntilItsFirstRequestsAreReadAndAnswered() {
    network.freezeTime();
    network.serve(this::handleSlowly);
    FakeNetwork.Client client = network.connect("127.0.0.1").send(PREFACE);

    client.arrive(gets(2));
    assertThat(network.newcomers()).isPositive();
    client.received();
    assertThat(network.newcomers()).isZero();

    handled.forEach(exchange -> exchange.response().end());
    assertThat(network.newcomers()).isOne();
    client.received();
    assertThat(network.newcomers()).isZero();
  }

  @Test
  void aClientThatKeepsSendingCeasesToHoldUpTheBacklog() {
    network.freezeTime();
    network.serve(this::handleSlowly);
    FakeNetwork.Client client = network.connect("127.0.0.1").send(PREFACE);
    for (int i = 0; i < Connection.NEWCOMER_TURNS; i++) {
      client.send(frame(99, 0, 0, ""));
    }

    client.arrive(gets(2));

    assertThat(client.isRead()).isFalse();
    assertThat(network.newcomers()).isZero();
  }

  @Test
  void aClientCountsOnceHoweverManyOfItsRequestsAreUnanswered() {
    network.freezeTime();
    network.serve(handled::add);
    network.connect("127.0.0.1").send(PREFACE + gets(50));

    assertThat(network.unanswered()).isOne();
  }

  private List<FakeNetwork.Client> connectFleet(int size) {
    return IntStream.range(0, size)
        .mapToObj(i -> network.connect("127.1." + i / 250 + "." + i % 250).send(PREFACE))
        .toList();
  }

  @Test
  void aFloodOfResetsEndsTheConnection() {
    network.serve(exchange -> {});
    FakeNetwork.Client client = network.connect("127.0.0.1").send(PREFACE);
    int resets = 0;
    for (; client.isOpen() && resets < 3 * Http2Protocol.MAX_RESETS; resets++) {
      client.send(get(2 * resets + 1) + frame(3, 0, 2 * resets + 1, number(8)));
    }
    assertThat(client.isOpen()).isFalse();
    assertThat(resets).isGreaterThan(Http2Protocol.MAX_RESETS);
  }

  @Test
  void aClientMayResetAnyNumberOfAnsweredStreams() {
    network.serve(exchange -> exchange.response().send(new byte[] {'!'}, null));
    FakeNetwork.Client client = network.connect("127.0.0.1").send(PREFACE);
    for (int resets = 0; resets <= Http2Protocol.MAX_RESETS; resets++) {
      client.send(get(2 * resets + 1) + frame(3, 0, 2 * resets + 1, number(8))).received();
    }
    assertThat(client.isOpen()).isTrue();
  }

  @Test
  void aMalformedStreamIsForgottenBeforeItsResetIsRead() {
    FakeNetwork.Client client = network.connect("127.0.0.1").send(PREFACE);
    client.received();
    String invalidLength = "\17\15\1x";

    client.setReading(false).send(frame(1, 4, 1, "\203\206\204" + invalidLength));

    assertThat(streamsOf(client).numActiveStreams()).isZero();
    assertThat(client.setReading(true).received()).isEqualTo(frame(3, 0, 1, number(1)));
  }

  private static Http2Connection streamsOf(FakeNetwork.Client client) {
    return client.connection().channel.pipeline().get(Http2Protocol.class).connection();
  }

  @Test
  void aResponseKeepsWithinTheWindowOfItsStream() {
    network.serve(
        exchange -> exchange.response().respond(200, "text/plain", new byte[] {'!', '!', '?'}));
    FakeNetwork.Client client = network.connect("127.0.0.1");

    client.send(PREFACE + frame(4, 0, 0, "\0\4" + number(2)) + get(1));

    assertThat(client.received()).endsWith(frame(0, 0, 1, "!!"));
    assertThat(client.send(frame(8, 0, 1, number(1))).received()).isEqualTo(frame(0, 1, 1, "?"));
  }

  @Test
  void everyLongLineOfHttp1Counts() {
    String chunked = "PUT / HTTP/1.1\r\nHost: x\r\nTransfer-Encoding: chunked\r\n\r\n";
    String text = "a".repeat(8_000);
    for (String input :
        List.of(
            text + " / HTTP/1.1\r\n",
            "GET" + " ".repeat(text.length()) + "/ HTTP/1.1\r\nHost: x\r\n\r\n",
            "GET / HTTP/1.1\r\nHost: " + text + "\r\n\r\n",
            chunked + "0;" + text + "\r\n\r\n")) {
      assertThat(bufferedAfter(input)).isGreaterThan(text.length());
    }
    assertThat(bufferedAfter(chunked + "1f40\r\n" + text + "\r\n0\r\n\r\n")).isLessThan(1_000);
  }

  @Test
  void aHeaderCountsWithTheArrayThatItsHuffmanCodeWasDecodedInto() {
    // Each value has 32 characters, and is repeated by its index in the table.
    String plain = "\100\1x\40" + "a".repeat(32);
    String coded = "\100\1x\360" + "\377\377\377\357\377\377\376".repeat(16);
    network.serve(handled::add);
    FakeNetwork.Client client = network.connect("127.0.0.1").send(PREFACE);

    client.send(frame(1, 5, 1, "\202\206\204" + plain + "\276".repeat(49)));
    client.send(frame(1, 5, 3, "\202\206\204" + coded + "\276".repeat(49)));

    assertThat(handled).hasSize(2);
    assertThat(handled.get(1).bytes - handled.get(0).bytes).isGreaterThan(4_000);
  }

  private long bufferedAfter(String input) {
    FakeNetwork.Client client = network.connect("127.0.0.1").send(input);
    client.received();
    return client.connection().bufferedHeap();
  }

  @Test
  void aStoppingServerAnswersTheStreamsThatCrossItsGoAway() {
    network.serve(handled::add);
    FakeNetwork.Client client = network.connect("127.0.0.1").send(PREFACE);
    client.received();

    CompletableFuture<Void> stopped = network.stop();
    String warning = client.received();
    assertThat(warning).startsWith(frame(7, 0, 0, number(Integer.MAX_VALUE) + number(0)));
    client.send(get(1) + frame(6, 1, 0, warning.substring(warning.length() - 8)));
    assertThat(client.received()).contains(frame(7, 0, 0, number(1) + number(0)));
    assertThat(stopped).isNotDone();

    handled.get(0).response().respond(200, "text/plain", new byte[] {'!'});
    assertThat(client.received()).endsWith("!");
    assertThat(stopped).isDone();
  }

  @Test
  void aStoppingServerWaitsForTheFirstRequestOfAConnection() {
    FakeNetwork.Client client = network.connect("127.0.0.1");
    CompletableFuture<Void> stopped = network.stop();

    assertThat(client.send(REQUEST).received()).contains(" 200 ", "Connection: close");
    assertThat(stopped).isDone();
  }

  @Test
  void handshakesAreFairAmongAddressesAndClosedConnectionsLeaveTheQueue() {
    List<Runnable> thread = new ArrayList<>();
    Handshakes handshakes = new Handshakes(thread::add);
    List<String> done = new ArrayList<>();
    for (int i = 0; i < 4; i++) {
      String name = "flood " + i;
      Handshakes.Client client = handshakes.client("a");
      client.execute(() -> done.add(name));
      if (i == 2) {
        client.close();
      }
    }
    handshakes.client("b").execute(() -> done.add("other"));

    assertThat(thread).hasSize(1);
    thread.get(0).run();
    assertThat(done).containsExactly("flood 0", "other", "flood 1", "flood 3");
  }

  @Test
  void aHandshakeWaitsOnlyForTheRunningHandshakeOfAnotherAddress() {
    List<Runnable> thread = new ArrayList<>();
    List<String> done = new ArrayList<>();
    Handshakes handshakes = new Handshakes(thread::add);
    handshakes.client("a").execute(() -> handshakes.client("b").execute(() -> done.add("other")));
    handshakes.client("a").execute(() -> done.add("flood"));

    thread.get(0).run();

    assertThat(done).containsExactly("other", "flood");
  }

  @Test
  void eachExchangeHasItsOwnLimitOnPauses() {
    network.serve(handled::add);
    FakeNetwork.Client client = network.connect("127.0.0.1");
    client.send(PREFACE + frame(4, 0, 0, "\0\4" + number(0)) + gets(2));
    handled.forEach(exchange -> exchange.response().respond(200, "text/plain", new byte[1]));
    client.received();
    handled.get(0).response().allowPause(Duration.ZERO);
    handled.get(1).response().allowPause(Duration.ofMinutes(5));

    network.runFor(Duration.ofSeconds(3));

    assertThat(client.connection().exchanges).containsExactly(handled.get(1));
  }
}
