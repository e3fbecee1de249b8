package synod.api.etcd.watch;

import static org.assertj.core.api.Assertions.assertThat;

import java.util.Set;
import org.junit.jupiter.api.Test;

class ShrinkingMapTest {
  @Test
  void theTableShrinksWithTheEntries() {
    ShrinkingMap<Integer, String> map = new ShrinkingMap<>();
    for (int i = 0; i < 1_000; i++) {
      map.put(i, "v" + i);
    }
    assertThat(map.capacity()).isEqualTo(1_000);

    for (int i = 1; i < 1_000; i++) {
      assertThat(map.remove(i)).isEqualTo("v" + i);
      assertThat(map.capacity()).isLessThanOrEqualTo(4 * map.size());
    }
    assertThat(map).containsOnlyKeys(0);
  }

  @Test
  void aSetKeepsItsOrderWhenItShrinks() {
    Set<Integer> set = ShrinkingMap.newSet();
    for (int i = 100; i > 0; i--) {
      set.add(i);
    }
    for (int i = 2; i < 99; i++) {
      set.remove(i);
    }
    set.add(50);

    assertThat(set).containsExactly(100, 99, 1, 50);
  }
}
