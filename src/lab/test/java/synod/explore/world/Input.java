package synod.explore.world;

/**
 * What can happen to a role, as a number. A message that is received is at least 0, all else below.
 */
public final class Input {
  /** The first write under way becomes durable, and what rests on it leaves. */
  public static final int COMPLETE = -1;

  /** The role stops, loses its memory and what isn't written, and comes back. */
  public static final int CRASH = -2;

  /** The acceptor's node comes to the next epoch. */
  public static final int ENTER = -3;

  private static final int CAMPAIGN = -100;
  private static final int SLOTS = 16;
  private static final int KINDS = 4;

  private Input() {}

  /**
   * @param from the sender's place among the acceptors or the proposers
   */
  static int receive(int from, int message) {
    return message << 2 | from;
  }

  static boolean isReceive(int input) {
    return input >= 0;
  }

  public static int from(int input) {
    return input & 3;
  }

  public static int message(int input) {
    return input >> 2;
  }

  /**
   * A proposer campaigns.
   *
   * @param from the first slot that its learner doesn't know to be chosen, less than 16
   * @param heardOf the highest round of the other proposer that it was told of, 0 for none
   * @param epoch 0 or 1
   * @param changes whether it will propose to change the members
   */
  static int campaign(int from, int heardOf, int epoch, boolean changes) {
    return CAMPAIGN - from - SLOTS * (epoch + (changes ? 2 : 0) + KINDS * heardOf);
  }

  public static boolean isCampaign(int input) {
    return input <= CAMPAIGN;
  }

  public static int campaignFrom(int input) {
    return (CAMPAIGN - input) % SLOTS;
  }

  public static int epoch(int input) {
    return (CAMPAIGN - input) / SLOTS % 2;
  }

  public static boolean changes(int input) {
    return (CAMPAIGN - input) / SLOTS % KINDS >= 2;
  }

  public static int heardOf(int input) {
    return (CAMPAIGN - input) / (SLOTS * KINDS);
  }
}
