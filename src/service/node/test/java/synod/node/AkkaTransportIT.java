package synod.node;

import static org.assertj.core.api.Assertions.assertThat;
import static synod.node.TestCluster.await;

import akka.actor.typed.ActorRef;
import akka.actor.typed.ActorRefResolver;
import akka.actor.typed.ActorSystem;
import akka.remote.artery.ArteryTransport;
import java.io.DataInputStream;
import java.net.InetAddress;
import java.net.ServerSocket;
import java.net.Socket;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.List;
import java.util.Set;
import java.util.function.ToLongFunction;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;
import synod.node.config.Addresses;
import synod.node.config.FreePorts;
import synod.node.health.AkkaStatus;
import synod.node.health.NodeMonitor;
import synod.node.message.Bundle;
import synod.node.message.MalformedMessage;
import synod.node.peer.channel.PeerTraffic;
import synod.node.state.NodeHealth;
import synod.paxos.Ballot;
import synod.paxos.Message;
import synod.paxos.Role;

/** Tests that Paxos messages travel through Akka, and that no state of Akka stops the store. */
class AkkaTransportIT {
  private static final List<String> NODES = List.of("n1", "n2", "n3");

  @TempDir Path directory;

  @Test
  void nineInTenSmallMessagesTravelThroughAkkaAndLargeOnesAndHeartbeatsTakeTheChannel()
      throws Exception {
    try (TestCluster cluster = new TestCluster(directory, 3, TestCluster.AKKA)) {
      awaitRoutes(cluster.startAll(), NODES);
      long throughAkka = 0;
      long throughChannel = 0;
      for (int i = 0; i < 60; i++) {
        // A slow machine can lose a route for a moment. The messages until it is back do not count.
        awaitRoutes(cluster, NODES);
        throughAkka -= sent(cluster, PeerTraffic::akkaMessages);
        throughChannel -= sent(cluster, PeerTraffic::channelMessages);
        cluster.put(NODES.get(i % 3), "key", "value " + i);
        assertThat(cluster.get(NODES.get((i + 1) % 3), "key")).isEqualTo("value " + i);
        throughAkka += sent(cluster, PeerTraffic::akkaMessages);
        throughChannel += sent(cluster, PeerTraffic::channelMessages);
      }
      assertThat(throughAkka).isGreaterThan(200).isGreaterThan(9 * throughChannel);
      assertThat(route(cluster, "n1", "n2").inbox())
          .isEqualTo(address(cluster, "n2") + "/user/inbox");
      assertThat(status(cluster, "n3").akka().orElseThrow().joinedThrough()).containsExactly("n1");

      long channel = sent(cluster, PeerTraffic::channelMessages);
      String large = "x".repeat(300_000);
      cluster.put("n1", "key", large);
      assertThat(cluster.get("n2", "key")).isEqualTo(large);
      assertThat(sent(cluster, PeerTraffic::channelMessages)).isGreaterThan(channel);

      await(() -> isQuietForTenHeartbeats(cluster), "an idle cluster sends nothing through Akka");
    }
  }

  @Test
  void eachPartOfABundleIsCheckedAndDeliveredOnItsOwn() throws Exception {
    try (TestCluster cluster = new TestCluster(directory, 2, TestCluster.AKKA).startAll()) {
      awaitRoutes(cluster, List.of("n1", "n2"));
      ActorRef<Object> inbox = inboxOfN2(cluster);
      long ticket = status(cluster, "n1").peers().get("n2").ticket();
      long epoch = cluster.members("n2").epoch();
      var forged = new Bundle.Part(Role.ACCEPTOR, prepare(epoch, 2_000_000));
      var misrouted = new Bundle.Part(Role.ACCEPTOR, new Message.ProgressQuery());
      var valid = new Bundle.Part(Role.ACCEPTOR, prepare(epoch, 1_000_000));

      inbox.tell("a message of another type");
      inbox.tell(new Bundle(ticket + 1, 1, 0, false, List.of(forged)));
      inbox.tell(new Bundle(ticket, 1, 0, false, List.of(misrouted, valid)));

      await(() -> cluster.status("n2").promised().round() >= 1_000_000, "n2 promises");
      assertThat(cluster.status("n2").promised().round()).isLessThan(2_000_000);
      assertThat(status(cluster, "n2").peers().get("n1").misroutedMessages()).isOne();
      assertThat(cluster.status("n2").role(Role.ACCEPTOR).failures()).isZero();
    }
  }

  @Test
  void nodesWorkTogetherWithAnotherTransportAndAfterAQuarantine() throws Exception {
    try (TestCluster cluster = new TestCluster(directory, 3, TestCluster.AKKA)) {
      cluster.configure("n1", "synod.transport = direct");
      cluster.startAll();
      awaitRoutes(cluster, List.of("n2", "n3"));

      assertServes(cluster, NODES);
      assertThat(TestFacts.actors(cluster.node("n1").api()).system().address().hasLocalScope())
          .isTrue();
      assertThat(route(cluster, "n1", "n2").reason()).isEqualTo("n1 has the transport direct");
      assertThat(route(cluster, "n2", "n1").reason()).isEqualTo("n1 offers no route through Akka");
      assertThat(status(cluster, "n1").reachability().up()).containsExactlyElementsOf(NODES);

      cluster.quarantine("n2", "n3");
      cluster.stop("n1");
      await(
          () -> status(cluster, "n2").reachability().unreachable().equals(Set.of("n1")),
          "n2 misses n1");
      assertServes(cluster, List.of("n2", "n3"));
      await(() -> !route(cluster, "n2", "n3").usesAkka(), "n2 falls back to the channel");
    }
  }

  @Test
  void malformedBytesAreDroppedAndLaterMessagesArrive() throws Exception {
    try (TestCluster cluster = new TestCluster(directory, 2, TestCluster.AKKA)) {
      cluster.configure("n1", MalformedMessage.SENDER_SETTINGS);
      awaitRoutes(cluster.startAll(), List.of("n1", "n2"));
      ActorRef<Object> inbox = inboxOfN2(cluster);
      long ticket = status(cluster, "n1").peers().get("n2").ticket();
      long epoch = cluster.members("n2").epoch();

      MalformedMessage.all().forEach(inbox::tell);
      var valid = new Bundle.Part(Role.ACCEPTOR, prepare(epoch, 1_000_000));
      inbox.tell(new Bundle(ticket, 1, 0, false, List.of(valid)));

      await(() -> cluster.status("n2").promised().round() >= 1_000_000, "n2 promises");
      assertThat(cluster.status("n2").role(Role.ACCEPTOR).failures()).isZero();
      assertServes(cluster, List.of("n1", "n2"));
    }
  }

  @Test
  void aNodeStartsAlthoughItsAkkaPortIsTaken() throws Exception {
    try (ServerSocket stranger = new ServerSocket(0, 1, InetAddress.getLoopbackAddress())) {
      String settings = TestCluster.AKKA + "synod.listen.akka-port = " + stranger.getLocalPort();
      try (TestCluster cluster = new TestCluster(directory, 1, settings).startAll()) {
        assertServes(cluster, List.of("n1"));
      }
    }
  }

  @Test
  void aRouteComesUpAfterAConnectionWithoutATicketWasRefused() throws Exception {
    int port = FreePorts.find(1).get(0);
    try (TestCluster cluster = new TestCluster(directory, 2, 1, TestCluster.AKKA)) {
      cluster.fixAkkaPort("n2", port);
      ActorSystem<?> first = TestFacts.actors(cluster.start("n1").api()).system();
      String second = address(cluster, "n1").replaceFirst("[0-9]+$", "" + port);
      try (ServerSocket early = new ServerSocket(port, 9, InetAddress.getLoopbackAddress())) {
        ActorRefResolver.get(first).resolveActorRef(second + "/user/inbox").tell("early");
        // Akka opens a connection for control messages, and one for ordinary messages.
        for (int i = 0; i < 2; i++) {
          try (Socket connection = early.accept()) {
            assertThat(new DataInputStream(connection.getInputStream()).readLong()).isZero();
          }
        }
      }

      cluster.start("n2");

      awaitRoutes(cluster, List.of("n1", "n2"));
      assertThat(address(cluster, "n2")).isEqualTo(second);
    }
  }

  @Test
  void aPeerConnectsAfterStrangersHaveExceededTheLimitOfConnections() throws Exception {
    String settings = TestCluster.AKKA + "akka.io.tcp.max-channels = 8";
    try (TestCluster cluster = new TestCluster(directory, 2, 1, settings)) {
      int port =
          TestFacts.actors(cluster.start("n1").api()).system().address().getPort().orElseThrow();
      List<Socket> strangers = new ArrayList<>();
      for (int i = 0; i < 8; i++) {
        strangers.add(new Socket(InetAddress.getLoopbackAddress(), port));
      }
      // The listener counts against the limit, so it refuses the last stranger.
      strangers.get(7).setSoTimeout(20_000);
      assertThat(strangers.get(7).getInputStream().read()).isNegative();
      for (Socket stranger : strangers) {
        stranger.close();
      }

      cluster.start("n2");

      awaitRoutes(cluster, List.of("n1", "n2"));
    }
  }

  @Test
  @Tag("nightly")
  void aRestartedNodeRejoinsAtItsAddressWhileTheSeedStaysDown() throws Exception {
    // Without this phase, a node stops as if it had crashed.
    String crashes = "akka.coordinated-shutdown.phases.cluster-leave.enabled = off";
    try (TestCluster cluster = new TestCluster(directory, 3, TestCluster.AKKA + crashes)) {
      cluster.fixAkkaPort("n3", FreePorts.find(1).get(0));
      awaitRoutes(cluster.startAll(), NODES);
      String address = address(cluster, "n3");

      cluster.stop("n1");
      cluster.stop("n3");
      cluster.start("n3");

      // The node serves before it joins, and meanwhile reports its port for new cluster files.
      NodeMonitor n3 = status(cluster, "n3");
      await(() -> n3.akka().orElseThrow().address().equals(address), "n3 reports its address");
      NodeHealth.Akka waiting = n3.akka().orElseThrow().health();
      assertThat(waiting.isStarting()).isTrue();
      assertThat(waiting.isPortFixed()).isTrue();

      awaitRoutes(cluster, List.of("n2", "n3"));
      assertThat(address(cluster, "n3")).isEqualTo(address);
      assertServes(cluster, List.of("n2", "n3"));

      cluster.start("n1");
      awaitRoutes(cluster, NODES);
    }
  }

  @Test
  void aStoppedNodeReleasesItsPortAlthoughAkkaLeavesAConnectionOpen() throws Exception {
    try (TestCluster cluster = new TestCluster(directory, 2, TestCluster.AKKA)) {
      int port = FreePorts.find(1).get(0);
      cluster.fixAkkaPort("n2", port);
      awaitRoutes(cluster.startAll(), List.of("n1", "n2"));
      ActorSystem<?> system = TestFacts.actors(cluster.node("n2").api()).system();

      // This forces the outcome of a race in Akka's shutdown: the streams complete without failing.
      ((ArteryTransport) cluster.remoting("n2").transport()).killSwitch().shutdown();
      cluster.stop("n2");

      assertThat(Addresses.whyTaken("127.0.0.1", port)).isEmpty();
      assertThat(system.whenTerminated().isCompleted()).isTrue();
    }
  }

  @Test
  void aNodeThatTheAkkaClusterDoesNotAdmitIsReachedAtItsAddress() throws Exception {
    try (TestCluster cluster = new TestCluster(directory, 2, TestCluster.AKKA)) {
      // The founder then ignores every request to join.
      cluster.configure("n1", "akka.remote.artery.trusted-selection-paths = []");
      awaitRoutes(cluster.startAll(), List.of("n1", "n2"));

      assertThat(status(cluster, "n2").akka().orElseThrow().health().hasJoined()).isFalse();
      assertServes(cluster, List.of("n1", "n2"));
    }
  }

  @Test
  void oneAkkaClusterFormsAlthoughEachNodeListsAnotherSeedFirst() throws Exception {
    try (TestCluster cluster = new TestCluster(directory, 2, TestCluster.AKKA)) {
      cluster.configure("n1", "synod.cluster.seed-nodes = [n2, n1]");
      cluster.configure("n2", "synod.cluster.seed-nodes = [n1, n2]");
      awaitRoutes(cluster.startAll(), List.of("n1", "n2"));
      for (String node : List.of("n1", "n2")) {
        assertThat(status(cluster, node).akka().orElseThrow().joinedThrough())
            .containsExactly("n1");
      }
    }
  }

  @Test
  void aNodeIsReachedAlthoughItSpellsItsHostDifferently() throws Exception {
    try (TestCluster cluster = new TestCluster(directory, 2, TestCluster.AKKA)) {
      cluster.spellHosts("n2", "localhost");
      awaitRoutes(cluster.startAll(), List.of("n1", "n2"));

      assertThat(route(cluster, "n1", "n2").inbox()).contains("@localhost:");
      assertThat(route(cluster, "n2", "n1").inbox()).contains("@127.0.0.1:");
    }
  }

  private static boolean isQuietForTenHeartbeats(TestCluster cluster) {
    long before = sent(cluster, PeerTraffic::akkaMessages);
    long goal = sent(cluster, PeerTraffic::receivedHeartbeats) + 10;
    await(() -> sent(cluster, PeerTraffic::receivedHeartbeats) >= goal, "heartbeats arrive");
    return sent(cluster, PeerTraffic::akkaMessages) == before;
  }

  private static ActorRef<Object> inboxOfN2(TestCluster cluster) {
    return ActorRefResolver.get(TestFacts.actors(cluster.node("n1").api()).system())
        .resolveActorRef(address(cluster, "n2") + "/user/inbox");
  }

  private static Message prepare(long epoch, long round) {
    return new Message.Prepare(new Ballot(epoch, round, "n1", 1), 1);
  }

  private static void assertServes(TestCluster cluster, List<String> nodes) {
    for (String node : nodes) {
      await(() -> cluster.status(node).ready(), node + " is ready");
      cluster.put(node, "key", node);
      assertThat(cluster.get(nodes.get(0), "key")).isEqualTo(node);
    }
  }

  private static void awaitRoutes(TestCluster cluster, List<String> nodes) {
    for (String from : nodes) {
      nodes.stream().filter(to -> !to.equals(from)).forEach(to -> cluster.awaitRoute(from, to));
    }
  }

  private static long sent(TestCluster cluster, ToLongFunction<PeerTraffic> count) {
    return NODES.stream()
        .flatMap(node -> status(cluster, node).peers().values().stream())
        .mapToLong(count)
        .sum();
  }

  private static AkkaStatus.Route route(TestCluster cluster, String from, String to) {
    return status(cluster, from).routes().get(to);
  }

  private static String address(TestCluster cluster, String node) {
    return TestFacts.actors(cluster.node(node).api()).system().address().toString();
  }

  private static NodeMonitor status(TestCluster cluster, String node) {
    return cluster.node(node).api().monitor();
  }
}
