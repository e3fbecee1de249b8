package synod.simulation.explore.world;

import java.util.ArrayList;
import java.util.Arrays;
import java.util.List;

/** A permutation of the three acceptors. */
public final class AcceptorPermutation {
  /** All six permutations, starting with the identity. */
  public static final List<AcceptorPermutation> ALL = all();

  private final int place;
  private final int[] oldPlaces;
  private final int[] newPlaces = new int[3];

  private AcceptorPermutation(int place, int... oldPlaces) {
    this.place = place;
    this.oldPlaces = oldPlaces;
    for (int i = 0; i < oldPlaces.length; i++) {
      newPlaces[oldPlaces[i]] = i;
    }
  }

  private static List<AcceptorPermutation> all() {
    List<AcceptorPermutation> orders = new ArrayList<>();
    int[][] places = {{0, 1, 2}, {0, 2, 1}, {1, 0, 2}, {1, 2, 0}, {2, 0, 1}, {2, 1, 0}};
    for (int[] each : places) {
      orders.add(new AcceptorPermutation(orders.size(), each));
    }
    return List.copyOf(orders);
  }

  /** Returns the first permutation that sorts the given numbers. */
  public static AcceptorPermutation ascending(int[] numbers) {
    for (AcceptorPermutation order : ALL) {
      if (order.ascends(numbers)) {
        return order;
      }
    }
    throw new IllegalStateException("no order ascends");
  }

  /** The number of distinct arrangements of three numbers. */
  public static int arrangements(int[] numbers) {
    boolean first = numbers[0] == numbers[1];
    boolean second = numbers[1] == numbers[2];
    boolean third = numbers[0] == numbers[2];
    return first && second ? 1 : first || second || third ? 3 : 6;
  }

  public boolean ascends(int[] numbers) {
    return numbers[oldPlaces[0]] <= numbers[oldPlaces[1]]
        && numbers[oldPlaces[1]] <= numbers[oldPlaces[2]];
  }

  int place() {
    return place;
  }

  boolean isIdentity() {
    return place == 0;
  }

  /** Returns the original index of the acceptor that this permutation moves to {@code newPlace}. */
  public int oldPlace(int newPlace) {
    return oldPlaces[newPlace];
  }

  int newPlace(int oldPlace) {
    return newPlaces[oldPlace];
  }

  @Override
  public String toString() {
    return Arrays.toString(oldPlaces);
  }
}
