package synod.node.role.life;

import java.util.ArrayDeque;
import java.util.ArrayList;
import java.util.Collections;
import java.util.Deque;
import java.util.IdentityHashMap;
import java.util.List;
import java.util.Set;
import org.jspecify.annotations.Nullable;
import synod.node.message.RoleMessage;
import synod.node.message.RoleProtocol;
import synod.paxos.Entry;
import synod.paxos.Message;

/**
 * An ordered queue of the messages that arrive while a role does blocking work. Not thread-safe.
 *
 * <p>Invariant: however long a role is blocked, the values in the queue and in the batch that the
 * role has taken from it are bounded, and repeated fetch requests get a single answer. Excess
 * values and duplicate fetch requests are dropped, just as the network might drop them. A learner
 * fetches the dropped values when it catches up, and a leader repeats a request if it needs the
 * vote.
 */
public final class WaitingMessages {
  /** Estimated heap size of an entry and its message, without its value. */
  private static final int ENTRY_BYTES = 192;

  /** Estimated heap size of an array in a list, without its contents. */
  private static final int ARRAY_BYTES = 24;

  /**
   * @param bytes what the message adds to {@link #valueBytes}
   * @param value what the message adds to {@link #counted}, if anything
   */
  private record Waiting(RoleProtocol message, long bytes, byte @Nullable [] value) {}

  private final long maxBytes;
  private final Deque<Waiting> queue = new ArrayDeque<>();

  /** The messages that were removed since {@link #batchEnded}. The role may still hold them. */
  private final List<Waiting> batch = new ArrayList<>();

  /** A leader's learner gets each value from two roles, and it must count only once. */
  private final Set<byte[]> counted = Collections.newSetFromMap(new IdentityHashMap<>());

  /** The size of the values in the queue and in the batch. */
  private long valueBytes;

  /** The part of {@link #valueBytes} that belongs to responses from other learners. */
  private long fetchedBytes;

  private long reservedBytes;
  private long droppedUpTo;

  /**
   * @param maxBytes see {@link synod.paxos.PaxosSettings#bufferBytes}
   */
  WaitingMessages(long maxBytes) {
    this.maxBytes = maxBytes;
  }

  /** Sets the part of the limit that is taken by values that the role holds elsewhere. */
  public void reserve(long bytes) {
    reservedBytes = bytes;
  }

  void add(RoleProtocol message) {
    Message paxos = paxos(message);
    if (paxos instanceof Message.Accept accept) {
      addValue(message, accept.slot(), accept.value(), 0);
    } else if (paxos instanceof Message.ChosenHere chosen) {
      addValue(message, chosen.slot(), chosen.value(), 0);
    } else if (paxos instanceof Message.AcceptedEntries accepted && !accepted.entries().isEmpty()) {
      addEntries(message, accepted.entries());
    } else if (paxos instanceof Message.ChosenValues chosen) {
      addFetched(message, chosen.values());
    } else {
      if (isFetch(message)) {
        queue.removeIf(
            earlier -> isFetch(earlier.message()) && haveSameSender(earlier.message(), message));
      }
      // Drop only duplicates, because a peer may request several different parts at once.
      Waiting next = new Waiting(message, 0, null);
      if (!(paxos instanceof Message.FetchSnapshot && queue.contains(next))) {
        queue.add(next);
      }
    }
  }

  private void addEntries(RoleProtocol message, List<Entry> entries) {
    long earlierBytes = 0;
    for (Entry entry : entries.subList(0, entries.size() - 1)) {
      earlierBytes += ENTRY_BYTES + entry.value().length;
    }
    Entry last = entries.get(entries.size() - 1);
    addValue(message, last.slot(), last.value(), earlierBytes);
  }

  private void addValue(RoleProtocol message, long slot, byte[] value, long otherBytes) {
    boolean isNew = !counted.contains(value);
    long bytes = otherBytes + ENTRY_BYTES + (isNew ? value.length : 0);
    long used = reservedBytes + valueBytes;
    // While half of the room is free, a value of any size is kept.
    if (used + bytes > maxBytes && used > maxBytes / 2) {
      droppedUpTo = Math.max(droppedUpTo, slot);
      return;
    }
    counted.add(value);
    valueBytes += bytes;
    queue.add(new Waiting(message, bytes, isNew ? value : null));
  }

  /**
   * The learner has asked for these values, and needs them before any others. They therefore never
   * yield to other values. The learner asks for little, so the limit only stops repeated responses.
   */
  private void addFetched(RoleProtocol message, List<byte[]> values) {
    if (fetchedBytes < maxBytes) {
      long bytes = values.stream().mapToLong(value -> ARRAY_BYTES + value.length).sum();
      fetchedBytes += bytes;
      valueBytes += bytes;
      queue.add(new Waiting(message, bytes, null));
    }
  }

  boolean isEmpty() {
    return queue.isEmpty();
  }

  public int size() {
    return queue.size();
  }

  /** The highest slot of a dropped value that the role had not asked for; 0 if there is none. */
  public long droppedUpTo() {
    return droppedUpTo;
  }

  /** Moves the oldest message into the current batch, and returns it. */
  RoleProtocol remove() {
    Waiting next = queue.remove();
    batch.add(next);
    return next.message();
  }

  /**
   * Whether the current batch should take another message. A batch ends with a fetch request,
   * because all its responses are in memory at once.
   */
  public boolean continuesBatch() {
    return !queue.isEmpty() && (batch.isEmpty() || !isFetch(batch.get(batch.size() - 1).message()));
  }

  /** Reports that the role has finished its work on the removed messages. */
  void batchEnded() {
    for (Waiting done : batch) {
      valueBytes -= done.bytes();
      if (done.value() != null) {
        counted.remove(done.value());
      } else if (paxos(done.message()) instanceof Message.ChosenValues) {
        fetchedBytes -= done.bytes();
      }
    }
    batch.clear();
  }

  private static boolean isFetch(RoleProtocol message) {
    Message paxos = paxos(message);
    return paxos instanceof Message.FetchChosen || paxos instanceof Message.FetchAccepted;
  }

  private static boolean haveSameSender(RoleProtocol one, RoleProtocol other) {
    return one instanceof RoleMessage.FromPeer first
        ? other instanceof RoleMessage.FromPeer second && first.peer().equals(second.peer())
        : other instanceof RoleMessage.FromHere;
  }

  private static @Nullable Message paxos(RoleProtocol message) {
    if (message instanceof RoleMessage.FromHere here) {
      return here.message();
    }
    return message instanceof RoleMessage.FromPeer sent ? sent.message() : null;
  }
}
