package synod.simulation.explore.world;

import java.util.List;

/**
 * Packs a global state losslessly into two numbers. States that differ only in the acceptors' names
 * are equivalent; the state with the lowest packed numbers represents all of them.
 */
public final class Packing {
  private static final int BITS = 24;
  private static final int P_BITS = RoleStateTables.PROPOSER_BITS;
  private static final long MASK = (1 << BITS) - 1;
  private static final long P_MASK = (1 << P_BITS) - 1;

  private final RoleStateTables cast;
  private final Interner<AcceptorSubstate> blocks =
      new Interner<>("states of an acceptor", 1 << BITS);
  private final Interner<SharedSubstate> headers = new Interner<>("sets of bounds", 1 << BITS);

  /**
   * Assigns an id to each combined state of the third and fourth acceptors, which are packed
   * together. Acceptors are never renamed in a model with four acceptors.
   */
  private final Interner<List<AcceptorSubstate>> pairs =
      new Interner<>("states of two acceptors", 1 << BITS);

  private final int[] numbers = new int[3];
  private long high;
  private long low;
  private AcceptorPermutation order = AcceptorPermutation.ALL.get(0);
  private int lookalikes;

  /**
   * Whether the most recently tried permutation gives the same packed numbers as the best
   * permutation so far.
   */
  private boolean isLowest;

  public Packing(RoleStateTables cast) {
    this.cast = cast;
  }

  /** Packs a state. {@link #high}, {@link #low} and the other accessors return the result. */
  public void pack(GlobalState state) {
    for (int i = 0; i < 3; i++) {
      numbers[i] = blocks.number(state.blocks[i]);
    }
    if (hasFourth()) {
      numbers[2] = pairs.number(List.of(state.blocks[2], state.blocks[3]));
    }
    int header = headers.number(state.header);
    high = Long.MAX_VALUE;
    if (!cast.alike) {
      consider(state, header, AcceptorPermutation.ALL.get(0));
      lookalikes = 1;
    } else if (cast.isBlind(state)) {
      consider(state, header, AcceptorPermutation.ascending(numbers));
      lookalikes = AcceptorPermutation.arrangements(numbers);
    } else {
      int same = 0;
      for (AcceptorPermutation candidate : AcceptorPermutation.ALL) {
        if (candidate.ascends(numbers)) {
          same = consider(state, header, candidate) ? 1 : same + (isLowest ? 1 : 0);
        }
      }
      lookalikes = AcceptorPermutation.ALL.size() / same;
    }
  }

  /**
   * Tries a permutation of the acceptors. If the permutation gives the lowest packed numbers so
   * far, adopts it and returns true. Sets {@link #isLowest} if the permutation ties with the best
   * one so far.
   */
  private boolean consider(GlobalState state, int header, AcceptorPermutation candidate) {
    long p = cast.proposers[0].renamed(state.proposers[0], candidate);
    long q = cast.proposers[1].renamed(state.proposers[1], candidate);
    long first = numbers[candidate.oldPlace(0)];
    long second = numbers[candidate.oldPlace(1)];
    long candidateHigh = (first << BITS | second) << P_BITS | p;
    long candidateLow = ((long) numbers[candidate.oldPlace(2)] << P_BITS | q) << BITS | header;
    isLowest = candidateHigh == high && candidateLow == low;
    if (candidateHigh < high || (candidateHigh == high && candidateLow < low)) {
      high = candidateHigh;
      low = candidateLow;
      order = candidate;
      return true;
    }
    return false;
  }

  private boolean hasFourth() {
    return cast.world.has(World.Option.TWO_BY_TWO);
  }

  public long high() {
    return high;
  }

  public long low() {
    return low;
  }

  /** The permutation that was applied to the acceptors. */
  public AcceptorPermutation order() {
    return order;
  }

  /** Returns the number of equivalent states that the packed state represents. */
  public int lookalikes() {
    return lookalikes;
  }

  public GlobalState unpack(long packedHigh, long packedLow) {
    AcceptorSubstate first = blocks.get((int) (packedHigh >>> BITS + P_BITS));
    AcceptorSubstate second = blocks.get((int) (packedHigh >>> P_BITS & MASK));
    int rest = (int) (packedLow >>> BITS + P_BITS);
    AcceptorSubstate[] all =
        hasFourth()
            ? new AcceptorSubstate[] {first, second, pairs.get(rest).get(0), pairs.get(rest).get(1)}
            : new AcceptorSubstate[] {first, second, blocks.get(rest)};
    int[] proposers = {(int) (packedHigh & P_MASK), (int) (packedLow >>> BITS & P_MASK)};
    return new GlobalState(all, proposers, headers.get((int) (packedLow & MASK)));
  }

  @Override
  public String toString() {
    return blocks.size() + " blocks, " + headers.size() + " headers";
  }
}
