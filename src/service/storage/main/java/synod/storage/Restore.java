package synod.storage;

import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.security.SecureRandom;
import java.util.List;
import java.util.Optional;
import java.util.Set;
import java.util.function.Consumer;
import java.util.stream.Collectors;
import java.util.stream.Stream;
import synod.membership.NodeRecord;
import synod.paxos.DurableRecord;
import synod.platform.concurrent.Causes;
import synod.storage.backup.BackupFile;
import synod.storage.file.DirectoryLock;
import synod.storage.file.DiskSpace;
import synod.storage.file.DurableFiles;
import synod.storage.file.Identity;
import synod.storage.file.StorageFailure;
import synod.storage.file.StorageRefusedException;
import synod.storage.file.TransientStorageFailure;
import synod.storage.format8.Format8;
import synod.storage.log.WriteAheadLog;
import synod.storage.rocksdb.NativeLibrary;
import synod.storage.rocksdb.StateStorage;
import synod.storage.snapshot.SnapshotException;
import synod.store.Renumbering;
import synod.store.Renumbering.Revisions;

/**
 * Restores a backup into a node that has never run, in order to start a new cluster. The marker
 * file {@code RESTORING} exists throughout the restore, so that no node starts with an incomplete
 * state.
 *
 * <p>The new cluster replaces the cluster that wrote the backup, so its nodes ignore the claims of
 * that cluster.
 */
public final class Restore {
  private static final String MARKER = "RESTORING";

  /** Files whose presence does not imply that a node has run in the directory. */
  private static final Set<String> HARMLESS =
      Set.of("LOCK", MARKER + ".tmp", "native", "lost+found");

  /**
   * Takes the place of the identity in a restored directory that has not been assigned to a node
   * yet. Its lines are the directory's format, the name of the backup, and the ID of each replaced
   * cluster.
   */
  private static final String ORIGIN = "ORIGIN";

  /** Precedes the ID of the backup's cluster at the end of an origin. */
  private static final String SOURCE = " from cluster ";

  /** The step that makes restored data usable. */
  interface Identification {
    void write(String origin) throws IOException;
  }

  private Restore() {}

  /**
   * Returns the ID of the cluster that wrote the backup with the given {@linkplain
   * NodeRecord#restoredFrom origin}. It is empty if nothing was restored, or if etcd wrote the
   * backup.
   */
  public static Optional<String> sourceCluster(String origin) {
    int start = origin.indexOf(SOURCE);
    return start < 0 ? Optional.empty() : Optional.of(origin.substring(start + SOURCE.length()));
  }

  /**
   * @throws StorageRefusedException if a restore into the directory was interrupted
   */
  static void requireNoneUnfinished(Path data) {
    if (Files.exists(data.resolve(MARKER))) {
      throw new StorageRefusedException(
          "data directory "
              + data
              + " was being restored, and that was interrupted: run \"synod restore\" again");
    }
  }

  /**
   * Restores a backup into the configured node's data directory, which must be missing or empty, or
   * contain an interrupted restore. The data is durable on return. Blocks, and needs free space of
   * up to the size of the backup.
   *
   * @throws SnapshotException if the backup has changed since it was verified
   * @throws StorageRefusedException if the directory contains data, is in use, or cannot be written
   */
  public static void into(StorageSettings settings, BackupFile backup, Revisions revisions) {
    settings.libraryDirectory().ifPresent(NativeLibrary::loadFrom);
    Path data = settings.dataDirectory();
    List<String> replaced = backup.cluster().stream().toList();
    restore(
        data, backup, revisions, origin -> identify(data, settings, origin, replaced), step -> {});
  }

  /**
   * Like {@link #into}, for a node whose configuration is not known yet: see {@link #assign}.
   *
   * @param ignored the IDs of further clusters whose claims the node must ignore
   */
  public static void unassigned(
      Path data, BackupFile backup, Revisions revisions, List<String> ignored) {
    String replaced =
        Stream.concat(ignored.stream(), backup.cluster().stream())
            .collect(Collectors.joining("\n"));
    restore(
        data,
        backup,
        revisions,
        origin ->
            DurableFiles.replace(
                data.resolve(ORIGIN), Identity.FORMAT + "\n" + origin + "\n" + replaced),
        step -> {});
  }

  /**
   * Atomically turns the result of {@link #unassigned} into the configured node's data directory,
   * which must not exist and must have the same parent.
   *
   * @throws StorageRefusedException if the restore is incomplete or has another format, or if the
   *     directory cannot be written
   */
  public static void assign(Path restored, StorageSettings settings) {
    requireNoneUnfinished(restored);
    Path data = settings.dataDirectory();
    try {
      List<String> lines = origin(restored);
      List<String> replaced = lines.subList(1, lines.size());
      identify(restored, settings, lines.get(0), replaced);
      Files.move(restored, data);
      DurableFiles.syncDirectory(DurableFiles.parent(data));
      Files.delete(data.resolve(ORIGIN));
    } catch (IOException e) {
      throw new StorageRefusedException(
          "restored data in " + restored + " cannot be used: " + Causes.message(e), e);
    }
  }

  /** Returns the lines of {@link #ORIGIN} that follow the format. */
  private static List<String> origin(Path restored) throws IOException {
    String text = Files.readString(restored.resolve(ORIGIN));
    // Data without members and entries is the same in all formats that can be read.
    String format = text.substring(0, text.indexOf('\n') + 1);
    if (!format.equals(Identity.FORMAT + "\n") && !format.equals(Format8.NUMBER + "\n")) {
      throw new StorageRefusedException(
          "restored data in "
              + restored
              + " was written by another version of this program: delete it, and restore the"
              + " backup again");
    }
    return text.substring(format.length()).lines().toList();
  }

  private static void identify(
      Path data, StorageSettings settings, String origin, List<String> replaced) {
    Identity.create(
        data.resolve(Identity.FILE),
        settings.clusterName(),
        settings.nodeName(),
        NodeRecord.restored(Identity.newDisk(new SecureRandom()), origin, replaced));
  }

  /**
   * @param step called with each step's name before it runs, so that tests can inject failures
   */
  static void restore(
      Path data,
      BackupFile backup,
      Revisions revisions,
      Identification identification,
      Consumer<String> step) {
    DataDirectory.makeDirectory(data);
    DirectoryLock lock = DirectoryLock.acquire(data);
    try {
      begin(data, step);
      NativeLibrary.load(data);
      long slot;
      try (StateStorage state = StateStorage.open(data.resolve(StateStorage.DIRECTORY))) {
        step.accept("load");
        slot = backup.loadInto(state);
        step.accept("mark");
        Renumbering.require(state, revisions);
      }
      step.accept("trim the acceptor's log");
      try (WriteAheadLog wal = WriteAheadLog.open(data.resolve(DataDirectory.ACCEPTOR))) {
        wal.stateIsDurable(slot);
        wal.write(List.of(new DurableRecord.Trimmed(slot + 1)));
      }
      step.accept("identify");
      // Nodes form a cluster only if their origins are equal, and so are their states.
      identification.write(
          backup.summary().fingerprint()
              + describe(revisions)
              + backup.cluster().map(id -> SOURCE + id).orElse(""));
      step.accept("end");
      Files.delete(data.resolve(MARKER));
      DurableFiles.syncDirectory(data);
    } catch (IOException | StorageFailure | TransientStorageFailure e) {
      throw new StorageRefusedException(
          "data directory "
              + data
              + " cannot be written to: "
              + Causes.message(e)
              + (DiskSpace.isCauseOf(e, data) ? "; free or add disk space, and restore again" : ""),
          e);
    } finally {
      lock.close();
    }
  }

  private static String describe(Revisions revisions) {
    long bump = revisions.bump().orElse(0);
    return revisions.bump().isEmpty()
        ? ""
        : " with its revisions" + (bump == 0 ? "" : " bumped by " + bump);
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
    DataDirectory.restrictToOwner(data);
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
