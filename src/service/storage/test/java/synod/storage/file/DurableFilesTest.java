package synod.storage.file;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import java.io.IOException;
import java.nio.file.AccessDeniedException;
import java.nio.file.FileSystem;
import java.nio.file.FileSystemException;
import java.nio.file.FileSystems;
import java.nio.file.NoSuchFileException;
import java.nio.file.Path;
import java.util.ArrayDeque;
import java.util.Deque;
import java.util.List;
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

  @Test
  void aBusyFileIsRetriedUntilItIsFree() throws IOException {
    Deque<IOException> failures =
        new ArrayDeque<>(List.of(new AccessDeniedException("a"), new FileSystemException("a")));

    DurableFiles.retry(3, () -> failWithNext(failures));

    assertThat(failures).isEmpty();
  }

  @Test
  void retriesEndAtTheLimitAndAtAnyOtherError() {
    IOException busy = new AccessDeniedException("a");
    IOException missing = new NoSuchFileException("a");
    Deque<IOException> failures = new ArrayDeque<>(List.of(busy, busy, missing));

    assertThatThrownBy(() -> DurableFiles.retry(2, () -> failWithNext(failures))).isSameAs(busy);
    assertThatThrownBy(() -> DurableFiles.retry(2, () -> failWithNext(failures))).isSameAs(missing);
  }

  private static void failWithNext(Deque<IOException> failures) throws IOException {
    if (!failures.isEmpty()) {
      throw failures.remove();
    }
  }
}
