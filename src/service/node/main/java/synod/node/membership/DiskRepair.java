package synod.node.membership;

import java.nio.file.Path;
import java.security.SecureRandom;
import java.time.Duration;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.concurrent.CompletableFuture;
import java.util.function.BooleanSupplier;
import java.util.function.Function;
import java.util.stream.Stream;
import synod.logging.Log;
import synod.membership.Address;
import synod.membership.ClusterDiscovery;
import synod.membership.Member;
import synod.membership.MembershipEffect;
import synod.membership.NodeRecord;
import synod.membership.PeerReport;
import synod.model.bytes.CodecException;
import synod.node.config.NodeConfig;
import synod.node.loop.NodeLoop;
import synod.node.peer.channel.PeerPort;
import synod.node.peer.channel.ReportChannels;
import synod.platform.concurrent.Causes;
import synod.platform.concurrent.Timers;
import synod.storage.DataQuarantine;
import synod.storage.DiskStorage;
import synod.storage.file.Identity;
import synod.storage.file.StartupCleanup;
import synod.storage.file.StorageFailure;
import synod.storage.file.StorageRefusedException;

/**
 * Moves a node's data aside for a repair, after which the node returns like a member that has lost
 * its disk. The membership core decides this for a running node. A node whose data cannot even be
 * opened asks its peers before it starts.
 *
 * <p>Invariant: data is moved aside only while other acceptors of the cluster form a quorum.
 * Without them, the damaged data may be the only copy of a write.
 */
public final class DiskRepair {
  private static final Log LOG = Log.of(DiskRepair.class);

  /** How long a node that cannot start waits for its peers, which may be starting too. */
  private static final Duration PEERS_TIMEOUT = Duration.ofSeconds(10);

  private DiskRepair() {}

  /**
   * Opens and reads the data directory, and repairs it if either step finds damage. Blocks.
   *
   * @param isCanceled see {@link DiskStorage#openWhenThereIsRoom}
   * @param load reads all that the node needs before it can handle damage by itself. If it fails,
   *     the storage is closed
   * @throws StorageRefusedException if the directory cannot be used or repaired
   */
  public static <T> T open(
      NodeConfig config, BooleanSupplier isCanceled, Function<DiskStorage, T> load) {
    try {
      return load(config, isCanceled, load);
    } catch (StorageRefusedException e) {
      if (!e.isDamage()) {
        throw e;
      }
      moveAside(config, new MembershipEffect.Discard(next(config, e), Causes.message(e)));
      return load(config, isCanceled, load);
    }
  }

  private static <T> T load(
      NodeConfig config, BooleanSupplier isCanceled, Function<DiskStorage, T> load) {
    DiskStorage storage = null;
    try {
      storage = DiskStorage.openWhenThereIsRoom(config.storage(), isCanceled);
      return load.apply(storage);
    } catch (RuntimeException | Error e) {
      if (storage != null) {
        StartupCleanup.close(e, storage::close);
      }
      if (e instanceof StorageFailure || e instanceof CodecException) {
        throw StorageRefusedException.unreadable("data directory " + config.dataDirectory(), e);
      }
      throw e;
    }
  }

  /** Moves the data of a stopped node aside. Blocks. */
  public static void moveAside(NodeConfig config, MembershipEffect.Discard discard) {
    Path aside =
        DataQuarantine.moveAside(
            config.dataDirectory(), config.clusterName(), config.self().name(), discard.next());
    LOG.warn(
        "the data was moved to {}, and is fetched from the other members again: {}",
        aside,
        discard.reason());
  }

  /**
   * Returns the record for the emptied directory, or throws the damage with the reason against a
   * repair.
   */
  private static NodeRecord next(NodeConfig config, StorageRefusedException damage) {
    Optional<NodeRecord> stored = stored(config.dataDirectory());
    List<Address> peers =
        Stream.concat(
                stored.map(NodeRecord::members).stream().flatMap(each -> each.nodes().stream()),
                config.nodes().stream())
            .filter(node -> !node.name().equals(config.self().name()))
            .map(Member::address)
            .distinct()
            .toList();
    Optional<String> whyFull = DataQuarantine.whyFull(config.dataDirectory());
    String obstacle;
    if (peers.isEmpty()) {
      obstacle =
          stored.isPresent()
              ? "No other node has a copy. Restore a backup (docs/operate/recovery.md)"
              : "If the cluster has other members, list them and start again. Otherwise restore a backup (docs/operate/recovery.md)";
    } else if (!config.joining().isAutomatic()) {
      obstacle =
          "synod.auto-join is off, so the node does not repair itself (docs/operate/recovery.md)";
    } else if (stored.map(NodeRecord::fork).isPresent()) {
      obstacle =
          "The data may hold writes that the cluster has lost. To rejoin without them, move the directory aside without deleting it, and start again";
    } else if (whyFull.isPresent()) {
      obstacle = whyFull.get();
    } else {
      Optional<NodeRecord> next = ask(config, peers, stored.map(NodeRecord::clusterId).orElse(""));
      if (next.isPresent()) {
        return next.get();
      }
      obstacle =
          "The node repairs itself when it starts while the other members have a quorum. If they have lost their data too,"
              + " see \"Recover from the loss of a majority\" in docs/operate/recovery.md";
    }
    throw StorageRefusedException.damage(Causes.message(damage) + ". " + obstacle, damage);
  }

  private static Optional<NodeRecord> stored(Path directory) {
    try {
      return Optional.of(Identity.read(directory).membership());
    } catch (StorageRefusedException damaged) {
      return Optional.empty();
    }
  }

  /** Listens to the peers' reports until they allow the repair, or the timeout expires. */
  private static Optional<NodeRecord> ask(NodeConfig config, List<Address> peers, String cluster) {
    CompletableFuture<Optional<NodeRecord>> next = new CompletableFuture<>();
    String disk = Identity.newDisk(new SecureRandom());
    Map<Address, PeerReport> reports = new HashMap<>();
    ReportChannels.Listener listener =
        new ReportChannels.Listener() {
          @Override
          public void reported(Address from, byte[] report) {
            reports.put(from, PeerReport.decode(report));
            ClusterDiscovery.repair(config.self(), cluster, reports.values(), disk)
                .ifPresent(found -> next.complete(Optional.of(found)));
          }

          @Override
          public void disconnected(Address from) {
            reports.remove(from);
          }
        };
    NodeLoop loop = new NodeLoop("synod-repair-reports");
    try {
      PeerPort port = new PeerPort(loop, config.security().tls().map(tls -> tls));
      new ReportChannels(
              port,
              config.self().address(),
              config.fingerprint(),
              config.membership().suspectTimeout(),
              listener)
          .contact(peers);
      return Timers.completeOnTimeout(next, Optional.empty(), PEERS_TIMEOUT).join();
    } finally {
      loop.stop();
      loop.terminationFuture().awaitUninterruptibly();
    }
  }
}
