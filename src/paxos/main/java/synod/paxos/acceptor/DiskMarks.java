package synod.paxos.acceptor;

import java.time.Duration;
import java.util.ArrayList;
import java.util.Collections;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.Set;
import java.util.SortedMap;
import java.util.TreeMap;
import java.util.TreeSet;
import java.util.function.Predicate;
import org.jspecify.annotations.Nullable;
import synod.paxos.DiskHistory;
import synod.paxos.DurableRecord;
import synod.paxos.Quorums;

/**
 * Detects that an acceptor's disk was rolled back to an earlier copy, for example by restoring a
 * volume. Such a disk lacks promises and votes that other nodes rely on, whereas "Paxos Made
 * Simple" assumes stable storage (§2.5).
 *
 * <p>An acceptor writes a mark with an increasing number to its disk before it first votes in a new
 * process, and periodically afterwards. Once a mark is durable, it is sent to the other acceptors.
 * Each acceptor stores the marks of all acceptors and passes them on. Invariant: no node knows a
 * mark that the acceptor's disk has never held. A disk that lacks a mark known elsewhere was
 * therefore rolled back, and its acceptor must not vote.
 *
 * <p>A starting acceptor first queries its peers. Once enough have answered to form a quorum with
 * it, it waits briefly for the rest; with fewer peers, nothing could be decided anyway. It writes a
 * new mark only if no peer knows a later mark. Otherwise, briefly starting an old copy would leave
 * marks that make the current disk look rolled back. It votes once a quorum holds the new mark.
 *
 * <p>A rollback goes undetected if the copy is newer than the last mark that was sent, or for as
 * long as all nodes that know a later mark are unreachable.
 *
 * <p>Not thread-safe. The caller makes the returned records durable and then calls {@link
 * #recorded}.
 */
public final class DiskMarks {
  /**
   * How long a starting acceptor waits for the remaining peers after enough peers have answered.
   * The period is long enough for any running node, because the peers that answered also had to
   * connect first.
   */
  static final Duration GRACE_PERIOD = Duration.ofMillis(500);

  /**
   * A peer acceptor's latest reply to this process. A reply implies that the peer knew of no newer
   * state of the local disk.
   *
   * @param votes whether the peer can be part of a quorum
   * @param holdsMark whether the peer has stored the local disk's latest mark
   */
  private record Reply(boolean votes, boolean holdsMark) {}

  private final String node;
  private final long process;
  private final Set<String> others;
  private final int needed;

  /**
   * The known disk histories, by acceptor. Invariant: all of them are stored on this node's disk.
   */
  private final SortedMap<String, DiskHistory> histories;

  /**
   * Like {@link #histories}, but including the marks of other acceptors that are still being
   * written.
   */
  private final Map<String, DiskHistory> heard;

  private final Map<String, Reply> replies = new HashMap<>();

  /**
   * The time at which enough peers had answered to form a quorum; null if too few have answered.
   */
  private @Nullable Long enoughSince;

  private boolean setBack;

  /**
   * @param process a random number for this process
   * @param histories the histories stored on this node's disk
   * @param now nanoseconds of a monotonic clock, as everywhere in this class
   */
  public DiskMarks(
      String node, Quorums quorums, long process, Map<String, DiskHistory> histories, long now) {
    this.node = node;
    this.process = process;
    this.others = new TreeSet<>(quorums.acceptors());
    this.others.remove(node);
    this.needed = Math.min(quorums.phase1(), quorums.phase2()) - 1;
    this.histories = new TreeMap<>(histories);
    this.heard = new TreeMap<>(histories);
    checkEnough(now);
  }

  /** The known histories by acceptor, to be sent to the peers. */
  public SortedMap<String, DiskHistory> histories() {
    return Collections.unmodifiableSortedMap(new TreeMap<>(histories));
  }

  /** Whether the peers' reports show that this node's disk was rolled back. */
  public boolean isSetBack() {
    return setBack;
  }

  /** Returns a record with the next mark for this node's disk. */
  public DurableRecord next() {
    return new DurableRecord.Marked(node, of(node).markedBy(process));
  }

  /**
   * Merges the disk histories received from another node. The message may be arbitrarily old.
   *
   * @return the records to persist for any new information
   */
  public List<DurableRecord> heard(Map<String, DiskHistory> known) {
    List<DurableRecord> news = new ArrayList<>();
    for (String other : others) {
      DiskHistory history = known.getOrDefault(other, DiskHistory.NONE);
      DiskHistory before = heard.getOrDefault(other, DiskHistory.NONE);
      // Ignore a history that does not extend the known history, because it comes from an older
      // copy of the disk.
      if (!history.latest().equals(before.latest()) && history.continues(before)) {
        heard.put(other, history);
        news.add(new DurableRecord.Marked(other, history));
      }
    }
    if (!setBack && !of(node).continues(known.getOrDefault(node, DiskHistory.NONE))) {
      setBack = true;
      // Erase the local marks, so that the rollback is detected again after a restart if any peer
      // knows a mark.
      news.add(new DurableRecord.Marked(node, DiskHistory.NONE));
    }
    return news;
  }

  /**
   * Handles another node's answer to a query from this process.
   *
   * @param votes whether that node's acceptor can be part of a quorum
   * @param known the histories the node knows, by acceptor
   * @return records for the new information
   */
  public List<DurableRecord> answered(
      String from, boolean votes, Map<String, DiskHistory> known, long now) {
    List<DurableRecord> news = heard(known);
    if (!setBack && others.contains(from)) {
      boolean holdsMark =
          known.getOrDefault(node, DiskHistory.NONE).latest().equals(of(node).latest());
      replies.put(from, new Reply(votes, holdsMark));
      checkEnough(now);
    }
    return news;
  }

  private void checkEnough(long now) {
    if (enoughSince == null && count(Reply::votes) >= needed) {
      enoughSince = now;
    }
  }

  /** Reports that the given records are durable. */
  public void recorded(List<DurableRecord> records) {
    for (DurableRecord record : records) {
      if (record instanceof DurableRecord.Marked marked) {
        histories.put(marked.acceptor(), marked.history());
        if (marked.acceptor().equals(node)) {
          replies.replaceAll((other, reply) -> new Reply(reply.votes(), false));
        }
      }
    }
  }

  /** Whether every other acceptor has stored the latest mark of this node's disk. */
  public boolean isKnownToAll() {
    return count(Reply::holdsMark) == others.size();
  }

  /** Whether enough peers have answered for this process to write a new mark to its disk. */
  public boolean mayMark(long now) {
    return !setBack
        && (replies.size() == others.size()
            || (enoughSince != null && now - enoughSince >= GRACE_PERIOD.toNanos()));
  }

  /** Whether enough peers have confirmed that this node's disk has not been rolled back. */
  public boolean mayVote() {
    return !setBack
        && of(node).latest().process() == process
        && count(reply -> reply.votes() && reply.holdsMark()) >= needed;
  }

  private long count(Predicate<Reply> condition) {
    return replies.values().stream().filter(condition).count();
  }

  private DiskHistory of(String acceptor) {
    return histories.getOrDefault(acceptor, DiskHistory.NONE);
  }
}
