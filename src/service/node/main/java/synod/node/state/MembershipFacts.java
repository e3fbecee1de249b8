package synod.node.state;

import static java.util.Objects.requireNonNull;

import java.util.Map;
import java.util.Objects;
import java.util.TreeMap;
import org.jspecify.annotations.Nullable;
import synod.membership.Members;
import synod.membership.MembershipView;
import synod.node.config.NodeConfig;
import synod.store.Epoch;
import synod.store.LeaderHistory;

/**
 * What the membership actor and the roles exchange. The actor is the only writer of the view, which
 * the roles follow. The learner writes how far its log has come. Any thread may read.
 */
public final class MembershipFacts {
  private final NodeConfig config;
  private final NodeFacts facts;
  private volatile @Nullable MembershipView view;
  private volatile Epoch reached = Epoch.FIRST;
  private volatile @Nullable LeaderHistory leaderHistory;
  private volatile long announced;
  private volatile String damage = "";

  MembershipFacts(NodeConfig config, NodeFacts facts) {
    this.config = config;
    this.facts = facts;
  }

  /** The conclusions of the membership core, which exist before any actor starts. */
  public MembershipView view() {
    return requireNonNull(view);
  }

  public void view(MembershipView next) {
    view = next;
    String clusterId = next.stored().isFormed() ? next.stored().clusterId() : null;
    NodeFacts.View before = facts.view();
    if (!before.membership().equals(next.state())
        || !Objects.equals(before.clusterId(), clusterId)) {
      facts.update(all -> all.withMembership(next.state(), clusterId));
    }
  }

  /**
   * The latest members that this node has heard of. Until it belongs to a cluster, they are the
   * nodes in its configuration, with an empty cluster ID.
   */
  public Members members() {
    MembershipView known = view;
    Members members = known == null ? null : known.members();
    if (members != null) {
      return members;
    }
    Map<String, Members.Vote> votes = new TreeMap<>();
    config.quorums().acceptors().forEach(name -> votes.put(name, new Members.Vote("", 0)));
    return Members.founding("", "", config.nodes(), config.quorums(), votes);
  }

  /** The latest epoch before which this node has durably applied every slot. */
  public Epoch reached() {
    return reached;
  }

  /** Records that the learner has durably applied every slot before an epoch. */
  public void reach(Epoch epoch) {
    if (epoch.number() > reached.number()) {
      reached = epoch;
      facts.changed();
    }
  }

  /** The leader history of the applied log; null until the learner has replayed the log once. */
  public @Nullable LeaderHistory leaderHistory() {
    return leaderHistory;
  }

  public void leaderHistory(LeaderHistory applied) {
    boolean isFirst = leaderHistory == null;
    leaderHistory = applied;
    if (isFirst) {
      facts.changed();
    }
  }

  /** See {@link synod.paxos.learner.FetchingLearner#announcedUpTo}. */
  public long announced() {
    return announced;
  }

  public void announced(long upTo) {
    announced = upTo;
  }

  /** Why the node's data must not be served; empty if no damage has been found. */
  public String damage() {
    return damage;
  }

  public void reportDamage(String reason) {
    damage = reason;
    facts.changed();
  }
}
