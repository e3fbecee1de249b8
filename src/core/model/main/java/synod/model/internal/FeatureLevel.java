package synod.model.internal;

import synod.model.bytes.CodecException;

/**
 * The cluster's feature level, which determines the commands that the log may contain, their
 * effects, and everything that a node may write to its disk or to a backup. The level is part of
 * the replicated state, unlike the format of a data directory. It starts at {@link #INITIAL} and is
 * raised by {@link Command.RaiseVersion} when an operator finalizes an upgrade. A replica stops
 * when it encounters an unsupported level or command, because skipping it would make the replicas
 * diverge.
 *
 * <p>For a new layout, raise {@code LATEST} in this class, give the layout a new version byte, and
 * write it only once the replica has that level. Keep reading the old layout. Replicas compare
 * their bytes, so all of them must switch at the same slot. Raise {@code Identity.FORMAT} or
 * RocksDB's table format only together with the level. If a backup needs a level above 1, the
 * backup must record that level, and {@code StateBuilder} must restore it.
 */
public final class FeatureLevel {
  /** The level of a new or restored cluster, whose founders may run different releases. */
  public static final int INITIAL = 1;

  /** The highest feature level that this release supports. */
  public static final int LATEST = 1;

  private FeatureLevel() {}

  /**
   * Checks that a release that supports feature levels up to {@code known} can apply a log of level
   * {@code needed}.
   *
   * @throws CodecException if the log's level is not supported
   */
  public static void requireKnown(int needed, int known) {
    if (needed > known) {
      throw new CodecException(
          "the log needs feature level "
              + needed
              + "; this program knows levels up to "
              + known
              + ": run a newer one on this node");
    }
  }
}
