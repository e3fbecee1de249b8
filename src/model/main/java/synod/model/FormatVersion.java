package synod.model;

import synod.bytes.CodecException;

/**
 * The cluster's format version: which kinds of commands the log may hold. It is part of the
 * replicated state, begins at {@link #INITIAL} and is raised by a command, {@link
 * Command.RaiseVersion}, once every node runs a program that supports it. A replica stops at a
 * version or a kind of command that its program doesn't know: if it skipped what others apply,
 * their states would diverge.
 *
 * <table>
 *   <caption>Changes in each version</caption>
 *   <tr><td>1</td><td>puts, deletes, sessions, raising the version</td></tr>
 *   <tr><td>2</td><td>{@link Command.Compact}, {@link Command.ReportState}</td></tr>
 *   <tr><td>3</td><td>no new command; from here on nodes take snapshots and trim their logs, which a
 *       program of an older version wouldn't notice</td></tr>
 *   <tr><td>4</td><td>sessions record their holder, and each client's number of open sessions is limited;
 *       an entry deletes a bounded number of results; a store that was restored from a backup has
 *       {@code Renumbering numbers of its own}</td></tr>
 *   <tr><td>5</td><td>no new command; the results that an entry gives a session are stored together</td></tr>
 *   <tr><td>6</td><td>{@link Command.Transact}; past versions of keys stay readable until
 *       they are compacted; leases</td></tr>
 *   <tr><td>7</td><td>users and roles: {@link Command.SetAccess}, {@link Command.Authorized};
 *       {@link Command.Configure}; values above 1 MiB; a session
 *       is only for those who opened it</td></tr>
 *   <tr><td>8</td><td>no new command; only root compacts, only users open sessions, renewing a lease
 *       needs the right to write its keys, and each user's sessions and leases are limited</td></tr>
 * </table>
 */
public final class FormatVersion {
  public static final int INITIAL = 1;

  /** The highest that this program supports. */
  public static final int LATEST = 8;

  /** From here on the history is compacted, and replicas compare their states. */
  static final int COMPACTION = 2;

  /** From here on nodes take snapshots and trim their logs. */
  public static final int SNAPSHOTS = 3;

  /** From here on sessions record their holder; the table lists the rest. */
  public static final int HOLDERS = 4;

  /** From here on the results that an entry gives a session are stored together. */
  public static final int JOINED_RESULTS = 5;

  /** From here on the past can be read, and several changes may share a revision. */
  public static final int PAST_VERSIONS = 6;

  /** They need revisions with several changes. */
  public static final int TRANSACTIONS = PAST_VERSIONS;

  /** Keys are deleted together with others of their lease, in one revision. */
  static final int LEASES = PAST_VERSIONS;

  /** From here on there may be users and roles. */
  public static final int USERS = 7;

  /** From here on values may exceed {@link KvLimits#OLD_MAX_VALUE_BYTES}. */
  static final int LARGE_VALUES = USERS;

  /** From here on the members can change. */
  public static final int EPOCHS = 7;

  /** From here on users are limited in more than their keys; the table lists how. */
  public static final int USER_LIMITS = 8;

  private FormatVersion() {}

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
