package synod.storage.task;

import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.Iterator;
import java.util.List;
import synod.platform.concurrent.Causes;

/**
 * Deletes obsolete files, and remembers a file until its deletion has succeeded. The task counts as
 * failed while any file remains. Not thread-safe.
 */
public final class PendingDeletions {
  /** Removes a file or directory from its path. */
  public interface Deleter {
    void delete(Path path) throws IOException;
  }

  private final MaintenanceTask task;
  private final TaskFailures failures;
  private final Deleter deleter;
  private final List<Path> pending = new ArrayList<>();

  public PendingDeletions(MaintenanceTask task, TaskFailures failures, Deleter deleter) {
    this.task = task;
    this.failures = failures;
    this.deleter = deleter;
  }

  /** Deletes these files, and the files that earlier calls have left. Blocks. */
  public void delete(List<Path> obsolete) {
    pending.addAll(obsolete);
    retry();
  }

  /** Keeps a new file, whose path an obsolete file had until an operator removed that file. */
  public void cancel(Path path) {
    pending.remove(path);
  }

  /** Deletes the files that earlier calls have left. Blocks. */
  public void retry() {
    String problem = null;
    for (Iterator<Path> paths = pending.iterator(); paths.hasNext(); ) {
      Path path = paths.next();
      try {
        // An operator may have removed the file since the last attempt.
        if (!Files.notExists(path)) {
          deleter.delete(path);
        }
        paths.remove();
      } catch (IOException e) {
        problem = path + " cannot be deleted: " + Causes.message(e);
      }
    }
    if (problem == null) {
      failures.succeeded(task);
    } else {
      failures.failed(task, problem);
    }
  }
}
