package synod.storage.file;

import static org.assertj.core.api.Assertions.assertThat;

import java.io.IOException;
import java.nio.file.FileSystem;
import java.nio.file.FileSystems;
import java.nio.file.Path;
import java.util.Map;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

class DurableFilesTest {
  /** Like Windows, a ZIP file system has no POSIX permissions and cannot open a directory. */
  @Test
  void worksOnAFileSystemWithoutPosixFeatures(@TempDir Path directory) throws IOException {
    try (FileSystem zip =
        FileSystems.newFileSystem(directory.resolve("a.zip"), Map.of("create", true))) {
      Path data = zip.getPath("/var/data");

      DurableFiles.createDirectories(data);
      DurableFiles.restrictToOwner(data);
      DurableFiles.replace(data.resolve("identity"), "n1");

      assertThat(data.resolve("identity")).hasContent("n1");
    }
  }
}
