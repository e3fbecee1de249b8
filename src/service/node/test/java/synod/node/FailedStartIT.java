package synod.node;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import java.nio.file.Files;
import java.nio.file.Path;
import java.util.List;
import java.util.Optional;
import java.util.Set;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.CompletionStage;
import java.util.concurrent.atomic.AtomicInteger;
import java.util.stream.Stream;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.Timeout;
import org.junit.jupiter.api.io.TempDir;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.MethodSource;
import synod.membership.Member;
import synod.node.config.Addresses;
import synod.node.config.NodeConfig;
import synod.node.health.NodeEvent;
import synod.storage.DiskStorage;

/** Tests that a start or a restart that fails releases the node's lock, ports and threads. */
@Timeout(value = 120, threadMode = Timeout.ThreadMode.SEPARATE_THREAD)
class FailedStartIT {
  @TempDir Path directory;

  /** An endpoint that runs some code instead of opening a port. */
  private record Opening(Runnable action) implements Endpoint {
    @Override
    public void on(NodeEvent event) {}

    @Override
    public CompletionStage<?> open(NodeApi nodeApi) {
      action.run();
      return CompletableFuture.completedFuture(true);
    }
  }

  static Stream<Runnable> failures() {
    return Stream.of(
        () -> {
          throw new IllegalArgumentException("injected: no usable cipher suite");
        },
        () -> {
          throw new NoClassDefFoundError("injected");
        });
  }

  @ParameterizedTest
  @MethodSource("failures")
  void anEndpointThatThrowsLeavesNothingBehind(Runnable failure) {
    try (TestCluster cluster = new TestCluster(directory, 1, "")) {
      Set<Thread> before = Thread.getAllStackTraces().keySet();

      assertThatThrownBy(() -> cluster.startSynod("n1", new Opening(failure)))
          .hasMessageContaining("injected");

      assertReleased(cluster.config("n1"));
      TestCluster.await(
          () ->
              Thread.getAllStackTraces().keySet().stream()
                  .filter(thread -> !before.contains(thread))
                  .noneMatch(thread -> thread.getName().endsWith("-n1")),
          "the node's threads have ended");
      assertThat(cluster.startSynod("n1").awaitReady()).isTrue();
    }
  }

  @Test
  void anErrorDuringARepairEndsTheReplica() throws Exception {
    try (TestCluster cluster = new TestCluster(directory, 3, "").startAll()) {
      cluster.expectDamage("n3");
      cluster.stop("n3");
      Files.writeString(cluster.dataDirectory("n3").resolve("state/CORRUPT"), "a bit has flipped");
      AtomicInteger starts = new AtomicInteger();
      Synod repaired =
          cluster.startSynod(
              "n3",
              new Opening(
                  () -> {
                    if (starts.incrementAndGet() > 1) {
                      throw new NoClassDefFoundError("injected");
                    }
                  }));

      assertThat(repaired.whenEnded()).succeedsWithin(TestCluster.TIMEOUT);

      assertThat(starts).hasValue(2);
      assertThat(repaired.awaitReady()).isFalse();
      repaired.close();
      assertReleased(cluster.config("n3"));
    }
  }

  @Test
  void aStopEndsARepairThatWaitsForDiskSpace() throws Exception {
    // With this name, the refusal of a locked directory reads like the error of a full disk.
    Path full = Files.createDirectory(directory.resolve("No space left on device"));
    try (TestCluster cluster = new TestCluster(full, 3, "").startAll()) {
      cluster.expectDamage("n3");
      cluster.stop("n3");
      Files.writeString(cluster.dataDirectory("n3").resolve("state/CORRUPT"), "a bit has flipped");
      NodeConfig config = cluster.config("n3");
      AtomicInteger starts = new AtomicInteger();
      CompletableFuture<DiskStorage> locked = new CompletableFuture<>();
      Synod repaired =
          Synod.start(
              config,
              cluster.akkaConfig("n3"),
              () -> {
                if (starts.incrementAndGet() > 1) {
                  locked.complete(new DiskStorage(config.storage()));
                }
                return List.of();
              });
      try {
        assertThat(locked).succeedsWithin(TestCluster.TIMEOUT);

        repaired.stop();

        assertThat(repaired.whenEnded()).succeedsWithin(TestCluster.TIMEOUT);
      } finally {
        Optional.ofNullable(locked.getNow(null)).ifPresent(DiskStorage::close);
        repaired.close();
      }
      assertReleased(config);
    }
  }

  private static void assertReleased(NodeConfig config) {
    Member self = config.listening();
    assertThat(Addresses.whyTaken(self.host(), self.peerPort())).isEmpty();
    new DiskStorage(config.storage()).close();
  }
}
