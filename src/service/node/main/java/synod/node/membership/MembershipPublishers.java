package synod.node.membership;

import java.util.List;
import java.util.Optional;
import java.util.TreeMap;
import synod.membership.MemberState;
import synod.membership.MembershipView;
import synod.membership.NodeRecord;
import synod.membership.StateReason;
import synod.node.config.NodeConfig;
import synod.node.health.ClusterHealth;
import synod.node.state.AdmissionLimits;
import synod.node.state.PeerAuthState;
import synod.node.state.Publisher;
import synod.node.state.StopReasons;

/**
 * The facts that the membership actor owns.
 *
 * @param view the conclusions of the membership core, which the roles follow
 * @param fileNotice how the cluster file disagrees with the stored members, if it does
 */
public record MembershipPublishers(
    Publisher<MembershipView> view,
    Publisher<AdmissionLimits> limits,
    Publisher<PeerAuthState> users,
    Publisher<Optional<ClusterHealth.Finding>> fileNotice,
    StopReasons stopReasons) {
  /** Creates the facts of a node that is starting. */
  public MembershipPublishers(NodeConfig config) {
    this(
        new Publisher<>(starting(config.self().name())),
        new Publisher<>(AdmissionLimits.initial(config)),
        new Publisher<>(PeerAuthState.UNKNOWN),
        new Publisher<>(Optional.empty()),
        new StopReasons());
  }

  private static MembershipView starting(String name) {
    return new MembershipView(
        name,
        new MemberState(MemberState.Kind.FORMING, StateReason.Simple.STARTING),
        NodeRecord.empty(""),
        null,
        null,
        new TreeMap<>(),
        new TreeMap<>(),
        List.of());
  }
}
