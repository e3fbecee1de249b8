package synod.node.health;

import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.TreeMap;
import synod.membership.Member;
import synod.membership.Members;
import synod.membership.PeerReport;
import synod.model.internal.FeatureLevel;
import synod.node.state.NodeHealth;

/**
 * Whether an upgrade can be finalized, as a pure function of the members' reports. Every member
 * counts, including replicas.
 *
 * @param current the cluster's {@link FeatureLevel}
 * @param target the highest version that any member supports; at least {@code current}
 * @param obstacles a clause for each member that is not known to support {@code target}
 */
public record FeatureSupport(int current, int target, List<String> obstacles) {
  /**
   * @param reports the reports of the members that answer, by name
   */
  public static FeatureSupport of(Members members, Map<String, PeerReport> reports) {
    Map<String, NodeHealth.Software> running = new TreeMap<>();
    int current = FeatureLevel.INITIAL;
    int target = FeatureLevel.INITIAL;
    for (Member member : members.nodes()) {
      PeerReport report = reports.get(member.name());
      if (report != null && report.isOf(members.cluster()) && !report.state().isIsolated()) {
        NodeHealth.Software software = NodeHealth.of(report).software();
        running.put(member.name(), software);
        current = Math.max(current, software.clusterLevel());
        target = Math.max(target, Math.max(current, software.level()));
      }
    }
    List<String> obstacles = new ArrayList<>();
    for (Member member : members.nodes()) {
      String who = "the " + member.kind().label() + " " + member.name();
      NodeHealth.Software software = running.get(member.name());
      if (software == null) {
        boolean answers = reports.containsKey(member.name());
        obstacles.add(who + (answers ? " does not take part in the cluster" : " does not answer"));
      } else if (software.level() < target) {
        obstacles.add(who + " supports feature level " + software.level() + ", but not " + target);
      }
    }
    return new FeatureSupport(current, target, List.copyOf(obstacles));
  }

  /** Whether all members support a later level than the cluster uses. */
  public boolean isDue() {
    return target > current && obstacles.isEmpty();
  }
}
