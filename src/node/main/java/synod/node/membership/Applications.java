package synod.node.membership;

import java.time.Duration;
import java.util.EnumSet;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.Set;
import java.util.SortedMap;
import java.util.TreeMap;
import java.util.function.Consumer;
import java.util.stream.Collectors;
import java.util.stream.Stream;
import synod.log.Log;
import synod.node.config.Members;
import synod.node.config.NodeConfig;
import synod.node.health.NodeEvent;
import synod.node.message.MembersMessage;
import synod.node.message.MembersMessage.Seen;
import synod.node.peer.PeerActors;
import synod.node.runtime.NodeContext;
import synod.node.runtime.Participation;
import synod.node.state.NodeFacts;
import synod.paxos.Role;
import synod.paxos.acceptor.AutoJoin;

/**
 * Both sides of {@link AutoJoin}. A node that lacks its vote applies for it, and the coordinator
 * turns the decision into a membership change. Used only by the {@link ReconfigurationActor}.
 */
final class Applications {
  private static final Log LOG = Log.of("synod.members");

  /** The interval at which a node that lacks its vote applies for it. */
  static final Duration INTERVAL = Duration.ofMillis(250);

  /**
   * A membership change for one applicant.
   *
   * @param seen the reports of the applicant and of the voters. The change would register the disk
   *     of any other acceptor that has a report
   */
  record Repair(List<NodeConfig.Node> nodes, Map<String, String> disks, Seen seen) {}

  private final NodeContext node;
  private final Participation participation;
  private final PeerActors peers;
  private final AutoJoin core;

  /** Why this node has applied; empty if it has not, or has got its vote since. */
  private Optional<NodeEvent.Repair> pending = Optional.empty();

  private String lastRefusal = "";

  Applications(NodeContext node, Participation participation, PeerActors peers) {
    this.node = node;
    this.participation = participation;
    this.peers = peers;
    core = new AutoJoin(node.config().autoJoin());
  }

  // The applicant

  /**
   * Applies for a vote if this node lacks it.
   *
   * @param self receives the application on this node. A new member may be elected before it is
   *     promoted, and is then the only node that decides
   * @return whether this method must be called again after {@link #INTERVAL}
   */
  boolean apply(Consumer<MembersMessage.Apply> self) {
    NodeConfig config = node.config();
    Members members = participation.members();
    if (!participation.standing().standing().isFormed()) {
      return true;
    } else if (participation.isVoter()) {
      pending.ifPresent(kind -> node.events().publish(new NodeEvent.Repaired(node.name(), kind)));
      pending = Optional.empty();
      refused("");
      return false;
    } else if (!participation.shouldVote()) {
      // A node that is catching up passes through the epochs in which it had no vote.
      return node.facts().view().leader().epoch() != members.epoch()
          && node.facts().view().membership() != NodeFacts.Membership.REMOVED;
    }
    boolean isAcceptor = members.quorums().acceptors().contains(node.name());
    if (isAcceptor && participation.hasLostDisk()) {
      pending = Optional.of(NodeEvent.Repair.DISK_REPLACED);
    } else if (pending.isEmpty()) {
      pending = Optional.of(NodeEvent.Repair.MEMBER_ADDED);
    }
    boolean isMember = members.node(node.name()).isPresent();
    if (!config.has(Role.LEARNER) || (!isMember && !config.has(Role.PROPOSER))) {
      refused("only a node with the roles learner and proposer gets a vote automatically");
    } else if (config.autoJoin() || (isMember && !isAcceptor)) {
      MembersMessage.Apply apply =
          new MembersMessage.Apply(
              config.self(), node.storage().disk(), Set.copyOf(config.quorums().acceptors()));
      Stream.concat(members.nodes().stream(), members.strangers().stream())
          .map(NodeConfig.Node::name)
          .filter(name -> !name.equals(node.name()))
          .forEach(name -> peers.send(name, apply));
      self.accept(apply);
    } else {
      refused(
          "synod.auto-join is off on this node. " + (isMember ? manualRepair() : manualAddition()));
    }
    return true;
  }

  /** Shows the coordinator's latest decision on this node's application. */
  void decided(MembersMessage.Decided answer) {
    String name = node.name();
    if (participation.isVoter()) {
      return;
    }
    refused(
        switch (answer.decision()) {
          case WAIT, ADD, PROMOTE, REPLACE_DISK -> "";
          case REMOVED ->
              "an operator has removed "
                  + name
                  + ", so it is not added automatically. "
                  + manualAddition();
          case NOT_ALLOWED ->
              "synod.auto-join is off on "
                  + answer.from()
                  + ". "
                  + (participation.hasLostDisk() ? manualRepair() : manualAddition());
          case OTHER_MEMBERS ->
              "the configuration of a new node must list all acceptors of the running cluster,"
                  + " which are "
                  + String.join(", ", answer.acceptors());
          case OTHER_PROCESS ->
              "another process answers under the name " + name + ". Stop one of the two";
          case NO_QUORUM -> "too few of the other acceptors have answered so far";
        });
  }

  private String manualRepair() {
    return node.config().usesEtcdFlags()
        ? "Check --data-dir. If the data is lost, run \"etcdctl member remove\" and \"etcdctl"
            + " member add\", and start with the flags that it prints and an empty --data-dir"
        : "Check the data directory. If the data is lost, run \"scripts/client member replace "
            + node.name()
            + "\"";
  }

  private String manualAddition() {
    return node.config().usesEtcdFlags()
        ? "To add it, run \"etcdctl member add\", and start with the flags that it prints and an"
            + " empty --data-dir"
        : "To add it, run \"scripts/client member add\" and \"scripts/client member promote\"";
  }

  /** Shows why this node does not get its vote. An empty reason means that nothing prevents it. */
  void refused(String reason) {
    if (!reason.equals(lastRefusal)) {
      lastRefusal = reason;
      participation.obstacle(reason);
      if (!reason.isEmpty()) {
        LOG.warn("{} does not get a vote: {}", node.name(), reason);
      }
    }
  }

  // The coordinator

  /**
   * Decides on an application, and informs the applicant.
   *
   * @param seen the result of a poll of the members and the applicant
   * @param chosen the highest slot that was known to be chosen when the poll began
   */
  Optional<Repair> decide(MembersMessage.Apply apply, Seen seen, long chosen) {
    Members members = seen.members();
    String name = apply.node().name();
    Map<String, AutoJoin.Report> reports = new HashMap<>();
    seen.reports()
        .forEach(
            (from, report) ->
                reports.put(
                    from,
                    new AutoJoin.Report(
                        report.disk(), report.applied(), report.isSound(), report.hasVote())));
    AutoJoin.Decision decision =
        core.decide(
            new AutoJoin.Application(name, apply.disk(), apply.acceptors()),
            members.configuration(),
            members.former().stream().map(NodeConfig.Node::name).collect(Collectors.toSet()),
            reports,
            chosen,
            node.now());
    MembersMessage.Decided answer =
        new MembersMessage.Decided(
            node.name(), decision, List.copyOf(members.quorums().acceptors()));
    if (name.equals(node.name())) {
      decided(answer);
    } else {
      peers.reply(name, answer);
    }
    List<NodeConfig.Node> nodes = members.nodes();
    switch (decision) {
      case ADD -> {
        Set<Role> roles = EnumSet.of(Role.LEARNER, Role.GATEWAY, Role.PROPOSER);
        roles.retainAll(apply.node().roles());
        nodes = Stream.concat(nodes.stream(), Stream.of(apply.node().withRoles(roles))).toList();
      }
      case PROMOTE ->
          nodes =
              nodes.stream()
                  .map(each -> each.name().equals(name) ? each.with(Role.ACCEPTOR) : each)
                  .toList();
      case REPLACE_DISK -> {}
      default -> {
        return Optional.empty();
      }
    }
    Map<String, String> disks = new HashMap<>(members.disks());
    disks.put(name, apply.disk());
    SortedMap<String, MembersMessage.Report> relevant = new TreeMap<>(seen.reports());
    relevant.entrySet().removeIf(each -> !each.getKey().equals(name) && !each.getValue().hasVote());
    return Optional.of(new Repair(nodes, disks, new Seen(members, relevant)));
  }
}
