package synod.model;

import synod.bytes.CodecException;

/**
 * The cluster's format version, which determines the commands that the log may contain and their
 * effects. It is part of the replicated state. It starts at {@link #INITIAL} and is raised by
 * {@link Command.RaiseVersion} once every node runs a program that supports the higher version. A
 * replica stops at a version or command that its program does not support, because skipping it
 * would make the replicas diverge.
 */
public final class FormatVersion {
  /** The version of a new cluster. */
  public static final int INITIAL = 1;

  /** The highest version that this program supports. */
  public static final int LATEST = 1;

  private FormatVersion() {}

  /**
   * Checks that a program which supports versions up to {@code known} can apply a log of version
   * {@code needed}.
   *
   * @throws CodecException if it cannot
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
