package synod.net;

import static org.assertj.core.api.Assertions.assertThat;

import com.sun.management.ThreadMXBean;
import java.lang.management.ManagementFactory;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import java.util.concurrent.CompletableFuture;
import org.junit.jupiter.api.Test;
import synod.access.memory.MemoryBudget;

/** A client loses its exchange only for its own delays, never for those of the node. */
class StallDetectorTest {
  private static final String GET = "GET / HTTP/1.1\r\nHost: x\r\n\r\n";
  private static final Duration PAUSE = Duration.ofMinutes(1);

  private final FakeNetwork network = new FakeNetwork(100_000);
  private final MemoryBudget budget = new MemoryBudget(network.loop, 100, refusal -> {});
  private final List<Exchange> exchanges = new ArrayList<>();

  /** Connects a client that does not read yet, and whose response holds all memory. */
  private FakeNetwork.Client withUnreadResponse() {
    network.serve(
        exchange -> {
          exchange.response().send(new byte[] {'!'}, budget.reserve("a", 100).join());
          exchange.response().end();
        });
    return network.connect("10.0.0.1").setReading(false).send(GET);
  }

  @Test
  void aClientThatReadsNothingLosesItsResponseWhenMemoryIsShort() {
    FakeNetwork.Client client = withUnreadResponse();
    CompletableFuture<MemoryBudget.Reservation> other = budget.reserve("b", 100);

    network.runFor(Duration.ofSeconds(2));

    assertThat(client.isOpen()).isFalse();
    assertThat(other).isDone();
  }

  @Test
  void aClientThatReadsNothingLosesItsResponseEventuallyWhenMemoryIsFree() {
    FakeNetwork.Client client = withUnreadResponse();

    network.runFor(Exchange.STALLED_AFTER.minusSeconds(1));
    assertThat(client.isOpen()).isTrue();
    network.runFor(Duration.ofSeconds(5));
    assertThat(client.isOpen()).isFalse();
  }

  @Test
  void anHttp2ClientThatReadsSlowlyKeepsItsResponse() {
    network.serve(
        exchange -> {
          exchange.response().send(new byte[500_000], budget.reserve("a", 100).join());
          exchange.response().end();
        });
    String get = TimeSliceSchedulerIT.frame(1, 5, 1, "\202\206\204\1\1x");
    String sixteenKibibytes = "\0\0\100\0";
    FakeNetwork.Client client =
        network.connect("10.0.0.1").send(TimeSliceSchedulerIT.PREFACE + get);
    CompletableFuture<MemoryBudget.Reservation> other = budget.reserve("b", 100);

    for (int i = 0; i < 12; i++) {
      network.runFor(Duration.ofMillis(600));
      client.send(
          TimeSliceSchedulerIT.frame(8, 0, 0, sixteenKibibytes)
              + TimeSliceSchedulerIT.frame(8, 0, 1, sixteenKibibytes));
    }
    assertThat(other).isNotDone();

    network.runFor(Duration.ofSeconds(2));
    assertThat(other).as("after the client has stopped reading").isDone();
  }

  @Test
  void pausesOfTheNodeDoNotCountAgainstAClient() {
    FakeNetwork.Client client = withUnreadResponse();
    FakeNetwork.Client newcomer = network.connect("10.0.0.2");
    budget.reserve("b", 100);

    for (int i = 0; i < 3; i++) {
      network.advance(PAUSE);
    }

    assertThat(client.setReading(true).received()).endsWith("!");
    assertThat(newcomer.isOpen()).isTrue();
  }

  @Test
  void aClientIsNotStalledWhileItWaitsForTheNextPartOfItsResponse() {
    network.serve(exchanges::add);
    network.connect("10.0.0.1").send(GET);
    Exchange exchange = exchanges.get(0);
    exchange.response().send(new byte[1], null);

    for (int i = 0; i < 3; i++) {
      network.runFor(Duration.ofSeconds(2));
      assertThat(exchange.response().isStalledFor(Duration.ofSeconds(1))).isFalse();
    }
  }

  @Test
  void onlyAnIncompleteRequestIsEvictedForAnotherRequest() {
    network.serve(
        exchange -> {
          exchanges.add(exchange);
          exchange.body().read(10_000, new Unparsed());
        });
    String head = "PUT / HTTP/1.1\r\nHost: x\r\nContent-Length: 5002\r\n\r\n" + "x".repeat(5_000);
    FakeNetwork.Client complete = network.connect("10.0.0.1").send(head + "ab");
    FakeNetwork.Client incomplete = network.connect("10.0.0.2").send(head + "a");
    network.connect("10.0.0.3").send(GET);
    network.runFor(StallDetector.EVICTABLE_AFTER.plusSeconds(2));
    assertThat(incomplete.isOpen()).as("while memory is free").isTrue();

    assertThat(exchanges.get(2).scope().hold(100_000)).isFalse();
    network.runFor(Duration.ofSeconds(2));

    assertThat(complete.isOpen()).isTrue();
    assertThat(incomplete.isOpen()).isFalse();
  }

  @Test
  void requestsThatEndWhileTheyWaitForMemoryAllocateNoBuffers() {
    int length = 1 << 20;
    FakeNetwork large = new FakeNetwork(2L * length);
    large.serve(
        exchange -> {
          exchanges.add(exchange);
          exchange.body().read(length, new Unparsed());
          exchange.body().expect(length);
        });
    for (int i = 0; i < 50; i++) {
      large.connect("10.0.0.1").send("PUT / HTTP/1.1\r\nHost: x\r\nContent-Length: 9\r\n\r\n");
    }
    ThreadMXBean threads = (ThreadMXBean) ManagementFactory.getThreadMXBean();
    long before = threads.getCurrentThreadAllocatedBytes();

    exchanges.forEach(Exchange::abort);

    assertThat(threads.getCurrentThreadAllocatedBytes() - before).isLessThan(10L * length);
    assertThat(large.memory.used()).isZero();
  }

  @Test
  void aLargeBodyCountsWithTheRegionThatItTakes() {
    int length = 2 << 20;
    FakeNetwork large = new FakeNetwork(8L * length);
    large.serve(
        exchange -> {
          exchanges.add(exchange);
          exchange.body().read(length, new Unparsed());
          exchange.body().expect(length);
        });

    large.connect("10.0.0.1").send("PUT / HTTP/1.1\r\nHost: x\r\nContent-Length: 9\r\n\r\nv");

    assertThat(large.memory.used()).isEqualTo(4 << 20);
    exchanges.forEach(Exchange::abort);
    assertThat(large.memory.used()).isZero();
  }

  @Test
  void onlyAClientThatLeavesAPingUnansweredIsDisconnected() {
    String ping = TimeSliceSchedulerIT.frame(6, 0, 0, "\0".repeat(8));
    FakeNetwork.Client vanished = network.connect("10.0.0.1").send(TimeSliceSchedulerIT.PREFACE);
    FakeNetwork.Client idle = network.connect("10.0.0.2").send(TimeSliceSchedulerIT.PREFACE);
    FakeNetwork.Client http1 = network.connect("10.0.0.3").send(GET);

    for (int round = 0; round < 3; round++) {
      network.runFor(Duration.ofSeconds(85));
      assertThat(vanished.isOpen()).isEqualTo(round == 0);
      assertThat(idle.received()).containsOnlyOnce(ping);
      idle.send(TimeSliceSchedulerIT.frame(6, 1, 0, "\0".repeat(8)));
    }

    assertThat(idle.isOpen()).isTrue();
    assertThat(http1.isOpen()).isTrue();
  }

  /** Leaves the body in its buffer, as an API does while the request waits for the parser. */
  private static final class Unparsed implements RequestBody.Reader {
    @Override
    public void arrived() {}

    @Override
    public void failed(RequestBody.Failure failure) {}
  }
}
