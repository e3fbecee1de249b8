package synod.node.state;

/**
 * What the membership actor publishes about the users that other members report.
 *
 * @param required the latest users that another member reported at least {@link
 *     AccessKnowledge#USERS_LAG_MAX} ago
 */
public record UsersElsewhere(NodeCondition.Users required, Trust trust) {
  /** The value before any report. */
  public static final UsersElsewhere UNKNOWN =
      new UsersElsewhere(new NodeCondition.Users(0, false), Trust.UNDECIDED);

  /** What the reports mean for a node that cannot confirm its replica with a linearizable read. */
  public enum Trust {
    /** Only a read can confirm the replica. */
    UNDECIDED,
    /** The cluster has no users, so the replica cannot lack any. */
    GRANTED,
    /** The cluster has users, and the replica may lack some. */
    WITHDRAWN
  }
}
