package synod.junit;

import static java.nio.charset.StandardCharsets.UTF_8;
import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import io.etcd.jetcd.ByteSequence;
import io.etcd.jetcd.Client;
import io.etcd.jetcd.KeyValue;
import io.etcd.jetcd.options.GetOption;
import io.etcd.jetcd.options.LeaseOption;
import io.etcd.jetcd.options.PutOption;
import io.etcd.jetcd.options.WatchOption;
import io.etcd.jetcd.watch.WatchResponse;
import java.net.URI;
import java.time.Duration;
import java.util.List;
import java.util.Optional;
import java.util.concurrent.BlockingQueue;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.LinkedBlockingQueue;
import java.util.concurrent.TimeUnit;
import java.util.stream.IntStream;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.extension.RegisterExtension;
import synod.client.SynodClient;
import synod.model.ClusterMember;
import synod.model.HealthReport;

class SynodExtensionIT {
  private static final ByteSequence KEY = bytes("door");

  @RegisterExtension static final SynodExtension synod = SynodExtension.nodes(3);

  @Test
  void jetcdPutsGetsAndWatches() throws Exception {
    BlockingQueue<WatchResponse> seen = new LinkedBlockingQueue<>();
    try (Client etcd = etcd(synod.clientEndpoints())) {
      WatchOption saysWhenItBegins = WatchOption.builder().withCreateNotify(true).build();
      etcd.getWatchClient().watch(KEY, saysWhenItBegins, seen::add);
      assertThat(seen.poll(20, TimeUnit.SECONDS).isCreatedNotify()).isTrue();
      done(etcd.getKVClient().put(KEY, bytes("open")));

      assertThat(done(etcd.getKVClient().get(KEY)).getKvs())
          .extracting(KeyValue::getValue)
          .containsExactly(bytes("open"));
      assertThat(seen.poll(20, TimeUnit.SECONDS).getEvents())
          .extracting(event -> event.getKeyValue().getValue())
          .containsExactly(bytes("open"));
    }
  }

  /**
   * This test and the previous test together cover the calls that jetcd's example program makes.
   */
  @Test
  void jetcdReadsAndWatchesThePast() throws Exception {
    try (Client etcd = etcd(synod.clientEndpoints())) {
      long then = done(etcd.getKVClient().put(KEY, bytes("open"))).getHeader().getRevision();
      done(etcd.getKVClient().put(KEY, bytes("shut")));
      CompletableFuture<WatchResponse> first = new CompletableFuture<>();
      etcd.getWatchClient()
          .watch(KEY, WatchOption.builder().withRevision(then).build(), first::complete);

      assertThat(
              done(etcd.getKVClient().get(KEY, GetOption.builder().withRevision(then).build()))
                  .getKvs())
          .extracting(KeyValue::getValue)
          .containsExactly(bytes("open"));
      assertThat(done(first).getEvents().get(0).getKeyValue().getValue()).isEqualTo(bytes("open"));
    }
  }

  @Test
  void jetcdTakesLeasesAndLocks() throws Exception {
    try (Client etcd = etcd(synod.clientEndpoints())) {
      long first = done(etcd.getLeaseClient().grant(60)).getID();
      long second = done(etcd.getLeaseClient().grant(60)).getID();
      done(etcd.getLockClient().lock(KEY, first));
      CompletableFuture<?> waits = etcd.getLockClient().lock(KEY, second);
      assertThat(waits).isNotDone();

      done(etcd.getLeaseClient().revoke(first));
      done(waits);
    }
  }

  @Test
  void aClientThatATestHasClosedIsReplaced() {
    try (SynodClient client = synod.client()) {
      client.put("door", "open").block();
    }

    assertThat(synod.client().get("door").block().text()).contains("open");
    assertThat(synod.client()).isSameAs(synod.client());
  }

  @Test
  void aTestSeesNoDataFromEarlierTests() throws Exception {
    SynodNode stopped = synod.leader();
    try (Client etcd = etcd(synod.clientEndpoints())) {
      long lease = done(etcd.getLeaseClient().grant(60)).getID();
      done(etcd.getKVClient().put(KEY, KEY, PutOption.builder().withLeaseId(lease).build()));
      done(etcd.getKVClient().put(bytes("window"), KEY));
      stopped.stop();

      synod.beforeEach(null);
      synod.afterEach(null);

      assertThat(done(etcd.getLeaseClient().timeToLive(lease, LeaseOption.DEFAULT)).getTTL())
          .isEqualTo(-1);
    }
    try (Client etcd = etcd(List.of(stopped.endpoint()))) {
      assertThat(done(etcd.getKVClient().get(KEY)).getHeader().getRevision()).isGreaterThan(1);
      assertThat(done(etcd.getKVClient().get(KEY)).getKvs()).isEmpty();
      assertThat(done(etcd.getKVClient().get(bytes("window"))).getKvs()).isEmpty();
    }
  }

  @Test
  void aNodeThatWasCutOffHasCaughtUpBeforeTheNextTest() throws Exception {
    SynodNode behind =
        synod.nodes().stream().filter(node -> node != synod.leader()).findFirst().orElseThrow();
    behind.cutOff();
    long before = revision(behind);
    try (SynodClient store = synod.leader().replica().client()) {
      store.put("door", "shut").toCompletableFuture().join();
    }

    synod.beforeEach(null);
    synod.afterEach(null);

    // The revision advances by two: once for the put, and once for the deletion of the key.
    assertThat(revision(behind)).isEqualTo(before + 2);
  }

  private static long revision(SynodNode node) throws Exception {
    try (Client etcd = etcd(List.of(node.endpoint()))) {
      GetOption local = GetOption.builder().withSerializable(true).build();
      return done(etcd.getKVClient().get(KEY, local)).getHeader().getRevision();
    }
  }

  @Test
  void usersAreDeletedBetweenTests() throws Exception {
    try (Client etcd = etcd(synod.clientEndpoints())) {
      done(etcd.getAuthClient().userAdd(bytes("ann"), bytes("secret")));

      synod.beforeEach(null);
      synod.afterEach(null);

      assertThat(done(etcd.getAuthClient().userList()).getUsers()).isEmpty();
    }
  }

  @Test
  void anotherNodeLeadsWhileTheLeaderIsCutOff() {
    SynodNode before = synod.leader();
    before.cutOff();

    synod.client().put("door", "shut").toCompletableFuture().join();

    assertThat(synod.leader()).isNotSameAs(before);
  }

  @Test
  void aSlowNodeAnswersLate() throws Exception {
    SynodNode slow =
        synod.nodes().stream().filter(node -> node != synod.leader()).findFirst().orElseThrow();
    try (Client etcd = etcd(List.of(slow.endpoint()))) {
      done(etcd.getKVClient().get(KEY));
      assertThatThrownBy(() -> slow.slowDown(Duration.ofMillis(-1)))
          .hasMessageContaining("negative");
      slow.slowDown(Duration.ofMillis(60));
      long begun = System.nanoTime();

      done(etcd.getKVClient().get(KEY));

      // A round trip incurs the delay twice.
      assertThat(Duration.ofNanos(System.nanoTime() - begun)).isGreaterThan(Duration.ofMillis(120));
    }
  }

  @Test
  void aSharedClusterKeepsItsLeasesAndOutlivesTheClass() throws Exception {
    try (SynodCluster cluster = SynodCluster.start(1);
        Client etcd = etcd(cluster.clientEndpoints())) {
      long lease = done(etcd.getLeaseClient().grant(60)).getID();
      done(etcd.getKVClient().put(KEY, KEY, PutOption.builder().withLeaseId(lease).build()));
      // More keys than one page holds. A write's timeout includes its time in the client's queue,
      // so submitting all at once would test the speed of the machine.
      for (int first = 0; first < 2500; first += 100) {
        IntStream.range(first, first + 100)
            .mapToObj(i -> cluster.client().put("order/" + i, "chair").toCompletableFuture())
            .toList()
            .forEach(CompletableFuture::join);
      }
      GetOption all = GetOption.builder().withRange(bytes("z")).build();

      runClass(SynodExtension.of(cluster).wiping(Wipe.NOTHING));
      assertThat(done(etcd.getKVClient().get(bytes("a"), all)).getCount()).isEqualTo(2501);

      runClass(SynodExtension.of(cluster));
      assertThat(done(etcd.getKVClient().get(bytes("a"), all)).getKvs())
          .extracting(KeyValue::getKey)
          .containsExactly(KEY);

      runClass(SynodExtension.of(cluster).wiping(Wipe.EVERYTHING));
      assertThat(done(etcd.getKVClient().get(bytes("a"), all)).getCount()).isZero();
    }
  }

  private static void runClass(SynodExtension extension) {
    extension.beforeAll(null);
    extension.afterAll(null);
  }

  @Test
  void misuseIsExplained() {
    assertThatThrownBy(() -> SynodExtension.nodes(0)).hasMessageContaining("1 to 9 nodes, not 0");
    assertThatThrownBy(() -> SynodExtension.nodes(1).nodes())
        .hasMessageContaining("@RegisterExtension");
  }

  private static Client etcd(List<URI> endpoints) {
    return Client.builder().endpoints(endpoints).build();
  }

  private static <T> T done(CompletableFuture<T> answer) throws Exception {
    return answer.get(20, TimeUnit.SECONDS);
  }

  private static ByteSequence bytes(String text) {
    return ByteSequence.from(text, UTF_8);
  }

  @Test
  void clientsReadTheMembersAndTheHealthEvenWithoutAQuorum() {
    SynodNode last = synod.leader();
    List<SynodNode> others = synod.nodes().stream().filter(node -> node != last).toList();
    try (SynodClient embedded = last.replica().client()) {
      others.get(0).stop();
      assertThat(synod.client().health().block().findings())
          .map(HealthReport.Finding::member)
          .contains(Optional.of(others.get(0).name()));

      others.get(1).stop();
      for (SynodClient client : List.of(synod.client(), embedded)) {
        assertThat(client.health().block().verdict()).isEqualTo(HealthReport.Verdict.UNAVAILABLE);
        assertThat(client.members().block()).hasSize(3).allMatch(ClusterMember::isVoter);
      }
    }
  }
}
