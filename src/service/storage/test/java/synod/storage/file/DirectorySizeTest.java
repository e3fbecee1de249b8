package synod.storage.file;

import static org.assertj.core.api.Assertions.assertThat;

import java.io.IOException;
import java.nio.file.FileSystem;
import java.nio.file.FileSystems;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.Map;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

class DirectorySizeTest {
  /** Like Windows, a ZIP file system has no file keys. */
  @Test
  void withoutFileKeysASharedTableCountsOnlyTowardTheState(@TempDir Path directory)
      throws IOException {
    try (FileSystem zip =
        FileSystems.newFileSystem(directory.resolve("a.zip"), Map.of("create", true))) {
      Path state = Files.createDirectories(zip.getPath("/data/state"));
      Path checkpoint = Files.createDirectories(zip.getPath("/data/checkpoints/7/state"));
      Files.write(state.resolve("2.sst"), new byte[100]);
      Files.write(checkpoint.resolve("2.sst"), new byte[100]);
      Files.write(checkpoint.resolve("1.sst"), new byte[30]);

      assertThat(DirectorySize.byPart(zip.getPath("/data")))
          .containsEntry("state", 100L)
          .containsEntry("checkpoints", 30L);
    }
  }
}
