package synod.model;

import java.util.Objects;
import org.jspecify.annotations.Nullable;

/** A node that belongs to the cluster, whether or not it is running. */
public final class ClusterMember {
  private final String name;
  private final String host;
  private final int peerPort;
  private final boolean isVoter;

  /** Creates a member, for example for a mock of the client. */
  public ClusterMember(String name, String host, int peerPort, boolean isVoter) {
    this.name = name;
    this.host = host;
    this.peerPort = peerPort;
    this.isVoter = isVoter;
  }

  /** Returns the member's name. */
  public String name() {
    return name;
  }

  /** Returns the host name or IP address at which the other members reach this member. */
  public String host() {
    return host;
  }

  /** Returns the port for the other members. */
  public int peerPort() {
    return peerPort;
  }

  /**
   * Returns whether the member counts toward a quorum. That is false for a learner and for a new
   * member that has not caught up yet.
   */
  public boolean isVoter() {
    return isVoter;
  }

  @Override
  public boolean equals(@Nullable Object other) {
    return other instanceof ClusterMember that
        && name.equals(that.name)
        && host.equals(that.host)
        && peerPort == that.peerPort
        && isVoter == that.isVoter;
  }

  @Override
  public int hashCode() {
    return Objects.hash(name, host, peerPort, isVoter);
  }

  @Override
  public String toString() {
    return "ClusterMember[name="
        + name
        + ", host="
        + host
        + ", peerPort="
        + peerPort
        + ", isVoter="
        + isVoter
        + "]";
  }
}
