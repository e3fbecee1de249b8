package synod.paxos.learner;

import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.TreeMap;
import org.jspecify.annotations.Nullable;
import synod.paxos.Effect;
import synod.paxos.Invariant;
import synod.paxos.Message;
import synod.paxos.PaxosSettings;
import synod.paxos.Snapshot;

/**
 * Fetches one snapshot from a peer's learner. The number of parts that are requested but not yet
 * written is limited, so that data does not arrive faster than the disk can store it. Lost parts
 * are requested again.
 *
 * <p>If the download fails, the learner pauses and then asks the next peer. A partial download
 * stays on disk so that it can be resumed, until another download begins or the replica reaches the
 * snapshot's slot.
 */
final class SnapshotTransfer {
  /** Maximum number of parts that have been requested but are not yet written. */
  static final int WINDOW = 16;

  /**
   * The number of retransmit intervals for which the peer may be silent before the transfer is
   * abandoned, unless it is {@linkplain #isTimedOut worth waiting for}. The limit is a time and not
   * a number of requests, because the pause between requests grows after slow answers.
   */
  static final int SILENT_INTERVALS = 10;

  /** The assumed speed of a transfer, for comparing its cost with the cost of waiting. */
  private static final long BYTES_PER_SECOND = 64 << 20;

  private final String peer;
  private final Snapshot snapshot;
  private final PaxosSettings settings;
  private final FetchTimeouts timeouts;

  /** Invariant: {@code kept <= received <= asked <= snapshot.bytes()}. */
  private long writtenBytes;

  private long received;
  private long asked;

  /** Parts that arrived out of order, by offset. Invariant: all lie within the request window. */
  private final TreeMap<Long, byte[]> early = new TreeMap<>();

  /** The offset of the part whose round trip is being measured; -1 if there is none. */
  private long probe = -1;

  private long retransmitAt;

  /** When the first request since the peer's last answer timed out; null if none has. */
  private @Nullable Long silentSince;

  private boolean installing;

  /**
   * @param writtenBytes the number of bytes already written by an earlier transfer
   */
  SnapshotTransfer(
      String peer,
      Snapshot snapshot,
      long writtenBytes,
      PaxosSettings settings,
      FetchTimeouts timeouts) {
    Invariant.check(
        0 <= writtenBytes && writtenBytes <= snapshot.bytes(),
        "%d bytes kept of %s",
        writtenBytes,
        snapshot);
    this.peer = peer;
    this.snapshot = snapshot;
    this.settings = settings;
    this.timeouts = timeouts;
    this.writtenBytes = writtenBytes;
    this.received = writtenBytes;
    this.asked = writtenBytes;
  }

  /** The size of a part, chosen so that the whole message fits in {@code settings.partBytes()}. */
  static int partBytes(PaxosSettings settings) {
    return settings.partBytes() - settings.partBytes() / 16;
  }

  String peer() {
    return peer;
  }

  Snapshot snapshot() {
    return snapshot;
  }

  /** The time at which {@link #retransmit} must next be called. */
  long retransmitAt() {
    return installing ? Long.MAX_VALUE : retransmitAt;
  }

  /** Estimates how long it takes to fetch this many bytes, in nanoseconds of whole seconds. */
  static long nanosFor(long bytes) {
    return Duration.ofSeconds(bytes / BYTES_PER_SECOND).toNanos();
  }

  /**
   * Whether the peer has been silent for too long. Another peer has a different snapshot, so giving
   * up loses the stored bytes. The transfer therefore waits as long as fetching them again would
   * take.
   */
  boolean isTimedOut(long now) {
    return isSilentFor(Math.max(intervals(SILENT_INTERVALS), nanosFor(writtenBytes)), now);
  }

  private long intervals(int count) {
    return count * settings.retransmitInterval().toNanos();
  }

  private boolean isSilentFor(long nanos, long now) {
    return silentSince != null && now - silentSince >= nanos;
  }

  /**
   * Requests as many parts as the request window allows. Installs the snapshot once all parts are
   * written.
   */
  List<Effect> advance(long now) {
    List<Effect> effects = new ArrayList<>();
    if (writtenBytes == snapshot.bytes()) {
      if (!installing) {
        installing = true;
        effects.add(new Effect.VerifySnapshot(snapshot));
      }
      return effects;
    }
    int part = partBytes(settings);
    long end = Math.min(snapshot.bytes(), writtenBytes + (long) WINDOW * part);
    while (asked < end) {
      int length = (int) Math.min(part, end - asked);
      if (!early.containsKey(asked)) {
        effects.add(new Effect.ToLearner(peer, new Message.FetchSnapshot(snapshot, asked, length)));
        if (probe < received) {
          probe = asked;
          timeouts.asked(peer, now);
        }
      }
      asked += length;
    }
    // A stalled peer would later answer every repeated request.
    boolean isStalled = isSilentFor(intervals(SILENT_INTERVALS), now);
    retransmitAt = now + (isStalled ? intervals(PaxosSettings.MAX_BACKOFF) : timeouts.of(peer));
    return effects;
  }

  List<Effect> part(Message.SnapshotPart part, long now) {
    long end = part.offset() + part.bytes().length;
    if (end > asked || part.bytes().length == 0) {
      return List.of();
    }
    // On a slow connection, new parts queue behind the answers to repeated requests.
    silentSince = null;
    if (part.offset() < received) {
      return List.of();
    }
    if (part.offset() == probe) {
      timeouts.answered(peer, now);
      probe = -1;
    }
    retransmitAt = now + timeouts.of(peer);
    early.put(part.offset(), part.bytes());
    List<Effect> effects = new ArrayList<>();
    while (!early.isEmpty() && early.firstKey() == received) {
      Map.Entry<Long, byte[]> next = early.pollFirstEntry();
      effects.add(new Effect.WriteSnapshotPart(snapshot, next.getKey(), next.getValue()));
      received += next.getValue().length;
    }
    // Parts may overlap if their lengths differ from the requested lengths.
    early.headMap(received, false).clear();
    return effects;
  }

  /** Records that the snapshot is written up to the given offset. */
  List<Effect> partWritten(long upTo, long now) {
    writtenBytes = Math.max(writtenBytes, Math.min(upTo, received));
    silentSince = null;
    return advance(now);
  }

  /** Requests missing parts again, unless the transfer has been abandoned. */
  List<Effect> retransmit(long now) {
    if (asked > received && silentSince == null) {
      silentSince = now;
    }
    if (isTimedOut(now)) {
      return List.of();
    }
    asked = received;
    return advance(now);
  }
}
