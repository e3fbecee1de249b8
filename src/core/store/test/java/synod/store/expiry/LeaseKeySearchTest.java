package synod.store.expiry;

import static org.assertj.core.api.Assertions.assertThat;

import java.util.Arrays;
import java.util.List;
import java.util.Random;
import java.util.TreeSet;
import java.util.concurrent.atomic.AtomicInteger;
import org.junit.jupiter.api.Test;
import synod.model.internal.AccessControl.SortedKeys;

class LeaseKeySearchTest {
  @Test
  void findsWhatTheStoreHasWhileKeysMove() {
    Random random = new Random(1);
    LeaseKeySearch search = new LeaseKeySearch();
    List<TreeSet<byte[]>> keysOfLease = List.of(keys(), keys(), keys());
    int[] leaseOfKey = new int[30];
    for (int i = 0; i < 20_000; i++) {
      byte[] key = {(byte) random.nextInt(leaseOfKey.length)};
      int lease = random.nextInt(3);
      if (random.nextInt(100) == 0) {
        search.clear();
      } else if (lease > 0 && random.nextBoolean()) {
        TreeSet<byte[]> stored = keysOfLease.get(lease);
        assertThat(search.firstFrom(lease, key, stored::ceiling)).isEqualTo(stored.ceiling(key));
      } else {
        keysOfLease.get(leaseOfKey[key[0]]).remove(key);
        keysOfLease.get(lease).add(key);
        search.moved(key, leaseOfKey[key[0]], lease);
        leaseOfKey[key[0]] = lease;
      }
    }
  }

  @Test
  void remembersOnlyALimitedNumberOfSearches() {
    LeaseKeySearch search = new LeaseKeySearch();
    byte[] key = {1};
    AtomicInteger searches = new AtomicInteger();
    SortedKeys stored =
        from -> {
          searches.incrementAndGet();
          return null;
        };
    for (int lease = 1; lease < LeaseKeySearch.MAX_POSITIONS; lease++) {
      search.firstFrom(lease, key, stored);
    }
    searches.set(0);
    search.firstFrom(1, key, stored);
    assertThat(searches).hasValue(0);

    search.firstFrom(LeaseKeySearch.MAX_POSITIONS, key, stored);
    search.firstFrom(1, key, stored);
    assertThat(searches).hasValue(2);
  }

  private static TreeSet<byte[]> keys() {
    return new TreeSet<>(Arrays::compareUnsigned);
  }
}
