package synod.storage;

import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.List;
import java.util.Optional;
import java.util.Set;
import java.util.function.Consumer;
import java.util.stream.Collectors;
import java.util.stream.Stream;
import synod.node.config.NodeConfig;
import synod.paxos.DurableRecord;
import synod.paxos.Snapshot;
import synod.storage.file.DirectoryLock;
import synod.storage.file.DurableFiles;
import synod.storage.file.Identity;
import synod.storage.file.StorageRefusedException;
import synod.storage.log.AcceptorStorage;
import synod.storage.rocksdb.NativeLibrary;
import synod.storage.rocksdb.StateStorage;
import synod.storage.snapshot.IncomingSnapshot;
import synod.storage.snapshot.SnapshotException;
import synod.storage.snapshot.SnapshotFile;
import synod.store.Renumbering;

/**
 * Restores a backup into a node that has never run, in order to start a new cluster. The marker
 * file {@code RESTORING} exists throughout the restore, so that no node starts with an incomplete
 * state.
 */
public final class Restore {
  private static final String MARKER = "RESTORING";

  /** Files whose presence does not imply that a node has run in the directory. */
  private static final Set<String> HARMLESS =
      Set.of("LOCK", MARKER + ".tmp", "native", "lost+found");

  private Restore() {}

  /**
   * @throws StorageRefusedException if a restore into the directory was interrupted
   */
  static void requireNoneUnfinished(Path data) {
    if (Files.exists(data.resolve(MARKER))) {
      throw new StorageRefusedException(
          "data directory "
              + data
              + " was being restored, and that was interrupted: run synod restore again");
    }
  }

  /**
   * Restores a backup into a data directory that is missing or empty, or in which a restore was
   * interrupted. The data is durable on return. Blocks, and needs free space equal to the size of
   * the backup.
   *
   * @param fingerprint the hash of the configuration that all nodes share; one line of text
   * @throws SnapshotException if the backup can't be used
   * @throws StorageRefusedException if the directory contains data, is in use, or can't be written
   */
  public static void into(
      Path data, String cluster, String node, String fingerprint, SnapshotFile backup) {
    into(data, cluster, node, fingerprint, backup, step -> {});
  }

  /** Restores into the data directory of the configured node. Blocks until the data is durable. */
  public static void into(NodeConfig config, SnapshotFile backup) {
    config.libraryDirectory().ifPresent(NativeLibrary::loadFrom);
    into(
        config.dataDirectory(),
        config.clusterName(),
        config.self().name(),
        config.fingerprint(),
        backup);
  }

  /**
   * @param step called with each step's name before it runs, so that tests can inject failures
   */
  static void into(
      Path data,
      String cluster,
      String node,
      String fingerprint,
      SnapshotFile backup,
      Consumer<String> step) {
    DataDirectory.makeDirectory(data);
    DirectoryLock lock = DirectoryLock.acquire(data);
    try {
      NativeLibrary.load(data);
      begin(data, step);
      Snapshot snapshot = backup.snapshot();
      try (IncomingSnapshot incoming = new IncomingSnapshot(data, Optional::empty, step)) {
        step.accept("copy");
        backup.copyTo(incoming);
        step.accept("verify");
        incoming.verify(snapshot);
        incoming.install(snapshot);
      }
      step.accept("mark");
      try (StateStorage state = StateStorage.openBriefly(data.resolve(StateStorage.DIRECTORY))) {
        Renumbering.require(state);
      }
      step.accept("trim the acceptor's log");
      try (AcceptorStorage acceptor = AcceptorStorage.open(data.resolve(DataDirectory.ACCEPTOR))) {
        acceptor.write(List.of(new DurableRecord.Trimmed(snapshot.slot() + 1)));
      }
      step.accept("identify");
      Identity.create(data, cluster, node, fingerprint, snapshot.name());
      step.accept("end");
      Files.delete(data.resolve(MARKER));
      DurableFiles.syncDirectory(data);
    } catch (IOException e) {
      throw new StorageRefusedException("data directory " + data + " can't be written to: " + e, e);
    } finally {
      lock.close();
    }
  }

  private static void begin(Path data, Consumer<String> step) throws IOException {
    List<Path> held;
    try (Stream<Path> files = Files.list(data)) {
      held = files.filter(file -> !HARMLESS.contains(file.getFileName().toString())).toList();
    }
    Path marker = data.resolve(MARKER);
    if (!held.isEmpty() && !held.contains(marker)) {
      throw new StorageRefusedException(
          "data directory "
              + data
              + " is not empty: it holds "
              + held.stream()
                  .map(file -> file.getFileName().toString())
                  .sorted()
                  .collect(Collectors.joining(", "))
              + "; a backup is restored only where no node has run");
    }
    step.accept("begin");
    String text = "a restore began here and has not ended\n";
    DurableFiles.replace(marker, text);
    step.accept("clear");
    for (Path file : held) {
      if (!file.equals(marker)) {
        DurableFiles.deleteTree(file);
      }
    }
  }
}
