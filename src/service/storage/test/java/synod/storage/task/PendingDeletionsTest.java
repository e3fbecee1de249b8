package synod.storage.task;

import static org.assertj.core.api.Assertions.assertThat;

import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.List;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

class PendingDeletionsTest {
  @TempDir Path directory;
  private final TaskFailures failures = new TaskFailures();
  private final PendingDeletions deletions =
      new PendingDeletions(MaintenanceTask.TRIM, failures, Files::delete);

  @Test
  void aFileThatRemainsIsReportedAlthoughLaterFilesAreDeleted() throws IOException {
    Path stuck = directory.resolve("stuck");
    Path obstacle = Files.createDirectories(stuck.resolve("obstacle"));
    Path later = Files.createFile(directory.resolve("later"));

    deletions.delete(List.of(stuck));
    deletions.delete(List.of(later));
    assertThat(later).doesNotExist();
    assertThat(failures.repeated()).isEmpty();
    deletions.retry();
    assertThat(failures.repeated().get(MaintenanceTask.TRIM)).contains(stuck.toString());

    Files.delete(obstacle);
    deletions.retry();
    assertThat(stuck).doesNotExist();
    assertThat(failures.hasAnyFailed()).isFalse();
  }

  @Test
  void aFileThatIsAlreadyGoneIsNoFailure() {
    deletions.delete(List.of(directory.resolve("gone")));

    assertThat(failures.hasAnyFailed()).isFalse();
  }
}
