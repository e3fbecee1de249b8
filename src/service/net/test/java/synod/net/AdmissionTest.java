package synod.net;

import static org.assertj.core.api.Assertions.assertThat;

import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import java.util.concurrent.CompletableFuture;
import java.util.stream.Stream;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.ValueSource;
import synod.net.FakeNetwork.Client;
import synod.node.health.Limit;
import synod.node.health.Refusal;

/** A full node refuses newcomers, and evicts only strangers and clients that have stalled. */
class AdmissionTest {
  private static final int POOL = 2 << 20;

  private FakeNetwork network = serving(new FakeNetwork(1 << 20, POOL, 20_000));
  private final List<Exchange> waiting = new ArrayList<>();

  private FakeNetwork serving(FakeNetwork created) {
    created.serve(
        exchange -> {
          if (List.of("/watch", "/login", "/").contains(exchange.path())) {
            exchange.scope().work(CompletableFuture::new, (result, failure) -> {});
            waiting.add(exchange);
          } else {
            exchange.response().end();
          }
        });
    return created;
  }

  private static String get(String path) {
    return "GET " + path + " HTTP/1.1\r\nHost: x\r\n\r\n";
  }

  private Client request(String address, String path) {
    return network.connect(address).send(get(path));
  }

  /** Connects clients until one is refused, and returns the others. */
  private List<Client> fill(String path) {
    return Stream.generate(() -> request("10.0.0.1", path))
        .takeWhile(client -> !client.received().contains(" 503 "))
        .toList();
  }

  @ParameterizedTest
  @ValueSource(booleans = {true, false})
  void aFullNodeRefusesTheNewcomerAndStillAnswersProbes(boolean lacksDescriptors) {
    network = serving(new FakeNetwork(1 << 20, POOL, lacksDescriptors ? 32 : 20_000));
    Client early = request("10.0.0.1", "/key");
    early.received();
    List<Client> served = fill("/watch");

    assertThat(request("10.0.0.2", "/key").received())
        .contains(" 503 ", lacksDescriptors ? "limit \"connections\"" : "limit \"open\"");
    assertThat(request("10.0.0.2", "/probe").received()).contains(" 200 ");
    assertThat(early.send(get("/key")).received()).contains(" 200 ");
    assertThat(served).hasSizeGreaterThan(25).allMatch(Client::isOpen);
    assertThat(network.limits.count(lacksDescriptors ? Refusal.NO_DESCRIPTOR : Refusal.NEW_CLIENT))
        .isEqualTo(2);
  }

  @Test
  void aNewClientHoldsUpTheBacklogUntilItIsAnsweredOrGone() {
    network.freezeTime();
    Client answered = request("10.0.0.1", "/");
    Client leaving = request("10.0.0.2", "/");
    assertThat(network.unanswered()).isEqualTo(2);

    waiting.getFirst().response().end();
    assertThat(answered.received()).contains(" 200 ");
    assertThat(network.unanswered()).isOne();
    leaving.close();
    assertThat(network.unanswered()).isZero();
  }

  @Test
  void strangersWaitingCallsAndOlderClientsDoNotHoldUpTheBacklog() {
    network.freezeTime();
    request("10.0.0.1", "/");
    Client established = request("10.0.0.2", "/key");
    network.runFor(UnansweredClients.NEW_FOR.multipliedBy(2));
    established.send(get("/"));
    request("10.0.0.3", "/login");
    request("10.0.0.4", "/watch");
    waiting.getLast().scope().holdOpen(0);

    assertThat(waiting).hasSize(4);
    assertThat(network.unanswered()).isZero();
  }

  @Test
  void idleClientsKeepTheirConnectionsAndTheRoomForTwoStreams() {
    List<Client> idle = fill("/key");
    long used = used(Limit.OPEN);
    network.runFor(Duration.ofMinutes(1));

    assertThat(request("10.0.0.2", "/key").received()).contains(" 503 ");
    idle.forEach(client -> client.send(get("/watch")));
    assertThat(waiting).hasSameSizeAs(idle);
    assertThat(used(Limit.OPEN)).isEqualTo(used);
  }

  @Test
  void probesAreServedWhileTheRequestsOfStrangersHaveNoMemory() {
    network.pools.unauthenticatedRequests().account("10.0.0.9", false).count(1L << 30);
    List<Boolean> hasMemory = new ArrayList<>();
    network.serve(exchange -> hasMemory.add(exchange.scope().hold(1)));

    request("10.0.0.9", "/login");
    request("10.0.0.9", "/probe");

    assertThat(hasMemory).containsExactly(false, true);
  }

  @Test
  void strangersBorrowFreeMemoryAndYieldItToClients() {
    List<Client> logins = Stream.generate(() -> request("10.0.0.9", "/login")).limit(50).toList();
    assertThat(logins).allMatch(Client::isOpen);

    List<Client> clients = fill("/watch");

    assertThat(clients).hasSizeGreaterThan(70).allMatch(Client::isOpen);
    assertThat(used(Limit.OPEN) + used(Limit.STRANGERS)).isLessThanOrEqualTo(POOL);
    assertThat(logins.get(0).isOpen()).as("the login that has waited longest").isTrue();
    assertThat(logins.get(49).isOpen()).isFalse();
  }

  @Test
  void aFloodOfConnectionsEvictsOnlyItsOwn() {
    Client silent = network.connect("10.0.0.2");
    Client login = request("10.0.0.9", "/login");

    List<Client> flood = Stream.generate(() -> network.connect("10.0.0.9")).limit(200).toList();

    assertThat(flood.get(0).isOpen()).isFalse();
    assertThat(List.of(silent, login, flood.get(199))).allMatch(Client::isOpen);
  }

  @Test
  void theTablesOfEndedStreamsCountUntilTheirConnectionEnds() {
    Client client =
        network
            .connect("10.0.0.1")
            .send(TimeSliceSchedulerIT.PREFACE + TimeSliceSchedulerIT.gets(400));
    assertThat(waiting).hasSize(400);

    waiting.forEach(each -> each.response().end());
    client.received();

    assertThat(used(Limit.OPEN)).isBetween(Connection.BYTES + 20_000L, Connection.BYTES + 40_000L);
    client.close();
    assertThat(used(Limit.OPEN) + used(Limit.STRANGERS)).isZero();
  }

  @Test
  void aClientWhoseUnreadRepliesOverfillThePoolIsClosedAlone() {
    Client flooder =
        network
            .connect("10.0.0.2")
            .send(TimeSliceSchedulerIT.PREFACE + TimeSliceSchedulerIT.gets(1));
    List<Client> others = fill("/watch");

    flooder.setReading(false).send(TimeSliceSchedulerIT.frame(6, 0, 0, "12345678").repeat(5_000));

    assertThat(flooder.isOpen()).isFalse();
    assertThat(others).allMatch(Client::isOpen);
    assertThat(network.limits.count(Refusal.LARGE_BUFFERS)).isOne();
  }

  private long used(Limit limit) {
    return network.limits.gauges().get(limit).used().getAsLong();
  }
}
