package synod.storage.rocksdb;

import java.util.function.Consumer;

/**
 * The free disk space that a state's merges must leave, and how they get replaced files back.
 *
 * @param lowBytes see {@link synod.storage.StorageSettings#lowSpaceBytes}
 * @param releaseFiles receives the state's current files, makes the snapshots give up all other
 *     files, and closes its argument. It is called on a background thread, and may block
 */
public record SpaceReserve(long lowBytes, Consumer<PinnedFiles> releaseFiles) {
  /** The reserve of a state that has no snapshots, and no acceptor on its disk. */
  public static final SpaceReserve NONE = new SpaceReserve(0, PinnedFiles::close);
}
