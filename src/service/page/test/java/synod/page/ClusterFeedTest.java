package synod.page;

import static java.nio.charset.StandardCharsets.UTF_8;
import static org.assertj.core.api.Assertions.assertThat;

import java.util.List;
import java.util.Set;
import java.util.concurrent.CompletableFuture;
import java.util.stream.LongStream;
import org.junit.jupiter.api.Test;

/**
 * Readers receive events in order. A slow reader uses no extra resources, but misses some events.
 */
class ClusterFeedTest {
  private final ClusterFeed feed = new ClusterFeed(0);

  @Test
  void aReaderWaitsForMatchingEvents() {
    CompletableFuture<ClusterFeed.Chunk> chunk = read(1, "elected");
    feed.publish(List.of(event("n1", 1, "accepted")));
    assertThat(chunk).isNotDone();

    feed.publish(List.of(event("n1", 2, "elected")));

    assertThat(chunk.join().events()).extracting(ClusterFeed.Entry::id).containsExactly(2L);
    assertThat(chunk.join().from()).isEqualTo(3);
  }

  @Test
  void urgentEventsAreDeliveredAtOnceWithAllOthers() {
    ClusterFeed slowFeed = new ClusterFeed(Long.MAX_VALUE);
    CompletableFuture<ClusterFeed.Chunk> all =
        slowFeed.read(1, event -> true).toCompletableFuture();
    CompletableFuture<ClusterFeed.Chunk> slots =
        slowFeed.read(1, event -> event.kind().equals("accepted")).toCompletableFuture();
    slowFeed.publish(List.of(event("n1", 1, "accepted")));
    assertThat(all).isNotDone();

    slowFeed.publish(List.of(event("n1", 2, "role-stopped")));

    assertThat(all.join().events()).hasSize(2);
    assertThat(slots).isNotDone();
  }

  @Test
  void afterTheMinimumIntervalAReaderGetsAllAvailableEvents() {
    CompletableFuture<ClusterFeed.Chunk> chunk = read(1, "accepted");
    feed.answerDue();
    assertThat(chunk).isNotDone();

    feed.publish(List.of(event("n1", 1, "accepted"), event("n1", 2, "accepted")));

    assertThat(chunk.join().events()).hasSize(2);
  }

  @Test
  void duplicatesAreDroppedUntilTheNodeRestartsItsNumbers() {
    feed.publish(List.of(event("n1", 1, "elected"), event("n1", 2, "elected")));
    feed.publish(List.of(event("n1", 1, "elected"), event("n2", 1, "elected")));
    assertThat(read(1, "elected").join().events()).hasSize(3);

    feed.forgetNumbers("n1");
    feed.publish(List.of(event("n1", 1, "elected")));

    assertThat(read(1, "elected").join().events()).hasSize(4);
  }

  @Test
  void aSlowReaderLearnsHowMuchItLostAndStillGetsRareEvents() {
    feed.publish(List.of(event("n1", 1, "elected")));
    LongStream.rangeClosed(2, 10_000)
        .forEach(n -> feed.publish(List.of(event("n1", n, "accepted"))));

    ClusterFeed.Chunk chunk = feed.read(1, event -> true).toCompletableFuture().join();

    assertThat(chunk.events().get(0).event().kind()).isEqualTo("elected");
    assertThat(chunk.events().get(1).id()).isEqualTo(chunk.lost() + 2);
    assertThat(chunk.lost()).isBetween(5_000L, 9_000L);
  }

  @Test
  void aLateReaderStillGetsTheLoadAndItDisplacesNoRareEvent() {
    feed.publish(List.of(event("n1", 1, "elected")));
    LongStream.rangeClosed(2, 10_000)
        .forEach(n -> feed.publish(List.of(event("n1", n, n <= 601 ? "load" : "accepted"))));

    assertThat(read(1, "load").join().events()).hasSize(600);
    assertThat(read(1, "elected").join().events()).hasSize(1);
  }

  @Test
  void aLateReaderGetsEachOfTheLatestWritesOnce() {
    byte[] json = "{\"writes\":\"PUT a\"}".getBytes(UTF_8);
    feed.publish(List.of(new StreamEvent("n1", 1, "accepted", 7, 7, Set.of(), json)));
    LongStream.range(2, 10_000).forEach(n -> feed.publish(List.of(event("n1", n, "timer"))));
    feed.publish(List.of(new StreamEvent("n2", 1, "accepted", 8, 8, Set.of(), json)));

    assertThat(read(1, "accepted").join().events())
        .extracting(entry -> entry.event().from())
        .containsExactly(7L, 8L);
  }

  @Test
  void onlyAnEventsOwnFieldNamesWrites() {
    assertThat(namesWrites("{'commands': [{}], 'writes': 'PUT a'}")).isTrue();
    assertThat(namesWrites("{'nested':{'writes':'PUT a'},'writes':null}")).isFalse();
  }

  private static boolean namesWrites(String text) {
    byte[] json = text.replace('\'', '"').getBytes(UTF_8);
    return EventJson.namesWrites(new StreamEvent("n1", 1, "commands", 7, 7, Set.of(), json));
  }

  @Test
  void chunksFollowEachOtherWithoutAGap() {
    LongStream.rangeClosed(1, 4_000)
        .forEach(n -> feed.publish(List.of(event("n1", n, "accepted"))));
    long from = 1;
    long read = 0;
    int chunks = 0;
    while (from <= 4_000) {
      ClusterFeed.Chunk chunk = read(from, "accepted").join();
      assertThat(chunk.lost()).isZero();
      assertThat(chunk.events().get(0).id()).isEqualTo(read + 1);
      read = chunk.events().get(chunk.events().size() - 1).id();
      from = chunk.from();
      chunks++;
    }
    assertThat(read).isEqualTo(4_000);
    assertThat(chunks).isGreaterThan(1);
  }

  @Test
  void waitingReadersAreReleasedAndEnded() {
    CompletableFuture<ClusterFeed.Chunk> released = read(1, "elected");
    feed.release(0);
    assertThat(released.join().events()).isEmpty();

    CompletableFuture<ClusterFeed.Chunk> ended = read(1, "elected");
    feed.end();
    assertThat(ended.join()).isNull();
    assertThat(read(1, "elected").join()).isNull();
  }

  private CompletableFuture<ClusterFeed.Chunk> read(long from, String kind) {
    return feed.read(from, event -> event.kind().equals(kind)).toCompletableFuture();
  }

  private static StreamEvent event(String node, long number, String kind) {
    return new StreamEvent(node, number, kind, 0, 0, Set.of(), new byte[100]);
  }
}
