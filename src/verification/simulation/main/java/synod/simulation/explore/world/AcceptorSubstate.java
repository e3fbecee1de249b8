package synod.simulation.explore.world;

import java.util.Arrays;

/**
 * The state of an acceptor, the messages in flight to and from it, and all votes that its disk has
 * ever held. The arrays are sorted and never modified.
 *
 * @param local the acceptor's state
 */
public record AcceptorSubstate(int local, int[] in, int[] out, int[] votes) {
  private static final int[] NONE = {};

  static final AcceptorSubstate FIRST =
      new AcceptorSubstate(RoleTransitionCache.ROOT, NONE, NONE, NONE);

  boolean hasVote(int vote) {
    return Arrays.binarySearch(votes, vote) >= 0;
  }

  /**
   * Adds numbers to a sorted array. Returns the same array if it already contains all the numbers.
   */
  static int[] with(int[] list, int... more) {
    int[] all = list;
    for (int each : more) {
      int at = Arrays.binarySearch(all, each);
      if (at < 0) {
        int before = -at - 1;
        int[] wider = new int[all.length + 1];
        System.arraycopy(all, 0, wider, 0, before);
        wider[before] = each;
        System.arraycopy(all, before, wider, before + 1, all.length - before);
        all = wider;
      }
    }
    return all;
  }

  @Override
  public boolean equals(Object other) {
    return other instanceof AcceptorSubstate that
        && local == that.local
        && Arrays.equals(in, that.in)
        && Arrays.equals(out, that.out)
        && Arrays.equals(votes, that.votes);
  }

  @Override
  public int hashCode() {
    int hash = local;
    hash = hash * 0x9E3779B1 + Arrays.hashCode(in);
    hash = hash * 0x9E3779B1 + Arrays.hashCode(out);
    return hash * 0x9E3779B1 + Arrays.hashCode(votes);
  }
}
