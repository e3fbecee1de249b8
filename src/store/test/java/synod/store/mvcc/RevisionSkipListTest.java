package synod.store.mvcc;

import static org.assertj.core.api.Assertions.assertThat;

import java.util.ArrayList;
import java.util.List;
import java.util.Random;
import net.jqwik.api.ForAll;
import net.jqwik.api.Property;
import synod.bytes.ByteReader;
import synod.bytes.ByteWriter;

class RevisionSkipListTest {
  /** A key that changes often, now and then compacted: what is stored with each of its versions. */
  @Property(tries = 200)
  void everyReadableVersionIsFoundInFewSteps(@ForAll Random random) {
    List<Long> revisions = new ArrayList<>();
    List<RevisionSkipList> stored = new ArrayList<>();
    RevisionSkipList earlier = RevisionSkipList.NONE.next(0, 0);
    long revision = 0;
    long compacted = 0;
    int changes = 1 + random.nextInt(1 << random.nextInt(11));
    for (int i = 0; i < changes; i++) {
      revision += 1 + random.nextInt(1 << random.nextInt(10));
      revisions.add(revision);
      stored.add(earlier);
      if (random.nextInt(50) == 0) {
        compacted = Math.max(compacted, revisions.get(random.nextInt(revisions.size())));
      }
      earlier = read(write(earlier, revision), revision).next(revision, compacted);
    }

    int bits = Integer.SIZE - Integer.numberOfLeadingZeros(changes);
    for (int i = 0; i < 100; i++) {
      long sought = compacted + random.nextLong(revision - compacted + 1);
      int version = changes - 1;
      int steps = 0;
      while (version >= 0 && revisions.get(version) > sought) {
        long change = stored.get(version).earliestAfter(sought, revisions.get(version));
        version = revisions.indexOf(change) - 1;
        steps++;
      }
      long sure = sought;
      assertThat(version + 1).isEqualTo((int) revisions.stream().filter(r -> r <= sure).count());
      assertThat(steps).isLessThanOrEqualTo(bits);
    }
  }

  private static byte[] write(RevisionSkipList earlier, long own) {
    ByteWriter to = new ByteWriter();
    earlier.write(to, own);
    assertThat(to.toBytes()).hasSize(earlier.size(own));
    return to.toBytes();
  }

  private static RevisionSkipList read(byte[] bytes, long own) {
    return RevisionSkipList.read(new ByteReader(bytes), own);
  }
}
