package synod.node.state;

import java.time.Duration;
import synod.model.internal.AccessControl;
import synod.store.ReadView;
import synod.store.ReadViews;

/**
 * The users and roles with which this node authorizes clients, and whether they can be trusted yet.
 * It only reads the facts of the learner, the request service and the membership actor.
 * Thread-safe.
 */
public final class AuthState {
  /**
   * How long a replica may take to apply a change of the users that another member has reported. A
   * healthy replica needs milliseconds, and its clients must not notice each change.
   */
  public static final Duration USERS_LAG_MAX = Duration.ofSeconds(2);

  private final Fact<AccessControl> control;
  private final ReadViews views;
  private final Fact<ReadConfirmation> confirmation;
  private final Fact<PeerAuthState> peerAuthState;

  /**
   * @param control the users and roles in the learner's replica
   */
  public AuthState(
      Fact<AccessControl> control,
      ReadViews views,
      Fact<ReadConfirmation> confirmation,
      Fact<PeerAuthState> peerAuthState) {
    this.control = control;
    this.views = views;
    this.confirmation = confirmation;
    this.peerAuthState = peerAuthState;
  }

  /**
   * Returns the users and roles in this node's replica. They are at least as recent as any response
   * that the replica has produced.
   */
  public AccessControl control() {
    return control.get();
  }

  /**
   * Returns users and roles that are at least as recent as all data that has been read. {@link
   * #control} may be too old for that, because the learner publishes a view before its users.
   */
  public AccessControl latest() {
    AccessControl known = control();
    try (ReadView view = views.pin()) {
      return view == null || view.access().revision() <= known.revision() ? known : view.access();
    }
  }

  /**
   * Whether {@link #control} can be used to authorize clients. A replica that has no users may
   * simply be lagging. Such a replica is trusted only after it has caught up at least once since
   * this node started. {@linkplain #isOutdated Outdated} users are never trusted.
   */
  public boolean isKnown() {
    return isReportable() && !lacksQuorum();
  }

  /**
   * Whether the other members may be told of {@link #control}. That needs no quorum, so that the
   * first reports after an outage already reveal a missed change.
   */
  public boolean isReportable() {
    return (hasBeenCurrent() || control().isEnabled()) && !hasMissedChange();
  }

  /** Whether the cluster may refuse somebody whom this node's users admit. */
  public boolean isOutdated() {
    return hasMissedChange() || lacksQuorum();
  }

  /** Whether users are enabled, and this node would not hear of a change, because it is cut off. */
  public boolean lacksQuorum() {
    return control().isEnabled() && !peerAuthState.get().hearsQuorum();
  }

  /**
   * Whether this node has missed a change of the users for longer than {@link #USERS_LAG_MAX}. The
   * change does not matter if users are disabled both before and after it, because they then decide
   * nothing.
   */
  public boolean hasMissedChange() {
    NodeHealth.Users reported = peerAuthState.get().required();
    AccessControl own = control();
    return own.revision() < reported.revision() && (own.isEnabled() || reported.areEnabled());
  }

  /**
   * Whether the replica has caught up with a quorum since startup. Stale reads wait until then. A
   * quorum's answer to a request confirms it. A node that cannot send requests relies on reports.
   */
  public boolean hasBeenCurrent() {
    PeerAuthState reported = peerAuthState.get();
    return reported.areDisabled() || confirmation.get().withdrawals() == reported.withdrawals();
  }

  /** Returns the confirmation that a quorum's answer gives at this moment. */
  public ReadConfirmation confirmedNow() {
    return new ReadConfirmation(peerAuthState.get().withdrawals());
  }
}
