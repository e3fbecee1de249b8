package synod.node.membership;

import java.nio.file.Path;
import java.time.Duration;
import java.util.List;
import java.util.Optional;
import org.jspecify.annotations.Nullable;
import synod.log.Log;
import synod.node.config.NodeConfig;
import synod.node.peer.Introduction;
import synod.paxos.acceptor.Formation;
import synod.storage.DamagedData;
import synod.storage.DiskStorage;
import synod.storage.file.StorageRefusedException;

/**
 * Opens a node's data directory, and moves its contents aside if they are damaged. The node then
 * continues like a member that has lost its disk.
 *
 * <p>Invariant: data is moved aside only while other acceptors of the same cluster form a quorum.
 * Without them, the damaged data may be the only copy of a write, and an intact log still votes.
 */
public final class DiskRepair {
  private static final Log LOG = Log.of(DiskRepair.class);

  /** How long a node that cannot start waits for its peers, which may be starting too. */
  private static final Duration PEERS_TIMEOUT = Duration.ofSeconds(10);

  private DiskRepair() {}

  /**
   * Opens the data directory. Blocks.
   *
   * @throws StorageRefusedException if the directory cannot be used or repaired
   */
  public static DiskStorage open(NodeConfig config) {
    DiskStorage storage;
    try {
      storage = DiskStorage.openWhenThereIsRoom(config);
    } catch (StorageRefusedException e) {
      if (!e.isDamage()) {
        throw e;
      }
      String damage = String.valueOf(e.getMessage());
      Source source = source(config, PEERS_TIMEOUT);
      if (source.cluster == null) {
        throw StorageRefusedException.damage(damage + ". " + source.obstacle, e);
      }
      return repair(config, source.cluster, damage);
    }
    Optional<String> damage = storage.damage();
    if (damage.isEmpty()) {
      return storage;
    }
    // The acceptor can still vote, so the start does not wait for the peers.
    Source source = source(config, Duration.ZERO);
    if (source.cluster == null) {
      LOG.warn("the replica is damaged: {}. {}", damage.get(), source.obstacle);
      return storage;
    }
    storage.close();
    return repair(config, source.cluster, damage.get());
  }

  /** Whether a start would now repair a damaged data directory. Blocks. */
  public static boolean isPossible(NodeConfig config) {
    return source(config, Duration.ZERO).cluster != null;
  }

  /**
   * @param cluster the cluster from which the data can be fetched again; null if there is none
   * @param obstacle why there is none, and what to do
   */
  private record Source(@Nullable Introduction cluster, String obstacle) {}

  private static Source source(NodeConfig config, Duration timeout) {
    Path directory = config.dataDirectory();
    List<NodeConfig.Node> others =
        config.nodes().stream().filter(node -> !node.name().equals(config.self().name())).toList();
    if (others.isEmpty()) {
      return new Source(null, "No other node has a copy. Restore a backup (docs/operations.md)");
    } else if (!config.autoJoin()) {
      return new Source(
          null, "synod.auto-join is off, so the node does not repair itself (docs/operations.md)");
    } else if (DamagedData.isFull(directory)) {
      return new Source(
          null,
          "This disk has been repaired before, and probably keeps failing. Replace it, or delete the"
              + " directories "
              + directory.resolve(DamagedData.PREFIX + "*")
              + " to allow another repair");
    }
    Optional<String> id = DamagedData.clusterId(directory);
    return new Source(
        RunningCluster.withQuorum(
                config, others, one -> id.orElse(one.clusterId()).equals(one.clusterId()), timeout)
            .orElse(null),
        "The node repairs itself when it starts while the other members have a quorum. If they"
            + " have lost their data too, see \"Recover from the loss of a majority\" in docs/operations.md");
  }

  private static DiskStorage repair(NodeConfig config, Introduction cluster, String damage) {
    Path aside =
        DamagedData.moveAside(
            config.dataDirectory(),
            config.clusterName(),
            config.self().name(),
            new Formation.Report(
                Formation.Standing.DATA_LOST, cluster.clusterId(), "", cluster.founders()));
    LOG.warn(
        "the damaged data was moved to {}, and is fetched from the other members again: {}",
        aside,
        damage);
    return DiskStorage.openWhenThereIsRoom(config);
  }
}
