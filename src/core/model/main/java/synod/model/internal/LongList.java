package synod.model.internal;

import java.util.AbstractList;
import java.util.List;
import java.util.RandomAccess;

/** An immutable list that takes 8 bytes for each number, instead of 28 for a boxed one. */
final class LongList extends AbstractList<Long> implements RandomAccess {
  private final long[] numbers;

  LongList(List<Long> source) {
    numbers = new long[source.size()];
    int index = 0;
    for (long number : source) {
      numbers[index++] = number;
    }
  }

  @Override
  public Long get(int index) {
    return numbers[index];
  }

  @Override
  public int size() {
    return numbers.length;
  }
}
