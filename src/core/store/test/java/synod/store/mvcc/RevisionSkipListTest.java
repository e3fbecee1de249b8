package synod.store.mvcc;

import static org.assertj.core.api.Assertions.assertThat;

import java.util.ArrayList;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.Random;
import net.jqwik.api.ForAll;
import net.jqwik.api.Property;
import synod.model.internal.Query;

class RevisionSkipListTest {
  @Property(tries = 200)
  void everyReadableVersionIsFoundInFewSteps(@ForAll Random random) {
    List<KeyVersion> versions = new ArrayList<>();
    Map<ChangeId, Integer> numbers = new HashMap<>();
    KeyVersion latest = null;
    long revision = 0;
    long compactedThrough = 0;
    int changes = 1 + random.nextInt(1 << random.nextInt(11));
    for (int i = 0; i < changes; i++) {
      revision += 1 + random.nextInt(1 << random.nextInt(10));
      byte[] earlier = RevisionSkipList.next(latest, revision, compactedThrough);
      latest = KeyVersion.tombstone(new byte[1], 1, revision, random.nextInt(200), earlier);
      versions.add(latest);
      numbers.put(ChangeId.of(latest), i);
      if (random.nextInt(50) == 0) {
        compactedThrough =
            Math.max(compactedThrough, versions.get(random.nextInt(i + 1)).modRevision());
      }
    }
    int bits = Integer.SIZE - Integer.numberOfLeadingZeros(changes);
    for (int i = 0; i < 100; i++) {
      HistoryPosition sought =
          new HistoryPosition(
              compactedThrough + random.nextLong(revision - compactedThrough + 1),
              Query.Range.ALL_CHANGES);
      int at = changes - 1;
      int steps = 0;
      for (; at >= 0 && !sought.includes(versions.get(at)); steps++) {
        at = numbers.get(RevisionSkipList.earliestAfter(versions.get(at), sought)) - 1;
      }
      assertThat(at + 1L).isEqualTo(versions.stream().filter(sought::includes).count());
      assertThat(steps).isLessThanOrEqualTo(bits);
    }
  }
}
