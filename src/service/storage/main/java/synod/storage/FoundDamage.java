package synod.storage;

import java.io.IOException;
import java.nio.charset.StandardCharsets;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.Optional;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.CompletionStage;
import synod.logging.Log;
import synod.platform.concurrent.Causes;
import synod.storage.file.DurableFiles;
import synod.storage.file.StorageRefusedException;
import synod.storage.rocksdb.StateStorage;

/**
 * The first damage that a running node has found in its files. It is recorded in a file of its own,
 * because a damaged database may accept no write. The file is in the state's directory, so it
 * disappears with the data that a repair replaces. Thread-safe.
 */
final class FoundDamage {
  private static final Log LOG = Log.of(FoundDamage.class);
  private static final String FILE = "CORRUPT";

  private final Path file;
  private final CompletableFuture<String> found = new CompletableFuture<>();

  /** Starts with the damage that an earlier run has recorded, if there is any. */
  FoundDamage(Path data) {
    file = data.resolve(StateStorage.DIRECTORY).resolve(FILE);
    recordedIn(data).ifPresent(found::complete);
  }

  /** Returns the damage that is recorded in a data directory. */
  static Optional<String> recordedIn(Path data) {
    Path file = DataDirectory.statePath(data).resolve(FILE);
    try {
      return Files.exists(file)
          ? Optional.of(new String(Files.readAllBytes(file), StandardCharsets.UTF_8))
          : Optional.empty();
    } catch (IOException e) {
      throw new StorageRefusedException(file + " cannot be read: " + Causes.message(e), e);
    }
  }

  /** Records the damage durably, and then completes {@link #whenFound}. The first call blocks. */
  synchronized void report(String reason) {
    if (found.isDone()) {
      return;
    }
    try {
      DurableFiles.replace(file, reason);
    } catch (IOException e) {
      LOG.warn("{} cannot be written: {}", file, Causes.message(e));
    }
    found.complete(reason);
  }

  Optional<String> reason() {
    return Optional.ofNullable(found.getNow(null));
  }

  CompletionStage<String> whenFound() {
    return found;
  }
}
