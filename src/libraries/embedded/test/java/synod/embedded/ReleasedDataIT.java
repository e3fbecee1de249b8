package synod.embedded;

import static org.assertj.core.api.Assertions.assertThat;

import java.io.IOException;
import java.nio.file.FileSystem;
import java.nio.file.FileSystems;
import java.nio.file.Files;
import java.nio.file.Path;
import java.time.Duration;
import java.util.List;
import java.util.Map;
import java.util.function.Consumer;
import java.util.stream.Stream;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;
import synod.client.Lease;
import synod.client.ReadOptions;
import synod.client.SynodClient;
import synod.client.WriteOptions;
import synod.model.KeyValue;

/**
 * Starts a replica on the data directory that this build and each release has written. The option
 * {@code -Drecord.release=VERSION} adds the directory of a new release.
 */
class ReleasedDataIT {
  private static final Path RELEASES = Path.of("test/releases");
  private static final String LARGE = "0123456789".repeat(100_000);

  @TempDir Path directory;

  @Test
  void theDataOfEveryReleaseIsReadAndExtended() throws Exception {
    Path current = directory.resolve("current");
    run(current, ReleasedDataIT::write);
    String version = System.getProperty("record.release");
    if (version != null) {
      Path file = Files.createDirectories(RELEASES).resolve(version + ".zip");
      try (FileSystem zip = FileSystems.newFileSystem(file, Map.of("create", true))) {
        copy(current.resolve("n1"), zip.getPath("n1"));
      }
    }
    reopen(current);

    List<Path> releases;
    try (Stream<Path> files = Files.exists(RELEASES) ? Files.list(RELEASES) : Stream.empty()) {
      releases = files.toList();
    }
    for (Path release : releases) {
      Path data = Files.createDirectory(directory.resolve(release.getFileName()));
      try (FileSystem zip = FileSystems.newFileSystem(release)) {
        copy(zip.getPath("n1"), data.resolve("n1"));
      }
      reopen(data);
    }
  }

  private static void reopen(Path data) throws IOException, InterruptedException {
    run(data, ReleasedDataIT::check);
    assertThat(Files.readAllLines(data.resolve("n1/identity")))
        .as("the format of 3.0.0, so that an upgrade from it can be rolled back")
        .startsWith("synod-format=9");
  }

  /** Writes revisions 2 to 7. */
  private static void write(SynodClient client) {
    client.put("changed", "first").block();
    client.put("changed", "second").block();
    client.put("large", LARGE).block();
    client.put("deleted", "gone").block();
    client.delete("deleted").block();
    Lease lease = client.grantLease(Duration.ofHours(1)).block();
    client.put("leased", "held", WriteOptions.DEFAULT.withLease(lease)).block();
    lease.stopRenewing();
  }

  private static void check(SynodClient client) {
    KeyValue changed = client.get("changed").block().entry().orElseThrow();
    assertThat(List.of(changed.createRevision(), changed.modRevision(), changed.version()))
        .containsExactly(2L, 3L, 2L);
    assertThat(changed.text()).isEqualTo("second");
    assertThat(client.get("changed", ReadOptions.LINEARIZABLE.at(2)).block().text())
        .contains("first");
    assertThat(client.get("large").block().text()).contains(LARGE);
    assertThat(client.get("deleted").block().entry()).isEmpty();

    long lease = client.get("leased").block().entry().orElseThrow().lease();
    client.keepLease(lease).block().revoke().block();
    assertThat(client.get("leased").block().entry()).isEmpty();
    assertThat(client.get("leased").block().revision()).isEqualTo(8);
  }

  private static void run(Path data, Consumer<SynodClient> requests) throws InterruptedException {
    try (SynodReplica replica =
            SynodReplica.builder("n1")
                .dataDirectory(data)
                .setting("synod.timing.drain-time", Duration.ofMillis(1))
                .start();
        SynodClient client = replica.client()) {
      assertThat(replica.awaitReady(Duration.ofMinutes(1))).isTrue();
      requests.accept(client);
    }
  }

  /** Copies a data directory without the unpacked native library, which a node recreates. */
  static void copy(Path from, Path to) throws IOException {
    try (Stream<Path> files = Files.walk(from)) {
      for (Path file : files.filter(file -> !file.startsWith(from.resolve("native"))).toList()) {
        Files.copy(file, to.resolve(from.relativize(file).toString()));
      }
    }
  }
}
