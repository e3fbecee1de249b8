package synod.node.membership;

import akka.actor.typed.ActorRef;
import java.time.Duration;
import java.time.Instant;
import java.util.ArrayList;
import java.util.Collections;
import java.util.Comparator;
import java.util.List;
import java.util.Optional;
import java.util.SortedMap;
import java.util.TreeMap;
import java.util.function.Consumer;
import java.util.stream.Stream;
import org.jspecify.annotations.Nullable;
import synod.node.config.Members;
import synod.node.config.NodeConfig;
import synod.node.health.NodeConditions;
import synod.node.message.MembersMessage;
import synod.node.message.MembersMessage.Report;
import synod.node.message.MembersMessage.Seen;
import synod.node.peer.PeerActors;
import synod.node.peer.channel.PeerTraffic;
import synod.node.runtime.NodeContext;
import synod.node.runtime.Participation;
import synod.node.state.NodeFacts;
import synod.paxos.Role;

/**
 * Polls other nodes for their progress, and answers their polls. A poll ends when all connected
 * nodes have answered or timed out. Used only by the {@link ReconfigurationActor}.
 */
final class MemberPolls {
  /** How long to wait for a node that is connected but may have stopped responding. */
  private static final Duration ANSWER_TIMEOUT = Duration.ofSeconds(1);

  private record Poll(
      long nonce,
      long began,
      Members members,
      List<String> asked,
      SortedMap<String, Report> reports,
      List<MembersMessage.Answer> answers,
      Consumer<Seen> then) {}

  private final NodeContext node;
  private final Participation participation;
  private final PeerActors peers;
  private final List<Poll> open = new ArrayList<>();

  /** The actors that wait for the latest shared poll; empty once the poll has finished. */
  private List<ActorRef<Seen>> sharing = List.of();

  /** The members that are queried by the shared poll. */
  private @Nullable Members sharedMembers;

  MemberPolls(NodeContext node, Participation participation, PeerActors peers) {
    this.node = node;
    this.participation = participation;
    this.peers = peers;
  }

  /** Polls the given nodes, except unknown ones. {@link #finishCompleted} delivers the result. */
  void start(List<NodeConfig.Node> nodes, Consumer<Seen> then) {
    Members members = participation.members();
    List<String> asked =
        nodes.stream()
            .map(NodeConfig.Node::name)
            .distinct()
            .filter(name -> name.equals(node.name()) || node.load().peers().containsKey(name))
            .toList();
    Poll poll =
        new Poll(
            node.randomPositive(),
            node.now(),
            members,
            asked,
            new TreeMap<>(),
            new ArrayList<>(),
            then);
    open.add(poll);
    for (String name : asked) {
      if (name.equals(node.name())) {
        poll.reports.put(name, report());
      } else {
        peers.reply(
            name, new MembersMessage.Ask(node.config().fingerprint(), node.name(), poll.nonce));
      }
    }
  }

  /** Polls all members. Concurrent requests share one poll, so extra requests add no cost. */
  void startOrJoin(ActorRef<Seen> replyTo) {
    if (sharing.isEmpty() || sharedMembers != participation.members()) {
      List<ActorRef<Seen>> callers = new ArrayList<>();
      sharing = callers;
      sharedMembers = participation.members();
      start(
          sharedMembers.nodes(),
          seen -> {
            callers.forEach(caller -> caller.tell(seen));
            callers.clear();
          });
    }
    sharing.add(replyTo);
  }

  void answer(MembersMessage.Ask question) {
    if (question.fingerprint().equals(node.config().fingerprint())) {
      peers.send(
          question.from(),
          new MembersMessage.Answer(
              question.fingerprint(),
              node.name(),
              question.nonce(),
              report(),
              participation.members().node(question.from()).isPresent()));
    }
  }

  void record(MembersMessage.Answer answer) {
    if (answer.fingerprint().equals(node.config().fingerprint())) {
      open.stream()
          .filter(poll -> poll.nonce == answer.nonce())
          .forEach(
              poll -> {
                poll.reports.put(answer.from(), answer.report());
                poll.answers.add(answer);
              });
    }
  }

  void finishCompleted() {
    for (Poll poll : List.copyOf(open)) {
      if (poll.asked.stream().noneMatch(name -> isAwaited(poll, name))) {
        open.remove(poll);
        if (isReleased(node.name(), poll.members, poll.answers)) {
          node.state().stopReasons().release();
        }
        poll.then.accept(new Seen(poll.members, Collections.unmodifiableSortedMap(poll.reports)));
      }
    }
  }

  /**
   * Whether a node was removed and is no longer needed. Its own epoch does not prove this: the new
   * members need the removed acceptors until they have a leader, and a node that was added again
   * replays the epoch of its earlier removal. So the most advanced answer decides.
   */
  static boolean isReleased(String name, Members known, List<MembersMessage.Answer> answers) {
    return known.former().stream().anyMatch(former -> former.name().equals(name))
        && known.node(name).isEmpty()
        && answers.stream()
            .max(Comparator.comparingLong(answer -> answer.report().epoch()))
            .filter(latest -> !latest.listsAsker())
            .map(MembersMessage.Answer::report)
            .filter(report -> report.leaderEpoch() >= report.epoch())
            .filter(report -> report.epoch() >= known.epoch())
            .isPresent();
  }

  /** The time until the oldest open poll times out; empty if no poll is open. */
  Optional<Duration> untilTimeout() {
    return open.stream()
        .findFirst()
        .map(poll -> ANSWER_TIMEOUT.minusNanos(node.now() - poll.began));
  }

  private boolean isAwaited(Poll poll, String name) {
    PeerTraffic peer = node.load().peers().get(name);
    return peer != null
        && peer.isConnected()
        && !poll.reports.containsKey(name)
        && node.now() - poll.began < ANSWER_TIMEOUT.toNanos();
  }

  private Report report() {
    NodeFacts.View view = node.facts().view();
    boolean isSound =
        Stream.of(Role.ACCEPTOR, Role.LEARNER)
            .map(view.roles()::get)
            .allMatch(role -> role != null && role.state() != NodeFacts.RoleState.FAILED);
    Members members = participation.members();
    return new Report(
        node.storage().disk(),
        members.epoch(),
        // The learner enters an epoch immediately, but updates the status only after the current
        // batch.
        Math.max(view.appliedSlot(), members.from() - 1),
        isSound,
        participation.isVoter(),
        view.leader().epoch(),
        NodeConditions.of(node.config(), node.status(), Instant.now()));
  }
}
