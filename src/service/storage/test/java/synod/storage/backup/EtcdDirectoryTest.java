package synod.storage.backup;

import static java.nio.charset.StandardCharsets.UTF_8;
import static org.assertj.core.api.Assertions.assertThat;

import java.io.IOException;
import java.io.InputStream;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.List;
import java.util.zip.GZIPInputStream;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

/** Uses the start of a log of etcd 3.5, directly after etcdutl's restore and after etcd has run. */
class EtcdDirectoryTest {
  @TempDir Path directory;

  @Test
  void aDirectoryThatEtcdutlHasRestoredNamesItsMembers() throws IOException {
    assertThat(members("restored.wal.gz")).singleElement().asString().contains("\"name\":\"a\"");
  }

  @Test
  void aDirectoryOnWhichEtcdHasRunDoesNotCountAsRestored() throws IOException {
    assertThat(members("used.wal.gz")).isEmpty();
  }

  private List<String> members(String resource) throws IOException {
    Path logs = Files.createDirectories(directory.resolve("member/wal"));
    try (InputStream in = new GZIPInputStream(getClass().getResourceAsStream(resource))) {
      Files.copy(in, logs.resolve("0000000000000000-0000000000000000.wal"));
    }
    return EtcdDirectory.restoredMembers(directory).stream()
        .map(json -> new String(json, UTF_8))
        .toList();
  }
}
