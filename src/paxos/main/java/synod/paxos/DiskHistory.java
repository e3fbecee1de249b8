package synod.paxos;

import java.util.ArrayList;
import java.util.List;

/**
 * The sequence of marks written to an acceptor's disk to detect rollbacks. See {@link
 * synod.paxos.acceptor.DiskMarks}.
 *
 * @param marks the last mark of each process that has used the disk, in order
 */
public record DiskHistory(List<Mark> marks) {
  /**
   * Maximum number of processes in a history. Marks of older processes are assumed to be present on
   * every disk.
   */
  public static final int PROCESSES = 50;

  /** The history of a disk that was never marked. */
  public static final DiskHistory NONE = new DiskHistory(List.of());

  /**
   * A mark that an acceptor process wrote to its disk.
   *
   * @param number starts at 1 and increases with each mark on the same disk
   * @param process a random process ID, which distinguishes the marks on two copies of a disk that
   *     were both used
   */
  public record Mark(long number, long process) {}

  public DiskHistory {
    marks = List.copyOf(marks);
  }

  /** Returns the latest mark, or a mark with number 0 if the history is empty. */
  public Mark latest() {
    return marks.isEmpty() ? new Mark(0, 0) : marks.get(marks.size() - 1);
  }

  /** Returns this history with a new mark by the given process. */
  public DiskHistory markedBy(long process) {
    List<Mark> next = new ArrayList<>(marks);
    if (latest().process() == process) {
      next.remove(latest());
    }
    next.add(new Mark(latest().number() + 1, process));
    return new DiskHistory(next.subList(Math.max(0, next.size() - PROCESSES), next.size()));
  }

  /** Whether a disk with this history has ever held the latest mark of {@code other}. */
  public boolean continues(DiskHistory other) {
    Mark mark = other.latest();
    for (int i = 0; i < marks.size(); i++) {
      if (mark.number() <= marks.get(i).number()) {
        boolean isTrimmed = i == 0 && marks.size() == PROCESSES;
        return isTrimmed || mark.number() == 0 || mark.process() == marks.get(i).process();
      }
    }
    return mark.number() == 0;
  }
}
