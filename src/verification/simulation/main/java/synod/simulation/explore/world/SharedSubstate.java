package synod.simulation.explore.world;

import java.util.Arrays;

/**
 * The global part of a state: the number of campaigns and crashes still allowed, and the chosen
 * values. The array is never modified.
 */
public record SharedSubstate(int[] numbers) {
  private static final int CAMPAIGNS = 0;
  private static final int PROPOSER_CRASHES = 2;
  private static final int ACCEPTOR_CRASHES = 4;
  private static final int CHOSEN = 5;

  static SharedSubstate first(World world) {
    int[] numbers = new int[CHOSEN + world.slots()];
    for (int p = 0; p < 2; p++) {
      numbers[CAMPAIGNS + p] = world.campaigns(p);
      numbers[PROPOSER_CRASHES + p] = world.proposerCrashes();
    }
    numbers[ACCEPTOR_CRASHES] = world.acceptorCrashes();
    return new SharedSubstate(numbers);
  }

  boolean mayCampaign(int proposer) {
    return numbers[CAMPAIGNS + proposer] != 0;
  }

  SharedSubstate afterCampaign(int proposer) {
    return oneLess(CAMPAIGNS + proposer);
  }

  boolean proposerMayCrash(int proposer) {
    return numbers[PROPOSER_CRASHES + proposer] != 0;
  }

  SharedSubstate afterProposerCrash(int proposer) {
    return oneLess(PROPOSER_CRASHES + proposer);
  }

  boolean acceptorMayCrash() {
    return numbers[ACCEPTOR_CRASHES] != 0;
  }

  SharedSubstate afterAcceptorCrash() {
    return oneLess(ACCEPTOR_CRASHES);
  }

  private SharedSubstate oneLess(int place) {
    return numbers[place] == World.ANY ? this : with(place, numbers[place] - 1);
  }

  /** Returns the id of the value chosen at a slot, or 0 if no value is chosen. */
  public int chosen(int slot) {
    return numbers[CHOSEN + slot - 1];
  }

  public SharedSubstate withChosen(int slot, int value) {
    return with(CHOSEN + slot - 1, value);
  }

  /** Returns the last slot of the contiguous prefix of chosen slots. */
  int chosenUpTo() {
    int slot = 0;
    while (CHOSEN + slot < numbers.length && numbers[CHOSEN + slot] != 0) {
      slot++;
    }
    return slot;
  }

  private SharedSubstate with(int place, int number) {
    int[] changed = numbers.clone();
    changed[place] = number;
    return new SharedSubstate(changed);
  }

  @Override
  public boolean equals(Object other) {
    return other instanceof SharedSubstate that && Arrays.equals(numbers, that.numbers);
  }

  @Override
  public int hashCode() {
    return Arrays.hashCode(numbers);
  }
}
