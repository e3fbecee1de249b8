package synod.store;

import java.util.HashMap;
import java.util.Map;
import java.util.function.Function;
import java.util.function.LongFunction;
import org.jspecify.annotations.Nullable;
import synod.model.KeyRange;
import synod.model.internal.AccessControl;
import synod.model.internal.AccessControl.SortedKeys;
import synod.model.internal.AccessControl.Verdict;
import synod.model.internal.Principal;
import synod.store.mvcc.KeyVersion;

/**
 * Decides whether a sender may write all keys of a lease. A search of those keys is slow if the
 * lease has lost many, because the store skips each deleted record. The findings are therefore
 * remembered, which changes no verdict. An instance serves one log entry and one set of
 * permissions.
 *
 * <p>Invariant: the sender in {@link #permitted} may write all keys of the lease. This holds
 * because whoever attaches a key is judged first, and then replaces that sender.
 */
final class LeaseWriters {
  private final AccessControl access;
  private final LongFunction<SortedKeys> keysOfLease;
  private final Function<byte[], @Nullable KeyVersion> index;

  /** The sender who was last permitted, by lease ID. */
  private final Map<Long, Principal> permitted = new HashMap<>();

  /** The key that caused the last refusal, by lease ID. It may have left the lease since. */
  private final Map<Long, byte[]> obstacles = new HashMap<>();

  /**
   * @param index returns the current version of a key, or null if the key does not exist
   */
  LeaseWriters(
      AccessControl access,
      LongFunction<SortedKeys> keysOfLease,
      Function<byte[], @Nullable KeyVersion> index) {
    this.access = access;
    this.keysOfLease = keysOfLease;
    this.index = index;
  }

  Verdict judge(Principal sender, long lease) {
    if (sender.equals(permitted.get(lease))) {
      return Verdict.ALLOWED;
    }
    byte[] obstacle = obstacles.get(lease);
    KeyVersion present = obstacle == null ? null : index.apply(obstacle);
    if (present != null && present.lease() == lease) {
      Verdict verdict = access.judge(sender, KeyRange.of(present.key()), true);
      if (verdict != Verdict.ALLOWED) {
        return verdict;
      }
    }
    return search(sender, lease);
  }

  private Verdict search(Principal sender, long lease) {
    SortedKeys keys = keysOfLease.apply(lease);
    byte[][] last = {null};
    Verdict verdict = access.judgeAll(sender, from -> last[0] = keys.firstFrom(from), true);
    if (verdict == Verdict.ALLOWED) {
      permitted.put(lease, sender);
    } else if (last[0] != null) {
      KeyVersion found = index.apply(last[0]);
      if (found != null) {
        obstacles.put(lease, found.key()); // The index's copy takes no further memory.
      }
    }
    return verdict;
  }
}
