package synod.node.membership;

import java.nio.file.Path;
import java.time.Duration;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.stream.Collectors;
import org.jspecify.annotations.Nullable;
import synod.logging.Log;
import synod.logging.StoryEvent;
import synod.membership.ChangeResult;
import synod.membership.DiskLineage;
import synod.membership.Member;
import synod.membership.MemberState;
import synod.membership.Members;
import synod.membership.MembershipSettings;
import synod.membership.MembershipView;
import synod.membership.StateReason;
import synod.node.advice.ChangeAdvice;
import synod.node.advice.MemberAdvice;
import synod.node.config.ConfigFiles;
import synod.node.health.ClusterHealth;
import synod.node.health.NodeEvent;
import synod.node.health.NodeMonitor;
import synod.node.health.Reachability;
import synod.node.runtime.NodeContext;
import synod.node.state.Publisher;

/**
 * Turns the changes of the membership core's view into events and log lines. A problem is logged
 * once, and only if it needs attention or has lasted for some time. Used only by the {@link
 * MembershipActor}.
 */
final class MembershipLogger {
  private static final Log LOG = Log.of("synod.members");

  /** How long a problem that every start passes through must last before it is logged. */
  private static final long DELAY_NANOS = Duration.ofSeconds(5).toNanos();

  private final NodeContext node;
  private final Publisher<Optional<ClusterHealth.Finding>> fileNotice;
  private final NodeMonitor monitor;
  private Optional<StateReason> problem = Optional.empty();
  private long problemSince;
  private Optional<StateReason> loggedProblem = Optional.empty();
  private Optional<ChangeResult.Reason> loggedRefusal = Optional.empty();
  private String loggedHealth = "";
  private long healthDue;
  private boolean hasAnnouncedCluster;
  private MembershipSettings settings;
  private List<String> differences = List.of();

  /** Why this node lacks its vote; null if it has it, or is not meant to have one. */
  private NodeEvent.@Nullable Repair pending;

  MembershipLogger(
      NodeContext node,
      Publisher<Optional<ClusterHealth.Finding>> fileNotice,
      NodeMonitor monitor) {
    this.node = node;
    this.fileNotice = fileNotice;
    this.monitor = monitor;
    settings = node.config().membership();
    healthDue = node.now() + 2 * DELAY_NANOS;
  }

  void log(MembershipView before, MembershipView view) {
    MemberState state = view.state();
    Members members = view.members();
    logProblem(state);
    if (before.durable().isFormed()
        && !DiskLineage.continues(view.durable().disk(), before.durable().disk())) {
      // The repair usually takes too little time for the state to be logged.
      LOG.warn(
          "{}: {}. The disk gets a new ID, and votes again when it has caught up",
          node.name(),
          before.durable().isCopy()
              ? "the data directory is a copy, which may lack this node's latest votes"
              : "the data directory was rolled back: it is behind the position that this node reported earlier");
    }
    if (members == null) {
      return;
    } else if (!hasAnnouncedCluster) {
      hasAnnouncedCluster = true;
      compareFile(members);
      node.events().publish(new NodeEvent.Formed(node.name(), members.cluster(), state.kind()));
    }
    if (members != before.members()) {
      compareFile(members);
    }
    Reachability reachability = Reachability.of(view);
    if (!reachability.equals(Reachability.of(before))) {
      node.events()
          .publish(
              new NodeEvent.MembershipChanged(
                  node.name(), reachability.up(), reachability.unreachable()));
    }
    Members appliedMembers = view.appliedMembers();
    if (appliedMembers != null
        && before.appliedMembers() != null
        && appliedMembers.epoch() > before.appliedMembers().epoch()) {
      node.events().publish(new NodeEvent.EpochBegan(node.name(), appliedMembers));
    }
    if (state.kind() == MemberState.Kind.CATCHING_UP && pending == null) {
      boolean isReplaced = members.hasLostDisk(node.name(), view.durable().disk());
      pending = isReplaced ? NodeEvent.Repair.DISK_REPLACED : NodeEvent.Repair.MEMBER_ADDED;
    } else if (state.kind() == MemberState.Kind.VOTING && pending != null) {
      node.events().publish(new NodeEvent.Repaired(node.name(), pending));
      pending = null;
    }
    logHealth();
  }

  void configured(MembershipSettings next) {
    settings = next;
    Optional.ofNullable(node.membership().get().members()).ifPresent(this::compareFile);
  }

  /** A user who edits the file expects an effect, but the stored members count. */
  private void compareFile(Members members) {
    Path file = node.config().joining().file().flatMap(ConfigFiles::membersFile).orElse(null);
    List<String> found = settings.differencesFrom(members);
    if (file == null || found.equals(differences)) {
      return;
    }
    differences = found;
    String disagreement =
        file
            + " differs from the stored membership, which takes precedence: "
            + String.join(", ", found)
            + ".";
    String action =
        "Start any new node, change the members with \"synod member\", or correct the file.";
    // After a change of members or a restore, nobody wants an empty cluster.
    if (members.listedSince() == 0 && members.restoredFrom().isEmpty()) {
      action +=
          " To start over from the file as an empty cluster, stop all nodes and start them with new data directories. The keys stay in the old ones, such as "
              + node.config().dataDirectory()
              + ".";
    }
    fileNotice.publish(
        found.isEmpty()
            ? Optional.empty()
            : Optional.of(
                new ClusterHealth.Finding("cluster_file", node.name(), disagreement, action)));
    if (!found.isEmpty()) {
      LOG.warn("{} {}", disagreement, action);
    }
  }

  private void logProblem(MemberState state) {
    if (!state.reason().equals(problem)) {
      problem = state.reason();
      problemSince = node.now();
    }
    boolean isUsual =
        switch (state.kind()) {
          case FORMING, APPLYING, CHECKING, VOTING -> true;
          case REPLICATING, CATCHING_UP, DAMAGED, FENCED, DIVERGED, REMOVED -> false;
        };
    if (!problem.equals(loggedProblem) && (!isUsual || node.now() - problemSince >= DELAY_NANOS)) {
      loggedProblem = problem;
      MemberAdvice.problem(state).ifPresent(why -> LOG.warn("{}: {}", node.name(), why));
    }
  }

  /** Logs the acceptors that do not vote, because the cluster then tolerates fewer failures. */
  private void logHealth() {
    if (node.now() - healthDue < 0) {
      return;
    }
    healthDue = node.now() + DELAY_NANOS;
    ClusterHealth health = monitor.health().orElseThrow();
    String line = describe(health);
    if (!line.equals(loggedHealth)) {
      loggedHealth = line;
      if (health.voting() < health.acceptors()) {
        LOG.warn(StoryEvent.SEES_HEALTH.format(), node.name(), line);
      } else {
        LOG.info(StoryEvent.SEES_HEALTH.format(), node.name(), line);
      }
    }
  }

  static String describe(ClusterHealth health) {
    Map<String, String> namesByReason = new LinkedHashMap<>();
    for (ClusterHealth.MemberHealth member : health.members()) {
      if (member.kind() != Member.Kind.REPLICA && !member.votes()) {
        namesByReason.merge(
            whyNoVote(member.state()), member.name(), (names, name) -> names + ", " + name);
      }
    }
    return health.voting()
        + " of "
        + health.acceptors()
        + " acceptors vote, and "
        + health.quorum()
        + " are needed"
        + namesByReason.entrySet().stream()
            .map(each -> "; " + each.getKey() + ": " + each.getValue())
            .collect(Collectors.joining());
  }

  /** A member is already in the state "voting" before its acceptor has started. */
  private static String whyNoVote(String state) {
    return state.equals(MemberState.Kind.VOTING.label())
        ? "not voting"
        : state.replace(ClusterHealth.SILENT, "unreachable").replace('_', ' ');
  }

  /** Logs each reason only once, because a client that waits for a new node keeps retrying. */
  void log(ChangeResult result) {
    if (result.reason().isPresent() && !result.reason().equals(loggedRefusal)) {
      LOG.info("a change of members: {}, {}", result.status(), ChangeAdvice.of(result));
    }
    loggedRefusal = result.reason();
  }
}
