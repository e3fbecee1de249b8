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
import synod.paxos.DiskHistory;
import synod.paxos.DurableRecord;
import synod.paxos.Quorums;

/**
 * Detection of an acceptor's disk that was set back to an earlier copy of itself, for example by a
 * restored volume. Such a disk lacks promises and votes that others count on.
 *
 * <p>An acceptor marks its disk, each time with a higher number: before it votes in a new process,
 * and from time to time while it votes. It tells the others of a mark once that is durable; each
 * keeps the marks of every acceptor on its own disk, and tells all that it knows. Invariant: nobody
 * knows a mark that the acceptor's disk hasn't held. So a disk that lacks a mark known to others
 * was set back, and its acceptor must not vote.
 *
 * <p>After a start an acceptor first asks the others. When so many have answered that they could
 * form a quorum with it, it waits a little longer for the rest: with fewer it couldn't decide
 * anything anyway. Only if none of them knows a later mark, it makes its own: else an older copy
 * that is tried for a moment would leave marks behind that speak against the latest disk. It votes
 * once a quorum holds that mark. Undetected are a copy that is younger than the last mark that was
 * told, and one for as long as only nodes know better that are away.
 *
 * <p>Belongs to one thread. Records that its methods return are to be made durable, and then
 * confirmed by {@link #recorded}.
 */
public final class DiskMarks {
  /**
   * How long a starting acceptor waits for the answers that it could do without. Enough for a node
   * that is up, as those that have answered had to connect too.
   */
  static final Duration PATIENCE = Duration.ofMillis(500);

  /**
   * The latest answer of another acceptor to this process. It knew of no later state of this disk.
   *
   * @param votes whether that acceptor can be part of a quorum
   * @param holdsMark whether it holds this disk's latest mark
   */
  private record Reply(boolean votes, boolean holdsMark) {}

  private final String node;
  private final long process;
  private final Set<String> others;
  private final int needed;

  /** The known histories by acceptor. Invariant: all of them are on this node's disk. */
  private final SortedMap<String, DiskHistory> histories;

  /** As {@link #histories}, with what is still being written of other acceptors. */
  private final Map<String, DiskHistory> heard;

  private final Map<String, Reply> replies = new HashMap<>();

  /** When enough others had answered; null until then. */
  private Long enoughSince;

  private boolean setBack;

  /**
   * @param process a random number for this process
   * @param histories those on this node's disk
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

  /** The known histories by acceptor, to be told to others. */
  public SortedMap<String, DiskHistory> histories() {
    return Collections.unmodifiableSortedMap(new TreeMap<>(histories));
  }

  /** Whether this node's disk is an earlier copy of itself, as far as others have told. */
  public boolean isSetBack() {
    return setBack;
  }

  /** The next mark of this node's disk. */
  public DurableRecord next() {
    return new DurableRecord.Marked(node, of(node).markedBy(process));
  }

  /**
   * Handles what another node knows, from a message of any age.
   *
   * @return what is new in it
   */
  public List<DurableRecord> heard(Map<String, DiskHistory> known) {
    List<DurableRecord> news = new ArrayList<>();
    for (String other : others) {
      DiskHistory history = known.getOrDefault(other, DiskHistory.NONE);
      DiskHistory before = heard.getOrDefault(other, DiskHistory.NONE);
      // One that doesn't continue what is known is of an older copy, and must not replace it.
      if (!history.latest().equals(before.latest()) && history.continues(before)) {
        heard.put(other, history);
        news.add(new DurableRecord.Marked(other, history));
      }
    }
    if (!setBack && !of(node).continues(known.getOrDefault(node, DiskHistory.NONE))) {
      setBack = true;
      // Without its marks it is found out again after a restart, by all who have ever heard of one.
      news.add(new DurableRecord.Marked(node, DiskHistory.NONE));
    }
    return news;
  }

  /**
   * Handles another node's answer to a question of this process.
   *
   * @param votes whether its acceptor can be part of a quorum
   * @param known null if its program keeps no marks: it holds up nobody, for it can't know better
   * @return what is new in it
   */
  public List<DurableRecord> answered(
      String from, boolean votes, Map<String, DiskHistory> known, long now) {
    List<DurableRecord> news = known == null ? List.of() : heard(known);
    if (!setBack && others.contains(from)) {
      boolean holdsMark =
          known == null
              || known.getOrDefault(node, DiskHistory.NONE).latest().equals(of(node).latest());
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

  /** These records are durable. */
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

  /** Whether every other acceptor holds this one's latest mark. */
  public boolean isKnownToAll() {
    return count(Reply::holdsMark) == others.size();
  }

  /** Whether enough others have been asked for this process to mark the disk. */
  public boolean mayMark(long now) {
    return !setBack
        && (replies.size() == others.size()
            || (enoughSince != null && now - enoughSince >= PATIENCE.toNanos()));
  }

  /** Whether enough others know that this process goes on with the latest state of its disk. */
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
