package synod.model.internal;

import synod.model.bytes.CodecException;

/**
 * The cluster's format version, which determines the commands that the log may contain, their
 * effects, and everything that a node may write to its disk or to a backup. The version is part of
 * the replicated state. It starts at {@link #INITIAL} and is raised by {@link Command.RaiseVersion}
 * when an operator finalizes an upgrade. A replica stops when it encounters an unsupported version
 * or command, because skipping it would make the replicas diverge.
 *
 * <p>For a new layout, raise {@code LATEST} in this class, give the layout a new version byte, and
 * write it only once the replica has that format. Keep reading the old layout. Replicas compare
 * their bytes, so all of them must switch at the same slot. Raise {@code Identity.FORMAT} or
 * RocksDB's table format only together with the cluster's format. If a backup needs a format above
 * 1, the backup must record that format, and {@code StateBuilder} must restore it.
 */
public final class FormatVersion {
  /** The version of a new or restored cluster, whose founders may run different releases. */
  public static final int INITIAL = 1;

  /** The highest format version that this release supports. */
  public static final int LATEST = 1;

  private FormatVersion() {}

  /**
   * Checks that a release that supports format versions up to {@code known} can apply a log of
   * version {@code needed}.
   *
   * @throws CodecException if the log's version is not supported
   */
  public static void requireKnown(int needed, int known) {
    if (needed > known) {
      throw new CodecException(
          "the log needs format version "
              + needed
              + "; this program knows versions up to "
              + known
              + ": run a newer one on this node");
    }
  }
}
