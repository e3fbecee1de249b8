package synod.store.expiry;

import static org.assertj.core.api.Assertions.assertThat;

import java.util.Arrays;
import java.util.List;
import java.util.Random;
import java.util.TreeSet;
import org.junit.jupiter.api.Test;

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

  private static TreeSet<byte[]> keys() {
    return new TreeSet<>(Arrays::compareUnsigned);
  }
}
