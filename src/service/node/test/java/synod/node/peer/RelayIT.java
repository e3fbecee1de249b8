package synod.node.peer;

import static org.assertj.core.api.Assertions.assertThat;

import java.nio.charset.StandardCharsets;
import java.nio.file.Path;
import java.util.Map;
import java.util.Set;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.CompletionStage;
import java.util.concurrent.ConcurrentHashMap;
import java.util.concurrent.TimeUnit;
import java.util.concurrent.atomic.AtomicInteger;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.Timeout;
import org.junit.jupiter.api.io.TempDir;
import synod.node.Node;
import synod.node.NodeApi;
import synod.node.TestCluster;
import synod.node.TestFacts;
import synod.node.admin.LiveView;
import synod.node.message.RelayMessage;

/**
 * Tests that a node sends reports to another node only while a user is watching the other node's
 * live page.
 */
@Timeout(60)
class RelayIT {
  @TempDir private Path directory;

  @Test
  void aWatcherSeesAllNodesEvenRestartedOnesAndOtherwiseNothingIsSent() throws Exception {
    try (TestCluster cluster = new TestCluster(directory, 3, "")) {
      Shown first = show(cluster.start("n1"));
      Shown second = show(cluster.start("n2"));
      cluster.start("n3");
      first.relay.tell(new RelayMessage.LocalWatchers(true));
      TestCluster.await(() -> first.seen.containsKey("n2"), "n2 is seen");
      assertThat(first.seen.get("n1")).isEqualTo("past of n1");
      assertThat(second.seen).isEmpty();
      TestCluster.await(() -> second.moments.size() > 1, "n2 is asked how far it is");
      assertThat(first.moments).containsAll(second.moments);

      cluster.stop("n2");
      first.seen.clear();
      Shown again = show(cluster.start("n2"));
      TestCluster.await(() -> first.seen.containsKey("n2"), "n2 is seen again");

      first.relay.tell(new RelayMessage.LocalWatchers(false));
      TestCluster.await(() -> !again.watched && !first.watched, "nobody is watched any more");
      int reports = again.reports.get();

      CompletableFuture<byte[]> answer = new CompletableFuture<>();
      first.relay.tell(new RelayMessage.Ask("n2", bytes("how are you"), answer));
      assertThat(new String(answer.get(10, TimeUnit.SECONDS), StandardCharsets.UTF_8))
          .isEqualTo("n2 was asked how are you");
      assertThat(again.reports.get()).isEqualTo(reports);
    }
  }

  @Test
  void reportsAndRequestsArriveAfterAkkaHasQuarantinedANode() throws Exception {
    try (TestCluster cluster = new TestCluster(directory, 2, TestCluster.AKKA).startAll()) {
      cluster.quarantine("n1", "n2");
      Shown first = show(cluster.node("n1"));
      show(cluster.node("n2"));

      first.relay.tell(new RelayMessage.LocalWatchers(true));
      TestCluster.await(() -> first.seen.containsKey("n2"), "n2 is seen");
      CompletableFuture<byte[]> answer = new CompletableFuture<>();
      first.relay.tell(new RelayMessage.Ask("n2", bytes("this"), answer));
      assertThat(answer.get(10, TimeUnit.SECONDS)).isEqualTo(bytes("n2 was asked this"));
    }
  }

  /** Reports are produced by the live page's code, whose errors must not stop the relay. */
  @Test
  void aFailureIsFollowedByTheNextReport() throws Exception {
    try (TestCluster cluster = new TestCluster(directory, 1, "")) {
      Shown node = show(cluster.start("n1"));
      node.failures.set(2);
      node.relay.tell(new RelayMessage.LocalWatchers(true));
      TestCluster.await(() -> node.reports.get() >= 4, "it goes on");
      assertThat(node.failures.get()).isNegative();
    }
  }

  private static Shown show(Node node) {
    Shown shown = new Shown(node.api());
    shown.relay.tell(new RelayMessage.Open(shown));
    return shown;
  }

  private static byte[] bytes(String text) {
    return text.getBytes(StandardCharsets.UTF_8);
  }

  /** A fake live view whose reports contain the node's name. */
  private static final class Shown implements LiveView {
    private final String node;
    private final akka.actor.typed.ActorRef<RelayMessage> relay;
    private final Map<String, String> seen = new ConcurrentHashMap<>();
    private final Set<Long> moments = ConcurrentHashMap.newKeySet();
    private final AtomicInteger reports = new AtomicInteger();
    private final AtomicInteger answers = new AtomicInteger();
    private final AtomicInteger failures = new AtomicInteger();
    private volatile boolean watched;

    private Shown(NodeApi nodeApi) {
      node = nodeApi.config().self().name();
      relay = TestFacts.actors(nodeApi).relay();
    }

    @Override
    public void watched(boolean anywhere, boolean here) {
      watched = anywhere;
    }

    @Override
    public void askedForProgress(long moment) {
      moments.add(moment);
    }

    @Override
    public byte[] report() {
      reports.incrementAndGet();
      if (failures.getAndDecrement() > 0) {
        throw new IllegalStateException("cannot be shown");
      }
      return new byte[0];
    }

    @Override
    public byte[] past() {
      return bytes("past of " + node);
    }

    @Override
    public void received(String from, byte[] report) {
      seen.putIfAbsent(from, new String(report, StandardCharsets.UTF_8));
    }

    @Override
    public void tick() {}

    @Override
    public CompletionStage<byte[]> answer(byte[] request) {
      answers.incrementAndGet();
      return CompletableFuture.completedFuture(
          bytes(node + " was asked " + new String(request, StandardCharsets.UTF_8)));
    }
  }
}
