package synod.embedded;

import java.util.Optional;
import synod.embedded.internal.NodeHandle;

/** The state of a replica at one moment. Immutable. */
public final class ReplicaStatus {
  private final NodeHandle.State state;

  ReplicaStatus(NodeHandle.State state) {
    this.state = state;
  }

  /**
   * Returns whether the replica is in contact with a leader and has caught up with it, and has its
   * vote if it should have one. The next replica may be restarted only then.
   */
  public boolean isReady() {
    return state.ready();
  }

  /** Returns why the replica is not ready; empty if it is ready. The wording may change. */
  public Optional<String> notReadyReason() {
    return state.notReady();
  }

  /**
   * Returns why the replica cannot serve without an operator, for example because its disk failed
   * or holds another cluster's data. Empty if the replica works, is repairing itself, or was closed
   * by the application.
   */
  public Optional<String> failure() {
    return state.failure();
  }

  /**
   * Returns the name of the latest Paxos leader that the replica knows of. This is unrelated to the
   * application's own elections.
   */
  public Optional<String> leader() {
    return state.leader();
  }

  /** Returns the latest revision that the replica has applied. */
  public long revision() {
    return state.revision();
  }

  @Override
  public String toString() {
    return failure().or(this::notReadyReason).orElse("ready at revision " + revision());
  }
}
