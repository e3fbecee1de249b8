package synod.model.internal;

import static org.assertj.core.api.Assertions.assertThat;

import java.util.Collections;
import java.util.List;
import org.junit.jupiter.api.Test;
import synod.model.KeyRange;
import synod.model.internal.Command.Condition;

class KvLimitsTest {
  private static final byte[] KEY = {'k'};
  private static final byte[] NOTHING = {};

  @Test
  void keysAreNotEmpty() {
    assertThat(KvLimits.check(put(new byte[1], NOTHING))).isEmpty();
    assertThat(KvLimits.check(put(new byte[4096], NOTHING))).isEmpty();
    assertThat(KvLimits.check(put(NOTHING, NOTHING)))
        .contains("the key is empty; it has at least 1 byte");
    assertThat(KvLimits.check(new Command.Delete(NOTHING, Condition.NONE, false))).isPresent();
    assertThat(KvLimits.check(new Query.Get(NOTHING))).isPresent();
    assertThat(KvLimits.check(new Query.Get(new byte[4096]))).isEmpty();
  }

  @Test
  void anExpectedRevisionIsNotNegative() {
    Condition never = new Condition.ModRevision(-1);
    assertThat(KvLimits.check(new Command.Put(KEY, NOTHING, never, false)))
        .contains("the expected revision is -1; it is at least 0");
    assertThat(KvLimits.check(new Command.Delete(KEY, never, false))).isPresent();
    Condition absent = new Condition.ModRevision(0);
    assertThat(KvLimits.check(new Command.Put(KEY, NOTHING, absent, false))).isEmpty();
  }

  @Test
  void listsHaveOneToAThousandChanges() {
    assertThat(KvLimits.check(new Query.ListChanges(NOTHING, 1, 1))).isEmpty();
    assertThat(KvLimits.check(new Query.ListChanges(new byte[4096], 1, 1_000))).isEmpty();
    for (int limit : new int[] {0, -1, 1_001}) {
      assertThat(KvLimits.check(new Query.ListChanges(NOTHING, 1, limit)))
          .contains("the limit is " + limit + "; it must be from 1 to 1000");
    }
  }

  @Test
  void rangesBeginAtAKeyAndMayHaveNoLimit() {
    assertThat(KvLimits.check(range(new byte[4096], new byte[4096], 0, 0))).isEmpty();
    assertThat(KvLimits.check(range(KEY, NOTHING, Integer.MAX_VALUE, Long.MAX_VALUE))).isEmpty();
    assertThat(KvLimits.check(range(NOTHING, KEY, 0, 0))).isPresent();
    assertThat(KvLimits.check(range(KEY, NOTHING, -1, 0))).isPresent();
    assertThat(KvLimits.check(range(KEY, NOTHING, 0, -2))).isPresent();
  }

  private static Query range(byte[] key, byte[] end, int limit, long revision) {
    Selection all = Selection.all(new KeyRange(key, end));
    return new Query.Range(
        new Selection(
            all.range(),
            limit,
            all.sortTarget(),
            false,
            all.modified(),
            all.created(),
            all.content()),
        revision);
  }

  @Test
  void changesBeginAtRevisionOne() {
    assertThat(KvLimits.check(new Query.ListChanges(NOTHING, 1, 1_000))).isEmpty();
    assertThat(KvLimits.check(new Query.ListChanges(NOTHING, 1, 1_001))).isPresent();
    assertThat(KvLimits.check(new Query.ListChanges(NOTHING, 0, 1))).isPresent();
    assertThat(KvLimits.check(new Command.Compact(1))).isEmpty();
    assertThat(KvLimits.check(new Command.Compact(0)))
        .contains("the revision to compact is 0; it is at least 1");
  }

  @Test
  void sessionsLiveForASecondToADay() {
    assertThat(KvLimits.check(new Command.OpenSession(1_000))).isEmpty();
    assertThat(KvLimits.check(new Command.OpenSession(86_400_000))).isEmpty();
    assertThat(KvLimits.check(new Command.OpenSession(999)))
        .contains("the session's ttl (ms) is 999; it must be from 1000 to 86400000");
    assertThat(KvLimits.check(new Command.OpenSession(86_400_001))).isPresent();
    assertThat(KvLimits.check(new Command.KeepAlive())).isEmpty();
    assertThat(KvLimits.check(new Command.CloseSession())).isEmpty();
  }

  @Test
  void leasesLiveForASecondToCenturies() {
    assertThat(KvLimits.check(new Command.GrantLease(0, 1_000))).isEmpty();
    assertThat(KvLimits.check(new Command.GrantLease(Long.MAX_VALUE, 9_000_000_000_000L)))
        .isEmpty();
    assertThat(KvLimits.check(new Command.GrantLease(1, 999)))
        .contains("the lease's ttl (ms) is 999; it must be from 1000 to 9000000000000");
    assertThat(KvLimits.check(new Command.GrantLease(1, 9_000_000_000_001L))).isPresent();
    assertThat(KvLimits.check(new Command.GrantLease(-1, 1_000))).isPresent();
  }

  @Test
  void aThousandLeasesAreRenewedTogether() {
    assertThat(KvLimits.check(new Command.RenewLeases(Collections.nCopies(1_000, 1L)))).isEmpty();
    assertThat(KvLimits.check(new Command.RenewLeases(Collections.nCopies(1_001, 1L))))
        .contains("the number of leases is 1001; it must be from 1 to 1000");
    assertThat(KvLimits.check(new Command.RenewLeases(List.of()))).isPresent();
    assertThat(KvLimits.check(new Query.GetLease(1, NOTHING, 0))).isEmpty();
    assertThat(KvLimits.check(new Query.GetLease(1, NOTHING, 1_001))).isPresent();
    assertThat(KvLimits.check(new Query.ListLeases(0, 1_000))).isEmpty();
    assertThat(KvLimits.check(new Query.ListLeases(0, 0))).isPresent();
  }

  @Test
  void aSequenceIsWithinTheWindowAboveTheAcknowledgedOne() {
    assertThat(KvLimits.checkSequence(1, 0)).isEmpty();
    assertThat(KvLimits.checkSequence(1024, 0)).isEmpty();
    assertThat(KvLimits.checkSequence(Long.MAX_VALUE, Long.MAX_VALUE - 1)).isEmpty();
    assertThat(KvLimits.checkSequence(1025, 0))
        .hasValueSatisfying(
            problem -> assertThat(problem).startsWith("sequence 1025 does not fit"));
    assertThat(KvLimits.checkSequence(0, 0)).isPresent();
    assertThat(KvLimits.checkSequence(5, 5)).isPresent();
    assertThat(KvLimits.checkSequence(5, -1)).isPresent();
    assertThat(KvLimits.checkSequence(Long.MIN_VALUE, Long.MAX_VALUE)).isPresent();
  }

  private static Command put(byte[] key, byte[] value) {
    return new Command.Put(key, value, Condition.NONE, false);
  }
}
