package synod.membership.transcript;

import static java.util.stream.Collectors.toSet;

import java.util.List;
import java.util.Set;
import synod.membership.MembershipView;
import synod.model.internal.Command;
import synod.paxos.Ballot;
import synod.paxos.Configuration;
import synod.paxos.Message;
import synod.paxos.Role;
import synod.store.Epoch;

/**
 * Replaces the Paxos roles, so that a transcript shows only the decisions of the membership core.
 * It needs no messages and no time, but it obeys the cores: a nominated node leads only while the
 * voting acceptors give it a quorum, and entries pass only between verified processes.
 */
final class IdealPaxos {
  private static final Message FETCH = new Message.FetchChosen(1);
  private static final Message ACCEPT = new Message.Accept(Ballot.NONE, 1, new byte[0]);

  /** The volatile state of one process's roles. */
  static final class Roles {
    /** The round in which the node tries to lead; 0 if it has not been nominated. */
    long round;

    boolean leads;
    boolean hearsLeader;
    Ballot leader = Ballot.NONE;

    /** The last slot that a leader has announced as chosen. */
    long announced;

    /** The change that the proposer has received in this step, or null. */
    Command.ChangeMembers submitted;
  }

  private final Cluster cluster;
  private long rounds;

  IdealPaxos(Cluster cluster) {
    this.cluster = cluster;
  }

  void nominate(Node node) {
    node.roles.round = ++rounds;
  }

  void write(Node leader) {
    if (leader.roles.leads && hasQuorum(leader)) {
      append(leader, true, leader.disk.epoch());
      leader.say("writes slot " + leader.disk.applied());
      learn();
    } else {
      leader.say("cannot write");
    }
  }

  void submit(Node from, String proposer, Command.ChangeMembers change) {
    cluster.running().stream()
        .filter(node -> node.view().name().equals(proposer) && from.canSend(node, ACCEPT))
        .filter(node -> !node.has(Node.Fault.LOST_CHANGES) && node.roles.submitted == null)
        .forEach(node -> node.roles.submitted = change);
  }

  /** Chooses the submitted changes, and lets every node fetch the entries that it lacks. */
  void chooseAndLearn() {
    for (Node node : cluster.running()) {
      Command.ChangeMembers change = node.roles.submitted;
      node.roles.submitted = null;
      long epoch = node.disk.epoch().number();
      if (change != null
          && change.expectedEpoch() == epoch
          && node.roles.leads
          && hasQuorum(node)) {
        long slot = node.disk.applied() + 1;
        append(node, false, new Epoch(epoch + 1, slot + 1, change.members()));
        cluster.say("epoch " + (epoch + 1) + " is chosen in slot " + slot);
      }
    }
    learn();
  }

  private static void append(Node leader, boolean isWrite, Epoch epoch) {
    leader.disk = leader.disk.appended(new Disk.Entry(leader.roles.round, isWrite, epoch));
  }

  private void learn() {
    List<Node> running = cluster.running();
    for (Node node : running) {
      for (Node source : running) {
        if (node.disk.isBehind(source.disk)
            && node.learns()
            && !node.has(Node.Fault.LAG)
            && node.canSend(source, FETCH)) {
          node.disk = node.disk.withLogOf(source.disk);
        }
      }
    }
  }

  /** Decides who leads, and who hears a leader. */
  void elect() {
    List<Node> running = cluster.running();
    running.forEach(node -> node.roles.hearsLeader = false);
    for (Node node : running) {
      boolean leads = node.roles.round != 0 && hasQuorum(node);
      if (leads != node.roles.leads) {
        node.say(leads ? "leads" : "stops leading");
        node.roles.leads = leads;
      }
      if (leads) {
        running.stream()
            .filter(follower -> node.canSend(follower, ACCEPT))
            .forEach(follower -> follow(node, follower.roles));
      }
    }
  }

  private static void follow(Node leader, Roles follower) {
    long epoch = leader.disk.epoch().number();
    follower.leader = new Ballot(epoch, leader.roles.round, leader.view().name(), 0);
    follower.hearsLeader = true;
    follower.announced = leader.disk.applied();
  }

  private boolean hasQuorum(Node leader) {
    MembershipView view = leader.viewOfRoles;
    if (!view.mayRun(Role.PROPOSER)) {
      return false;
    }
    Set<String> votes =
        cluster.running().stream()
            .filter(node -> node.accepts() && leader.canSend(node, ACCEPT))
            .filter(node -> node.disk.epoch().number() == leader.disk.epoch().number())
            .filter(node -> node.viewOfRoles.state().mayVote())
            .map(node -> node.view().name())
            .collect(toSet());
    Configuration configuration = view.configuration();
    return configuration.proposers().contains(view.name())
        && configuration.quorums().isPhase1(votes)
        && configuration.quorums().isPhase2(votes);
  }
}
