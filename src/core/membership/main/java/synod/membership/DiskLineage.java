package synod.membership;

import java.util.List;

/**
 * Passes the vote of a data directory to its copy, without a moment in which neither has it.
 *
 * <ol>
 *   <li>A confirmed copy of the disk {@code a1} appends a random ID, and becomes {@code a1+a2}. It
 *       still has the vote of {@code a1}, so nothing waits for the next step.
 *   <li>A later epoch names {@code a2}. The original has no vote in it.
 *   <li>The copy then shortens its ID to {@code a2}.
 * </ol>
 */
public final class DiskLineage {
  private DiskLineage() {}

  static String ofCopy(String original, String random) {
    return original + "+" + random;
  }

  /** Whether a disk has the given ID, or has had it earlier in these steps. */
  public static boolean continues(String disk, String id) {
    return disk.equals(id) || List.of(disk.split("[+]", -1)).contains(ownId(id));
  }

  /** Returns the ID of a disk without those of its originals. */
  public static String ownId(String disk) {
    return disk.substring(disk.lastIndexOf('+') + 1);
  }
}
