package synod.membership;

/**
 * The answer to {@link Membership#bootstrap}.
 *
 * @param detail what has happened, and what the operator can do next
 */
public record BootstrapResult(Status status, String detail) {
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
}
