package synod.membership;

import java.util.List;

/** The answer to {@link Membership#bootstrap}. */
public record BootstrapResult(Status status, Reason reason) {
  /** The outcome of the command. */
  public enum Status {
    /** The cluster has formed durably. */
    FORMED,
    /** Another node must receive the command. Nothing has changed. */
    NOT_FOUNDER,
    /** The command would be unsafe or pointless. Nothing has changed. */
    REFUSED,
    /** The command will never form a cluster, but some disks may have agreed to it. */
    ABANDONED
  }

  /** What has happened. */
  public sealed interface Reason {}

  /** The reasons that need no details. */
  public enum Simple implements Reason {
    HAS_A_CLUSTER,
    IS_IN_PROGRESS,
    HAS_JOINED_MEANWHILE,
    CONFIGURATION_HAS_CHANGED,
    NO_AGREEMENT_IN_TIME
  }

  /** The cluster has formed, and tolerates this many failures until the absent acceptors vote. */
  public record Formed(List<String> reachable, List<String> absent, int tolerated)
      implements Reason {}

  /** The named voter must receive the command. */
  public record OtherFounder(String name) implements Reason {}

  /** This node is joining an existing cluster. */
  public record Joining(MemberState state) implements Reason {}

  /** This node cannot form a cluster with an acceptor that answers. */
  public record Disagreement(StateReason reason) implements Reason {}

  /** The named node was restored from a backup, so the cluster has run before. */
  public record Restored(String name) implements Reason {}

  /** The named node has agreed to a cluster that an absent founder may have formed. */
  public record MayHaveFormed(String name, String founder) implements Reason {}

  /** Fewer acceptors answer than a new cluster needs. */
  public record TooFew(List<String> reachable, int needed) implements Reason {}

  /** None of the acceptors that answer could lead. */
  public record NoProposer(List<String> reachable) implements Reason {}
}
