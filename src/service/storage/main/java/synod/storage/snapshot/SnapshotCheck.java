package synod.storage.snapshot;

import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.Optional;
import synod.model.bytes.CodecException;
import synod.platform.concurrent.Causes;
import synod.storage.file.StorageFailure;
import synod.storage.file.StorageRefusedException;
import synod.storage.file.TransientStorageFailure;
import synod.storage.rocksdb.StateStorage;
import synod.store.DamageMark;
import synod.store.StoredPosition;
import synod.store.backend.Scrub;

/**
 * Verifies the files of a snapshot, for its sender and its receiver. The files' checksums are not
 * enough, because they were computed from files that may already have been damaged. The contents
 * are therefore checked against RocksDB's block checksums and the state's own record hash.
 */
final class SnapshotCheck {
  private SnapshotCheck() {}

  /**
   * Reads all files, and changes none. Blocks.
   *
   * @param state the directory with the files
   * @throws SnapshotException if they are damaged or cannot be read; {@link
   *     StorageFailure#isDamage} distinguishes these cases
   */
  static void verify(SnapshotHeader header, Path state) {
    try {
      for (SnapshotHeader.FileEntry entry : header.files()) {
        verifyFile(entry, state.resolve(entry.name()));
      }
      try (StateStorage opened = StateStorage.openReadOnly(state, null)) {
        verifyState(opened, header.slot());
      }
    } catch (IOException e) {
      throw new SnapshotException("its files cannot be read: " + Causes.message(e), e);
    } catch (StorageRefusedException
        | StorageFailure
        | TransientStorageFailure
        | CodecException e) {
      throw new SnapshotException(String.valueOf(e.getMessage()), e);
    }
  }

  private static void verifyFile(SnapshotHeader.FileEntry entry, Path file) throws IOException {
    String checksum = FileChecksum.of(file);
    if (Files.size(file) != entry.bytes() || !checksum.equals(entry.checksum())) {
      throw StorageFailure.damage(
          "its file "
              + entry.name()
              + " is damaged: found "
              + Files.size(file)
              + " bytes with checksum "
              + checksum
              + ", expected "
              + entry.bytes()
              + " with "
              + entry.checksum());
    }
  }

  private static void verifyState(StateStorage state, long slot) {
    state.verifyTables();
    long applied = StoredPosition.read(state).applied();
    if (applied != slot) {
      throw StorageFailure.damage("its state ends at slot " + applied + ", expected " + slot);
    }
    Optional<String> damage = DamageMark.read(state);
    if (damage.isPresent()) {
      throw StorageFailure.damage("its state must not be used: " + damage.get());
    }
    // This also reads the large values, which are not in the tables.
    if (!Scrub.isIntact(state)) {
      throw StorageFailure.damage("its records don't match their hash");
    }
  }
}
