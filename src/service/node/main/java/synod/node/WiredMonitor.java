package synod.node;

import io.prometheus.metrics.core.metrics.Histogram;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import synod.membership.Members;
import synod.membership.MembershipView;
import synod.membership.PeerReport;
import synod.node.config.Exposure;
import synod.node.config.NodeConfig;
import synod.node.health.AkkaStatus;
import synod.node.health.BackupStatus;
import synod.node.health.ClusterHealth;
import synod.node.health.LimitUse;
import synod.node.health.NodeEvents;
import synod.node.health.NodeMonitor;
import synod.node.peer.channel.PeerTraffic;
import synod.node.runtime.NodeContext;
import synod.node.state.AdmissionLimits;
import synod.node.state.AuthState;
import synod.node.state.DiskStatus;
import synod.node.state.FactWaiters;
import synod.node.state.GatewayLoad;
import synod.node.state.LogTime;
import synod.node.state.NodeSummary;
import synod.node.state.ProposerLoad;
import synod.node.state.ReplicaSize;
import synod.node.state.ReplicaStats;
import synod.paxos.Role;
import synod.storage.task.MaintenanceTask;

/** Reads the facts of a {@link NodeWiring}. */
record WiredMonitor(NodeConfig config, NodeWiring wiring, LimitUse limits) implements NodeMonitor {
  @Override
  public NodeSummary summary() {
    return wiring.summary();
  }

  @Override
  public FactWaiters waiters() {
    return wiring.waiters;
  }

  @Override
  public NodeEvents events() {
    return wiring.events;
  }

  @Override
  public AuthState access() {
    return wiring.access;
  }

  @Override
  public MembershipView membership() {
    return wiring.membership.view().get();
  }

  @Override
  public Members members() {
    return NodeContext.members(config, membership());
  }

  @Override
  public AdmissionLimits admission() {
    return wiring.membership.limits().get();
  }

  @Override
  public ClusterHealth health(Members members, Map<String, PeerReport> reports) {
    ClusterHealth health = ClusterHealth.of(members, reports, wiring.probes.get().refusals());
    health = wiring.membership.fileNotice().get().map(health::withNotice).orElse(health);
    return openNotice().map(health::withNotice).orElse(health);
  }

  private Optional<ClusterHealth.Finding> openNotice() {
    String name = config.self().name();
    return config
        .security()
        .exposure()
        .describe(access().control().isEnabled())
        .map(
            open ->
                new ClusterHealth.Finding(
                    "open",
                    name,
                    name + " " + open + ".",
                    Exposure.remedy(config.usesEtcdFlags())));
  }

  @Override
  public ReplicaStats replica() {
    return wiring.learner.replica().get();
  }

  @Override
  public ReplicaSize replicaSize() {
    return wiring.learner.size().get();
  }

  @Override
  public LogTime logTime() {
    return wiring.learner.logTime().get();
  }

  @Override
  public Histogram commits() {
    return wiring.learner.commits();
  }

  @Override
  public ProposerLoad proposerLoad() {
    return wiring.proposerLoad.get();
  }

  @Override
  public GatewayLoad gatewayLoad() {
    return wiring.gatewayLoad.get();
  }

  @Override
  public DiskStatus disk() {
    return wiring.disk.get();
  }

  @Override
  public boolean exceedsQuota() {
    return wiring.exceedsQuota.get();
  }

  @Override
  public Optional<String> damage() {
    return wiring.logStatus().damage().or(wiring.storageDamage::get);
  }

  @Override
  public boolean isDiscarding() {
    return wiring.stopReasons().whenDiscarded().toCompletableFuture().isDone();
  }

  @Override
  public int writesQueued() {
    return wiring.probes.get().writesQueued().getAsInt();
  }

  @Override
  public BackupStatus backups() {
    return wiring.backups.get();
  }

  @Override
  public Map<String, PeerTraffic> peers() {
    return wiring.probes.get().peers();
  }

  @Override
  public Optional<AkkaStatus> akka() {
    return wiring.akka.get();
  }

  @Override
  public Optional<String> whyStuck() {
    return wiring.probes.get().whyStuck().get();
  }

  @Override
  public Optional<String> whyStalled() {
    // Progress ends a stall at once, and not only at the next check.
    return wiring.learner.status().get().appliedSlot() <= wiring.stalledAt.get().orElse(-1)
        ? Optional.of(
            "this node's replica makes no progress while the cluster does: use another member")
        : whyStuck();
  }

  @Override
  public List<Role> hungRoles() {
    return wiring.probes.get().hungRoles().get();
  }

  @Override
  public List<String> hangingFiles() {
    return wiring.probes.get().hangingFiles().get();
  }

  @Override
  public Map<MaintenanceTask, String> failingTasks() {
    return wiring.probes.get().failingTasks().get();
  }
}
