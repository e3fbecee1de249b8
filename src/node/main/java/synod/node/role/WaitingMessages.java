package synod.node.role;

import java.util.ArrayDeque;
import java.util.Deque;
import synod.node.config.HeapBudget;
import synod.node.message.RoleMessage;
import synod.node.message.RoleProtocol;
import synod.paxos.Message;

/**
 * An ordered queue of the messages that arrive while a role does blocking work. Not thread-safe.
 *
 * <p>Invariant: however long a learner is blocked, the size of the queued values exceeds the limit
 * by at most one message, and repeated fetch requests get a single answer. Excess values and
 * duplicate fetch requests are dropped, just as the network might drop them. The learner fetches
 * the dropped values when it catches up.
 */
final class WaitingMessages {
  /** The size limit for queued values is {@link HeapBudget#REPLICATION} divided by this number. */
  private static final int BUDGET_SHARES = 6;

  /** Estimated heap size of an entry, without its value. */
  private static final int ENTRY_BYTES = 96;

  private final Deque<RoleProtocol> queue = new ArrayDeque<>();
  private final long maxValueBytes;
  private long valueBytes;

  /**
   * @param budget the size of {@link HeapBudget#REPLICATION} in bytes
   */
  WaitingMessages(long budget) {
    this.maxValueBytes = budget / BUDGET_SHARES;
  }

  void add(RoleProtocol message) {
    long bytes = valueBytes(message);
    if (bytes > 0 && valueBytes >= maxValueBytes) {
      return;
    }
    if (message instanceof RoleMessage.FromPeer sent) {
      if (sent.message() instanceof Message.FetchChosen) {
        queue.removeIf(earlier -> isFetchChosen(earlier, sent.peer()));
      } else if (sent.message() instanceof Message.FetchSnapshot && queue.contains(sent)) {
        return; // drop only duplicates: a peer may request several different parts at once
      }
    }
    valueBytes += bytes;
    queue.add(message);
  }

  boolean isEmpty() {
    return queue.isEmpty();
  }

  int size() {
    return queue.size();
  }

  RoleProtocol remove() {
    RoleProtocol message = queue.remove();
    valueBytes -= valueBytes(message);
    return message;
  }

  private static boolean isFetchChosen(RoleProtocol message, String peer) {
    return message instanceof RoleMessage.FromPeer sent
        && sent.message() instanceof Message.FetchChosen
        && sent.peer().equals(peer);
  }

  /** The heap size of the values in a message for a learner; 0 for any other message. */
  private static long valueBytes(RoleProtocol message) {
    if (message instanceof RoleMessage.FromHere here) {
      return valueBytes(here.message());
    }
    return message instanceof RoleMessage.FromPeer sent ? valueBytes(sent.message()) : 0;
  }

  private static long valueBytes(Message message) {
    if (message instanceof Message.AcceptedEntries accepted) {
      return accepted.entries().stream().mapToLong(entry -> size(entry.value())).sum();
    } else if (message instanceof Message.ChosenValues chosen) {
      return chosen.values().stream().mapToLong(WaitingMessages::size).sum();
    }
    return message instanceof Message.ChosenHere chosen ? size(chosen.value()) : 0;
  }

  private static long size(byte[] value) {
    return value.length + ENTRY_BYTES;
  }
}
