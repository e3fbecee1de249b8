package synod.store;

import java.util.List;
import java.util.OptionalLong;
import synod.model.bytes.ByteReader;
import synod.model.bytes.ByteWriter;
import synod.store.backend.ChecksummedStore;
import synod.store.backend.OrderedStore;
import synod.store.backend.Scrub;
import synod.store.backend.StateRecord;
import synod.store.backend.StoreKeys;
import synod.store.backend.WriteBuffer;

/**
 * Assigns new revisions and session ids to a store that was restored from a backup. This prevents a
 * number that a client obtained from the old cluster from meaning something else in the new one,
 * whether it is used as a session id, in a condition, as a watch position or as a minimum revision.
 *
 * <p>The old cluster may have run for any length of time after the backup, and may itself have been
 * restored. Numbering therefore continues from the time at which the new cluster formed, in
 * microseconds since 1970. This exceeds every number of the old cluster as long as it created fewer
 * than a million revisions and slots per second, because its numbers started at 0 or at its own
 * formation time and then grew more slowly than the clock. Two clusters restored from the same
 * backup differ for the same reason. Until the year 2255 the numbers stay below 2^53, so every JSON
 * parser can read them.
 *
 * <p>This argument needs revisions that never pass the {@linkplain #revisionAt clock}, so the
 * restore commands refuse a bump that would pass it. If the clock is nevertheless not ahead of the
 * backup's numbers, numbering continues {@link #LEAST_GAP} above them.
 *
 * <p>All replicas must be renumbered identically, but each node restores on its own. The restore
 * therefore only {@linkplain #require marks} the state. Renumbering is {@linkplain #applyIfPending
 * carried out} before anything is applied or served, using the formation time that the nodes agreed
 * on.
 */
public final class Renumbering {
  /**
   * The amount added to revisions and session IDs after a restore if the wall clock time is not
   * greater than the backup's numbers.
   */
  static final long LEAST_GAP = 1_000_000_000;

  /** The first byte of a mark, for {@link Revisions#RAISE}, for no bump, and before a bump. */
  private static final int BY_CLOCK = 1;

  private static final int KEPT = 2;
  private static final int BUMPED = 3;

  /**
   * How the revisions of a restored store continue. Session IDs always continue from the clock.
   *
   * @param bump the amount that is added to the backup's revision; 0 or more. It is safe only if
   *     the old cluster made fewer revisions after the backup. Empty to continue from the clock.
   *     The history is compacted unless the amount is 0
   */
  public record Revisions(OptionalLong bump) {
    /** They continue above any that the old cluster can have used. */
    public static final Revisions RAISE = new Revisions(OptionalLong.empty());

    /** They continue from the backup, and watches can be resumed. */
    public static final Revisions KEEP = bumpedBy(0);

    public static Revisions bumpedBy(long amount) {
      return new Revisions(OptionalLong.of(amount));
    }

    private byte[] encode() {
      return bump.orElse(0) > 0
          ? new ByteWriter(12).oneByte(BUMPED).varint(bump.getAsLong()).toBytes()
          : new byte[] {(byte) (bump.isEmpty() ? BY_CLOCK : KEPT)};
    }

    private static Revisions decode(byte[] mark) {
      ByteReader from = new ByteReader(mark);
      return switch (from.oneByte()) {
        case KEPT -> KEEP;
        case BUMPED -> bumpedBy(from.varint());
        default -> RAISE;
      };
    }
  }

  private Renumbering() {}

  /** Returns the number from which a cluster continues if it forms at this time since 1970. */
  public static long revisionAt(long millis) {
    return millis * 1_000;
  }

  /** Marks a state that was restored from a backup as needing new numbers. */
  public static void require(OrderedStore store, Revisions revisions) {
    store.commit(List.of(new OrderedStore.Change(StoreKeys.renumbering(), revisions.encode())));
  }

  /**
   * Renumbers the revisions and session IDs atomically if the state is marked as restored;
   * otherwise does nothing.
   *
   * @param formedAtMillis when the cluster formed, in milliseconds since 1970; the same on all
   *     nodes
   */
  public static void applyIfPending(OrderedStore store, long formedAtMillis) {
    byte[] mark = store.get(StoreKeys.renumbering());
    if (mark == null) {
      return;
    }
    StateRecord state = StateRecord.load(store);
    OptionalLong bump = Revisions.decode(mark).bump();
    long bumped = state.revision() + bump.orElse(0);
    long highest = Math.max(bumped, Restores.load(store).sessionNumber(state.applied()));
    long now = revisionAt(formedAtMillis);
    long base = now > highest ? now : highest + LEAST_GAP;

    WriteBuffer changes = new WriteBuffer(store);
    ChecksummedStore records = new ChecksummedStore(changes, new Scrub(store), state);
    long revision = bump.isPresent() ? bumped : base;
    boolean skips = revision > state.revision();
    if (skips) {
      add(records, new Restores.Restore(revision, state.revision(), state.applied()));
    }
    if (revision < base) {
      // Session IDs follow the record with the highest base. This one skips no revision.
      add(records, new Restores.Restore(base, base, state.applied()));
    }
    changes.put(
        StoreKeys.state(),
        state.with(revision, skips ? revision : state.compactedThrough(), records).encode());
    changes.delete(StoreKeys.renumbering());
    changes.commit();
  }

  private static void add(ChecksummedStore records, Restores.Restore restore) {
    records.put(StoreKeys.restore(restore.base()), null, restore.encode());
  }
}
