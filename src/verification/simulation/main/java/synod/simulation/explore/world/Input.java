package synod.simulation.explore.world;

/**
 * Encodes the inputs of a role as integers. Received messages have non-negative codes, and all
 * other inputs have negative codes.
 */
public final class Input {
  /**
   * The oldest write in flight becomes durable, and the messages that depend on that write are
   * sent.
   */
  public static final int COMPLETE = -1;

  /** The role stops, loses its memory and its unfinished writes, and restarts. */
  public static final int CRASH = -2;

  /** The acceptor's node enters the next epoch. */
  public static final int ENTER = -3;

  private static final int CAMPAIGN = -100;
  private static final int SLOTS = 16;
  private static final int KINDS = 4;

  private Input() {}

  /**
   * @param from the sender's index among the acceptors or the proposers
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
   * Encodes the input that makes a proposer start a campaign.
   *
   * @param from the first slot that the proposer's learner doesn't know to be chosen; less than 16
   * @param heardOf the highest round that the proposer has seen from the other proposer, or 0 for
   *     none
   * @param epoch 0 or 1
   * @param changes whether the proposer will propose a membership change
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
