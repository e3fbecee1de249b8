package synod.embedded;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import com.typesafe.config.ConfigFactory;
import java.nio.file.Files;
import java.nio.file.Path;
import java.time.Duration;
import java.time.temporal.ChronoUnit;
import java.util.List;
import java.util.concurrent.locks.LockSupport;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;
import synod.client.RangeQuery;
import synod.client.SynodClient;
import synod.client.WriteOptions;
import synod.client.exception.RefusedException;
import synod.node.config.FreePorts;

class SynodReplicaIT {
  private static final Duration TIMEOUT = Duration.ofMinutes(1);

  @TempDir Path directory;

  @Test
  void aReplicaWithoutMembersKeepsItsDataAcrossRestarts() throws Exception {
    for (int start = 1; start <= 2; start++) {
      SynodReplica replica = builder().start();
      try (replica;
          SynodClient client = replica.client()) {
        assertThat(replica.awaitReady(TIMEOUT)).isTrue();
        assertThat(replica.status().leader()).contains("n1");
        assertThat(replica.finalizeUpgrade()).isOne();
        assertThat(client.range(RangeQuery.prefix("start/")).block().entries()).hasSize(start - 1);
        WriteOptions endless = WriteOptions.DEFAULT.withTimeout(ChronoUnit.FOREVER.getDuration());
        client.put("start/" + start, "done", endless).block();
        assertThatThrownBy(builder()::start).isInstanceOf(ReplicaStartException.class);
      }
      assertThat(replica.whenStopped()).isCompleted();
      assertThatThrownBy(replica::finalizeUpgrade).isInstanceOf(RefusedException.class);
      assertThat(replica.status().notReadyReason()).contains("the replica has stopped");
      assertThat(replica.status().failure()).as("closing is no failure").isEmpty();
      assertThat(replica.awaitReady(Duration.ofDays(1))).isFalse();
    }
  }

  @Test
  void theApplicationsPropertiesForOtherAkkaModulesDoNotPreventAStart() throws Exception {
    System.setProperty("akka.http.server.default-http-port", "8080");
    ConfigFactory.invalidateCaches();
    try (SynodReplica replica = builder().start()) {
      assertThat(replica.awaitReady(TIMEOUT)).isTrue();
    } finally {
      System.clearProperty("akka.http.server.default-http-port");
      ConfigFactory.invalidateCaches();
    }
  }

  @Test
  void aReplicaIsNotReadyWithoutAMajority() throws Exception {
    List<Integer> ports = FreePorts.find(4);
    try (SynodReplica replica =
        builder()
            .member("n1", "127.0.0.1", ports.get(0), ports.get(1))
            .member("n2", "127.0.0.1", ports.get(2), ports.get(3))
            .start()) {
      assertThat(replica.awaitReady(Duration.ofMillis(100))).isFalse();
      assertThat(replica.status().leader()).isEmpty();
      assertThat(replica.status().notReadyReason().orElseThrow()).contains("has not formed");
      assertThat(replica.status().failure()).isEmpty();
    }
  }

  @Test
  void aReplicaThatServesNoClientsMakesScheduledBackups(@TempDir Path backups) throws Exception {
    try (SynodReplica replica =
        builder()
            .setting("synod.limits.low-space-bytes", 0)
            .setting("synod.backup.directory", backups.toString())
            .setting("synod.backup.interval", Duration.ofHours(1))
            .start()) {
      long deadline = System.nanoTime() + TIMEOUT.toNanos();
      while (replica.lastBackup().isEmpty()) {
        assertThat(System.nanoTime() - deadline).as("waiting for the first backup").isNegative();
        LockSupport.parkNanos(Duration.ofMillis(20).toNanos());
      }
      assertThat(backups.resolve("n1")).isDirectoryContaining("glob:**.db");
    }
  }

  @Test
  void invalidSettingsAreNamed() throws Exception {
    Path file = Files.writeString(directory.resolve("synod.conf"), "synod.limits.haep = 1 GiB");

    assertInvalid(builder().settingsFile(file), "synod.conf does not define synod.cluster.nodes");
    assertInvalid(
        builder().member("n1", "127.0.0.1", 1, 2).settingsFile(file),
        "synod.conf",
        "synod.limits.haep");
    assertInvalid(builder().settingsFile(directory.resolve("none.conf")), "none.conf");
    assertInvalid(builder().setting("synod.timing.drain-time", "soon"), "synod.timing.drain-time");
    assertInvalid(SynodReplica.builder("n1"), "dataDirectory");
    assertThatThrownBy(() -> builder().setting("akka.loglevel", "OFF"))
        .hasMessageContaining("akka.loglevel");
  }

  private static void assertInvalid(SynodReplica.Builder builder, String... words) {
    assertThatThrownBy(builder::start)
        .isInstanceOf(IllegalArgumentException.class)
        .hasMessageContainingAll(words);
  }

  private SynodReplica.Builder builder() {
    return SynodReplica.builder("n1")
        .dataDirectory(directory)
        .setting("synod.timing.drain-time", Duration.ofMillis(1));
  }
}
