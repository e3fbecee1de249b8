package synod.cli.node;

import com.fasterxml.jackson.databind.JsonNode;
import com.fasterxml.jackson.databind.ObjectMapper;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.Set;
import java.util.TreeMap;
import java.util.stream.Collectors;
import java.util.stream.Stream;
import org.slf4j.LoggerFactory;
import synod.cli.io.CommandFailedException;
import synod.cli.io.ProgramName;
import synod.node.config.NodeConfig;
import synod.platform.concurrent.Causes;
import synod.storage.OfflineBackup;
import synod.storage.Restore;
import synod.storage.backup.BackupFile;
import synod.storage.backup.EtcdDirectory;
import synod.storage.file.DurableFiles;
import synod.storage.file.Identity;
import synod.storage.file.StorageRefusedException;
import synod.store.Renumbering.Revisions;

/**
 * The directory that etcd's {@code --data-dir} names. A restore prepares the data without knowing
 * the member's flags, and the member takes it over at its first start.
 *
 * <pre>
 * NAME/            the node's data directory
 * _restored/       restored data that no node has taken over yet
 * _forced          exists while --force-new-cluster is set and has taken effect
 * _scratch/        temporary files of --force-new-cluster
 * member           a file that prevents etcd from starting with an empty store in this directory
 * member/          the data of etcd, or the result of etcdutl snapshot restore
 * member.imported/ the result of etcdutl snapshot restore, after it has been converted
 * </pre>
 */
record EtcdData(Path directory) {
  private static final String IN_USE_BY_ETCD =
      """
      --data-dir %1$s contains the data of etcd, and was not changed. To convert it, stop all clients,
      run etcd on it, and take a snapshot (add --endpoints and your TLS options):

        etcdctl snapshot save snapshot.db

      Then stop etcd on all members, copy the snapshot to each of them, and run there:

        mv %1$s %2$s
        %3$s restore snapshot.db --data-dir %1$s --keep-revisions

      Start all members again with the same --initial-cluster. docs/operate/migration.md has the details.""";

  private static final String MIXED =
      """
      --data-dir %1$s contains the data of Synod, and was not changed. etcd or etcdutl has also
      stored data there. etcd cannot read Synod's data, so that second store lacks Synod's keys.
      To continue with Synod's data, stop etcd, run this command, and start again:

        mv %2$s %3$s

      Anything that clients wrote to etcd stays in the renamed directory, and Synod does not serve it.""";

  private static final String GUARD =
      """
      This directory contains the data of Synod, which etcd cannot read. etcd needs a directory with
      the name of this file, so it refuses to start here instead of serving an empty store.
      Do not delete this file. To return to etcd, follow docs/operate/migration.md.
      """;

  private Path member() {
    return directory.resolve(EtcdDirectory.MEMBER);
  }

  /** Creates the directory and any missing parents, as etcd does. */
  private void create() {
    try {
      DurableFiles.createDirectories(directory);
    } catch (IOException e) {
      throw failure(e);
    }
  }

  /** Makes etcd fail in this directory. The directory must contain no data of etcd. */
  private void lockOutEtcd() {
    try {
      if (!Files.isRegularFile(member())) {
        // etcd can leave an empty directory behind. Any other directory makes this call fail.
        Files.deleteIfExists(member());
        DurableFiles.replace(member(), GUARD);
      }
    } catch (IOException e) {
      throw failure(e);
    }
  }

  /** Returns a free name to rename a directory to, since mv would move it into an existing one. */
  private static Path unused(Path path, String suffix) {
    Path free = Path.of(path + suffix);
    for (int number = 2; Files.exists(free); number++) {
      free = Path.of(path + suffix + number);
    }
    return free;
  }

  private Path restored() {
    return directory.resolve("_restored");
  }

  /** Whether the restored data comes without a list of members, which only etcdutl records. */
  boolean isRestoredBySynod() {
    return Files.exists(restored()) && !EtcdDirectory.exists(directory);
  }

  /** Whether the directory holds restored data from which no cluster has formed yet. */
  boolean awaitsFormation() {
    return identity()
        .map(Identity::membership)
        .map(stored -> !stored.isFormed() && !stored.restoredFrom().isEmpty())
        .orElseGet(() -> Files.exists(restored()) || EtcdDirectory.exists(directory));
  }

  /**
   * Refuses to force a cluster from a directory without a cluster's data. A lost disk takes the
   * {@link #forcedMarker} with it, so a leftover flag would create an empty store beside the
   * running cluster.
   */
  void requireDataToForce() {
    boolean wasMember =
        identity().map(stored -> stored.membership().isFormed()).orElseGet(this::hasNodeData);
    if (!wasMember && !awaitsFormation()) {
      throw new CommandFailedException(
          "--force-new-cluster needs this member's data, but --data-dir "
              + directory
              + " has none. To join the other members, remove the flag."
              + " If they have lost their quorum permanently, use the flag on a member that has data.");
    }
  }

  Path forcedMarker() {
    return directory.resolve("_forced");
  }

  /** Whether {@code --force-new-cluster} has taken effect since the last start without it. */
  boolean wasForced() {
    return Files.exists(forcedMarker());
  }

  /** Durably sets the result of {@link #wasForced}. */
  void setForced(boolean isForced) {
    try {
      if (isForced) {
        DurableFiles.replace(forcedMarker(), "--force-new-cluster has taken effect\n");
      } else if (wasForced()) {
        Files.delete(forcedMarker());
        DurableFiles.syncDirectory(directory);
      }
    } catch (IOException e) {
      throw failure(e);
    }
  }

  /** Restores a backup into the directory, which must be missing or empty. Blocks. */
  void restore(BackupFile backup, Revisions revisions) {
    create();
    try (Stream<Path> files = Files.list(directory)) {
      if (!files.allMatch(this::mayPrecedeRestore)) {
        throw new CommandFailedException(
            "--data-dir " + directory + " is not empty; move it aside, or name a new directory");
      }
    } catch (IOException e) {
      throw failure(e);
    }
    lockOutEtcd();
    Restore.unassigned(restored(), backup, revisions, List.of());
  }

  private boolean mayPrecedeRestore(Path file) {
    return file.equals(restored())
        || file.endsWith("lost+found")
        || (file.equals(member()) && Files.isRegularFile(file));
  }

  /**
   * Refuses a directory on which etcd has run, or which etcdutl has restored for other members.
   * Writes nothing.
   *
   * @param members the names in {@code --initial-cluster}
   * @param isForced whether the members may differ from those of the restore
   */
  void requireUsable(Set<String> members, boolean isForced) {
    if (!EtcdDirectory.exists(directory)) {
      return;
    }
    Map<String, String> restoredFor = peerUrls(EtcdDirectory.restoredMembers(directory));
    Path absolute = directory.toAbsolutePath().normalize();
    // An interrupted conversion leaves restored data beside the result of etcdutl, and is repeated.
    if (hasNodeData() || (restoredFor.isEmpty() && Files.exists(restored()))) {
      Path ofEtcd = absolute.resolve(EtcdDirectory.MEMBER);
      throw new CommandFailedException(MIXED.formatted(absolute, ofEtcd, unused(ofEtcd, ".etcd")));
    }
    if (restoredFor.isEmpty()) {
      throw new CommandFailedException(
          IN_USE_BY_ETCD.formatted(
              absolute, unused(absolute, ".etcd"), ProgramName.CURRENT.name()));
    }
    if (!isForced && !restoredFor.keySet().equals(members)) {
      throw new CommandFailedException(
          "--data-dir "
              + directory
              + " was restored for other members; start with --initial-cluster "
              + restoredFor.entrySet().stream()
                  .map(member -> member.getKey() + "=" + member.getValue())
                  .collect(Collectors.joining(",")));
    }
  }

  /**
   * Refuses a directory in which a node has stored another format. That format also covers the
   * files beside the node's own directory, so this must be called before any of them is used.
   */
  void requireSupportedFormat() {
    if (Files.isRegularFile(directory.resolve(Identity.FILE))) {
      // A new, empty store would otherwise begin inside the node's data.
      throw new CommandFailedException(
          "--data-dir %s is the directory of one node, and was not changed. Name its parent, %s"
              .formatted(directory, DurableFiles.parent(directory)));
    }
    if (Files.isDirectory(directory)) {
      try (Stream<Path> files = Files.list(directory)) {
        files.forEach(Identity::requireSupportedFormat);
      } catch (IOException e) {
        throw failure(e);
      }
    }
  }

  private boolean hasNodeData() {
    return nodeDirectory().isPresent();
  }

  /** The name of the node that has run here. It is known even if the identity is damaged. */
  Optional<String> node() {
    return nodeDirectory().map(node -> node.getFileName().toString());
  }

  /** The directory of the node that has run here, whatever its name is. */
  private Optional<Path> nodeDirectory() {
    if (!Files.isDirectory(directory)) {
      return Optional.empty();
    }
    try (Stream<Path> files = Files.list(directory)) {
      return files
          .filter(file -> !file.equals(restored()) && Files.exists(file.resolve(Identity.FILE)))
          .sorted()
          .findFirst();
    } catch (IOException e) {
      throw failure(e);
    }
  }

  /**
   * The identity of the node that has run here. If it is damaged, the node's start reports that.
   */
  Optional<Identity> identity() {
    try {
      return nodeDirectory().map(Identity::read);
    } catch (StorageRefusedException damaged) {
      return Optional.empty();
    }
  }

  private Map<String, String> peerUrls(List<byte[]> members) {
    Map<String, String> urls = new TreeMap<>();
    try {
      for (byte[] json : members) {
        JsonNode member = new ObjectMapper().readTree(json);
        urls.put(member.path("name").asText(), member.path("peerURLs").path(0).asText());
      }
    } catch (IOException e) {
      throw failure(e);
    }
    return urls;
  }

  /**
   * Replaces the data of a stopped node with a restore of that data, from which a new cluster can
   * form. The old data is deleted only after the restore is durable. Blocks.
   */
  void detach(String node) {
    Path old = directory.resolve(node);
    Path scratch = directory.resolve("_scratch");
    try {
      DurableFiles.deleteTree(scratch);
      if (!Files.exists(old)) {
        create();
        return;
      }
      DurableFiles.createDirectory(scratch);
      try {
        BackupFile backup = BackupFile.verify(OfflineBackup.backUp(old, scratch));
        DurableFiles.deleteTree(restored());
        // Other members may have acknowledged later revisions, which must not be used again.
        Restore.unassigned(
            restored(), backup, Revisions.RAISE, Identity.read(old).membership().ignored());

        Files.move(old, scratch.resolve("old"));
        DurableFiles.syncDirectory(directory);
        LoggerFactory.getLogger(EtcdData.class)
            .warn(
                "--force-new-cluster: this member forms a new cluster alone, from {}. Later writes are lost.",
                backup);
      } finally {
        DurableFiles.deleteTree(scratch);
      }
    } catch (IOException e) {
      throw failure(e);
    }
  }

  /**
   * Reserves the directory for the node, and gives it any restored data. Call {@link
   * #requireUsable} first.
   */
  void assignTo(NodeConfig node) {
    if (EtcdDirectory.exists(directory)) {
      convert();
    }
    create();
    lockOutEtcd();
    if (Files.exists(restored()) && !Files.exists(node.dataDirectory())) {
      Restore.assign(restored(), node.storage());
    }
  }

  /** Converts the database. Revisions continue from the snapshot, or from its --bump-revision. */
  private void convert() {
    BackupFile backup = EtcdDirectory.verifyDatabase(directory);
    Path imported = unused(member(), ".imported");
    try {
      DurableFiles.deleteTree(restored());
      Restore.unassigned(restored(), backup, Revisions.KEEP, List.of());
      Files.move(member(), imported);
      DurableFiles.syncDirectory(directory);
    } catch (IOException e) {
      throw failure(e);
    }
    LoggerFactory.getLogger(EtcdData.class)
        .info("imported {}; {} can be deleted", backup, imported);
  }

  private CommandFailedException failure(IOException cause) {
    return new CommandFailedException(
        "--data-dir " + directory + " cannot be used: " + Causes.message(cause), cause);
  }
}
