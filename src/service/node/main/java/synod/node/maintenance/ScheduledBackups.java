package synod.node.maintenance;

import java.io.IOException;
import java.nio.file.Path;
import java.time.Duration;
import java.time.Instant;
import java.util.Optional;
import java.util.OptionalLong;
import synod.logging.Log;
import synod.node.config.NodeConfig;
import synod.node.health.BackupStatus;
import synod.node.health.NodeMonitor;
import synod.node.state.NodeSummary;
import synod.node.state.Publisher;
import synod.paxos.Role;
import synod.platform.concurrent.Causes;
import synod.storage.Restore;
import synod.storage.backup.BackupDirectory;
import synod.storage.backup.BackupWriter;
import synod.storage.file.DiskSpace;
import synod.store.ReadView;
import synod.store.ReadViews;

/**
 * Backs up this node's replica at the configured interval. Nodes do not coordinate their backups,
 * so the loss of a machine never takes the only recent backup with it. The schedule continues from
 * the newest file, so restarts neither postpone backups nor displace older ones.
 *
 * <p>A failure is logged and counted, and has no other effect on the node.
 */
public final class ScheduledBackups {
  private static final Log LOG = Log.of(ScheduledBackups.class);
  private static final Duration POLL = Duration.ofMillis(500);
  private static final Duration RETRY = Duration.ofMinutes(5);

  private final NodeConfig config;
  private final NodeConfig.Backups settings;
  private final Publisher<BackupStatus> published;
  private final NodeMonitor monitor;
  private final ReadViews views;

  /** The time of the last attempt, or of the newest file; empty before the directory is read. */
  private Optional<Instant> attempted = Optional.empty();

  /** The slot that the due backup waits for. A busy replica may never reach the latest slot. */
  private OptionalLong awaitedSlot = OptionalLong.empty();

  ScheduledBackups(
      NodeConfig config,
      NodeConfig.Backups settings,
      Publisher<BackupStatus> published,
      NodeMonitor monitor,
      ReadViews views) {
    this.config = config;
    this.settings = settings;
    this.published = published;
    this.monitor = monitor;
    this.views = views;
  }

  /** Starts the backups if they are configured. */
  public static void begin(
      FileTasks tasks,
      NodeConfig config,
      Publisher<BackupStatus> published,
      NodeMonitor monitor,
      ReadViews views) {
    config
        .housekeeping()
        .backups()
        .map(settings -> new ScheduledBackups(config, settings, published, monitor, views))
        .ifPresent(
            backups -> tasks.repeat("backup", POLL, () -> backups.backUpIfDue(Instant.now())));
  }

  void backUpIfDue(Instant now) {
    String cluster = monitor.summary().clusterId();
    if (cluster == null || !isDue(now)) {
      return;
    }
    Optional<String> source = Restore.sourceCluster(monitor.members().restoredFrom());
    BackupDirectory directory = new BackupDirectory(settings.directory(), cluster, source);
    try {
      if (attempted.isEmpty()) {
        directory.newest(now).map(BackupStatus::succeeded).ifPresent(published::publish);
        attempted = Optional.of(published.get().last().orElse(Instant.EPOCH));
      }
      if (isDue(now) && isCurrent(monitor.summary())) {
        backUp(directory, cluster, now);
      }
    } catch (IOException | RuntimeException e) {
      attempted = Optional.of(now);
      if (!monitor.summary().stopping()) {
        String reason = Causes.message(e);
        published.update(before -> before.failed(reason));
        LOG.warn(
            "{}: the backup to {} failed, and is repeated in {} s: {}",
            config.self().name(),
            settings.directory(),
            pause().toSeconds(),
            reason);
      }
    }
  }

  /** A backup is also due if the clock was set back, which would otherwise postpone it. */
  private boolean isDue(Instant now) {
    return attempted
        .map(last -> now.isBefore(last) || Duration.between(last, now).compareTo(pause()) >= 0)
        .orElse(true);
  }

  private Duration pause() {
    boolean retriesEarly =
        published.get().problem().isPresent() && RETRY.compareTo(settings.interval()) < 0;
    return retriesEarly ? RETRY : settings.interval();
  }

  /**
   * Invariant: a backup contains every slot that a leader had announced when the backup became due.
   * Otherwise, a replica that is still being repaired could replace a good backup with an empty
   * one.
   */
  private boolean isCurrent(NodeSummary view) {
    // Only a gateway can ask a quorum whether the replica has caught up since its start.
    boolean isConfirmed = monitor.access().hasBeenCurrent() || !config.has(Role.GATEWAY);
    if (!isConfirmed
        || !view.isUp(Role.LEARNER)
        || !view.leadership().isHeard()
        || view.stopping()) {
      awaitedSlot = OptionalLong.empty();
      return false;
    }
    long needed = awaitedSlot.orElse(view.progress().chosenSlot());
    boolean isCurrent = view.appliedSlot() >= needed && view.hasCaughtUp();
    awaitedSlot = isCurrent ? OptionalLong.empty() : OptionalLong.of(needed);
    return isCurrent;
  }

  private void backUp(BackupDirectory directory, String cluster, Instant now) throws IOException {
    try (ReadView view = views.pin()) {
      if (view == null) {
        return;
      }
      // Puts are refused on a nearly full disk, so a backup must stay clear of that threshold.
      int factor = DiskSpace.NEARLY_FULL_FACTOR + 2;
      long reserve = factor * Math.min(config.limits().lowSpaceBytes(), Long.MAX_VALUE / factor);
      BackupWriter writer = new BackupWriter(view, cluster, config.admission().heap());
      Path file = directory.add(writer, now, settings.keep(), config.dataDirectory(), reserve);
      attempted = Optional.of(now);
      published.publish(BackupStatus.succeeded(now));
      LOG.info("{}: backed up revision {} to {}", config.self().name(), view.revision(), file);
    }
  }
}
