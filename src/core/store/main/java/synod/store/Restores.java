package synod.store;

import java.util.ArrayList;
import java.util.List;
import synod.model.bytes.ByteReader;
import synod.model.bytes.ByteWriter;
import synod.store.backend.OrderedStore;
import synod.store.backend.StoreKeys;

/**
 * The history of a store's restores from backups. See {@link Renumbering}. The history does not
 * change during a cluster's lifetime.
 */
public final class Restores {
  private static final int VERSION = 1;

  private final List<Restore> all = new ArrayList<>();

  /**
   * One restore. A restore that bumps the revision has two records, for the revisions and for the
   * session IDs.
   *
   * @param base the number from which session ids continue, and revisions unless they were kept
   * @param revision the backup's revision; equal to {@code base} if no revisions were skipped
   * @param slot the backup's last applied slot
   */
  public record Restore(long base, long revision, long slot) {
    byte[] encode() {
      return new ByteWriter(24).oneByte(VERSION).varint(revision).varint(slot).toBytes();
    }

    public static Restore decode(long base, byte[] record) {
      ByteReader from = new ByteReader(record);
      from.version(VERSION, "a stored restore");
      Restore restore = new Restore(base, from.varint(), from.varint());
      from.end();
      return restore;
    }
  }

  private Restores() {}

  static Restores load(OrderedStore store) {
    Restores restores = new Restores();
    try (OrderedStore.Cursor cursor =
        store.scan(StoreKeys.start(StoreKeys.RESTORES), StoreKeys.end(StoreKeys.RESTORES))) {
      while (cursor.next()) {
        restores.all.add(Restore.decode(StoreKeys.base(cursor.key()), cursor.value()));
      }
    }
    return restores;
  }

  List<Restore> all() {
    return List.copyOf(all);
  }

  /** Returns the first component of the ID of any session that is opened in the given slot. */
  long sessionNumber(long slot) {
    return sessionNumber(all, slot);
  }

  /** Like {@link #sessionNumber(long)}, for a store with the given restores. */
  public static long sessionNumber(List<Restore> all, long slot) {
    if (all.isEmpty()) {
      return slot;
    }
    Restore last = all.get(all.size() - 1);
    return last.base() + slot - last.slot();
  }

  /**
   * Whether a restore skipped the given revision. Such a revision can only have existed in the
   * cluster that the backup came from.
   */
  boolean leftOut(long revision) {
    return all.stream()
        .anyMatch(restore -> revision > restore.revision() && revision < restore.base());
  }
}
