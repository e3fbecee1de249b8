package synod.node.message;

import java.time.Duration;
import java.util.List;
import org.jspecify.annotations.Nullable;

/**
 * What a node reports about itself for the cluster's health. It contains durations instead of
 * times, so that the receiver's clock does not matter.
 *
 * @param differing the nodes whose replica differed from this node's at the last comparison
 * @param certificateSeconds the time until the certificate expires; null without TLS
 * @param backup null if the node takes no scheduled backups
 */
public record NodeCondition(
    Service service,
    Space space,
    Software software,
    List<String> differing,
    @Nullable Long certificateSeconds,
    @Nullable Backup backup) {

  /** How long before its expiry a certificate should be renewed. */
  public static final Duration CERTIFICATE_WARNING = Duration.ofDays(30);

  /**
   * The state of the node's roles.
   *
   * @param formed whether the node knows its cluster
   * @param leads whether the node is the leader and has a quorum
   * @param accepts whether the acceptor is up and accepts new values
   * @param failure why a role has failed permanently; empty if none has
   * @param trouble why a role is down or the node is not ready; empty otherwise
   */
  public record Service(
      boolean formed, boolean leads, boolean accepts, String failure, String trouble) {}

  /**
   * The node's disk space.
   *
   * @param nearlyFull whether the free space is so low that puts are refused
   * @param dataBytes the size that counts against the quota
   * @param quotaBytes 0 for no quota
   */
  public record Space(boolean nearlyFull, long freeBytes, long dataBytes, long quotaBytes) {}

  /**
   * The node's software.
   *
   * @param release such as 1.2.0; empty if the classes are not in a jar
   * @param format the highest format version that the software supports
   */
  public record Software(String release, int format) {}

  /**
   * The state of the node's scheduled backups.
   *
   * @param ageSeconds the time since the last success; null before the first success
   * @param problem why the latest attempt failed; empty if it did not
   */
  public record Backup(long intervalSeconds, @Nullable Long ageSeconds, String problem) {}
}
