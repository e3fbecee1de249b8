package synod.node.replica;

import java.time.Duration;
import java.util.HashMap;
import java.util.Map;
import synod.paxos.Message;
import synod.paxos.PaxosSettings;
import synod.storage.DataDirectory;
import synod.storage.file.DiskUse;

/**
 * Tracks the peers that have fetched a snapshot from this node and have not caught up yet. Such a
 * peer verifies and loads the snapshot, which takes minutes for a large state, and then needs every
 * later slot. If those slots were released meanwhile, it would fetch one snapshot after another for
 * as long as clients write. Used only by the learner; times are in nanoseconds.
 */
final class SnapshotReceivers {
  /** How long a peer may make no progress, in addition to the time for loading its snapshot. */
  private static final Duration TIMEOUT = Duration.ofSeconds(30);

  /** The lowest expected speed at which a peer verifies and loads a snapshot's compressed files. */
  private static final long LOAD_BYTES_PER_SECOND = 4 << 20;

  private record Receiver(long nextSlot, Duration timeout, long progressAt) {}

  private final Map<String, Receiver> receivers = new HashMap<>();

  /**
   * Notes what a message says about its sender's progress.
   *
   * @param applied the last slot that this node has applied
   */
  void heard(String peer, Message message, long applied, long now) {
    if (message instanceof Message.FetchSnapshot fetch) {
      Duration timeout = TIMEOUT.plusSeconds(fetch.snapshot().bytes() / LOAD_BYTES_PER_SECOND);
      receivers.put(peer, new Receiver(fetch.snapshot().slot() + 1, timeout, now));
    } else if (message instanceof Message.Progress progress) {
      Receiver known = receivers.get(peer);
      long next = progress.firstUnchosenSlot();
      if (known == null || next < known.nextSlot()) {
        return;
      }
      if (next > applied - PaxosSettings.CAUGHT_UP_SLOTS) {
        receivers.remove(peer);
      } else if (next > known.nextSlot()) {
        receivers.put(peer, new Receiver(next, known.timeout(), now));
      }
    }
  }

  /**
   * Returns the first slot that must be kept for a receiver; {@link Long#MAX_VALUE} if there is
   * none. Forgets the receivers that make no progress, and all of them once the log is larger than
   * the free space, so that a slow peer cannot fill the disk.
   */
  long firstNeededSlot(DiskUse disk, long now) {
    if (disk.nearlyFull()
        || disk.usedBytes().getOrDefault(DataDirectory.ACCEPTOR, 0L) > disk.freeBytes()) {
      receivers.clear();
    }
    receivers
        .values()
        .removeIf(each -> each.timeout().minusNanos(now - each.progressAt()).isNegative());
    return receivers.values().stream().mapToLong(Receiver::nextSlot).min().orElse(Long.MAX_VALUE);
  }
}
