package synod.teaching.demo;

import java.util.ArrayList;
import java.util.Collection;
import java.util.Comparator;
import java.util.HashMap;
import java.util.HashSet;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.Set;
import java.util.SortedSet;
import java.util.TreeSet;
import java.util.function.BiConsumer;
import java.util.stream.Stream;
import synod.cli.io.Text;
import synod.node.health.NodeEvent;
import synod.paxos.Ballot;
import synod.paxos.Entry;
import synod.paxos.ProtocolEvent;
import synod.paxos.Quorums;
import synod.paxos.Role;
import synod.store.log.Descriptions;
import synod.store.log.EntryCodec;
import synod.teaching.demo.Screen.Tone;

/**
 * Turns the nodes' events, which must arrive in {@linkplain CausalOrder causal order}, into
 * sentences. It reports every election, stop and restart, whether the story planned it or not, and
 * the votes for the one write that it {@linkplain #follow follows}. Its queries describe the
 * cluster as the lines so far have shown it. Not thread-safe.
 */
final class Narrator {
  private final Quorums quorums;
  private final BiConsumer<Tone, String> out;

  /** The nodes whose consecutive replies are the same, and therefore share the next line. */
  private final SortedSet<String> group = new TreeSet<>();

  private Optional<Reply> groupReply = Optional.empty();

  private final SortedSet<String> upAcceptors = new TreeSet<>();
  private final Set<Part> stopped = new HashSet<>();

  /** Counts the events, so that a reply can be compared with its acceptor's latest stop. */
  private long position;

  private final Map<String, Long> acceptorStoppedAt = new HashMap<>();
  private final Map<AcceptorResponse, Long> answeredAt = new HashMap<>();

  /** The votes that each promise reported. */
  private final Map<AcceptorResponse, List<Entry>> reports = new HashMap<>();

  /** The ballot at which each node last won an election, while it has not abandoned the ballot. */
  private final Map<String, Ballot> leaders = new HashMap<>();

  private final Set<Ballot> prepared = new HashSet<>();

  private final Set<Ballot> abandoned = new HashSet<>();
  private final Set<Ballot> endedByStop = new HashSet<>();
  private final Map<Long, Choice> chosen = new HashMap<>();

  /** The ballot of each slot whose votes a learner has counted itself. */
  private final Map<Long, Ballot> learnedByFollower = new HashMap<>();

  private Followed followed = new Followed("");

  /** A quorum that has voted in a slot at one ballot. */
  record Choice(long slot, Ballot ballot, Set<String> acceptedBy) {}

  private record Part(String node, Role role) {}

  /** An acceptor's vote for a slot, or its promise if the slot is 0. */
  private record AcceptorResponse(String acceptor, Ballot ballot, long slot) {}

  /** What one acceptor or several acceptors do, as the end of a sentence. */
  private record Reply(Tone tone, String singular, String plural) {}

  /** What has happened to the followed write. */
  private static final class Followed {
    private final String write;
    private final Set<AcceptorResponse> votes = new HashSet<>();
    private Optional<Entry> proposedAgain = Optional.empty();
    private boolean isChosen;

    Followed(String write) {
      this.write = write;
    }

    boolean isIn(Entry entry) {
      return !isChosen
          && EntryCodec.commands(entry.value()).stream()
              .map(Descriptions::of)
              .anyMatch(write::equals);
    }
  }

  Narrator(Quorums quorums, BiConsumer<Tone, String> out) {
    this.quorums = quorums;
    this.out = out;
  }

  /** Reports each vote for a write, such as {@code PUT capital/peru}, until it is chosen. */
  void follow(String write) {
    followed = new Followed(write);
  }

  /** The acceptors that have voted for the followed write. */
  SortedSet<String> followedVoters() {
    return new TreeSet<>(followed.votes.stream().map(AcceptorResponse::acceptor).toList());
  }

  /** The reported vote that made a new leader propose the followed write again, if any. */
  Optional<Entry> proposedAgain() {
    return followed.proposedAgain;
  }

  /** The highest ballot at which a proposer leads. */
  Optional<Ballot> leader() {
    return leaders.values().stream().max(Comparator.naturalOrder());
  }

  SortedSet<String> upAcceptors() {
    return new TreeSet<>(upAcceptors);
  }

  boolean isStopped(String node, Role role) {
    return stopped.contains(new Part(node, role));
  }

  /**
   * The votes from which a leader first learned that the slot is chosen. If only a follower learned
   * that before the ballot ended, no leader may ever count them, so they are counted here.
   */
  Optional<Choice> choice(long slot) {
    Ballot ballot = learnedByFollower.get(slot);
    if (chosen.containsKey(slot) || ballot == null || contenders().anyMatch(ballot::equals)) {
      return Optional.ofNullable(chosen.get(slot));
    }
    Set<String> voters = new TreeSet<>(quorums.acceptors());
    voters.removeIf(node -> !answeredAt.containsKey(new AcceptorResponse(node, ballot, slot)));
    return quorums.isPhase2(voters)
        ? Optional.of(new Choice(slot, ballot, voters))
        : Optional.empty();
  }

  /** Names the acceptors whose votes were counted, and points out those that stopped later. */
  String voters(Choice choice) {
    return names(choice.acceptedBy())
        + stoppedSince(choice.acceptedBy(), choice.ballot(), choice.slot(), "voted");
  }

  /** Prints a line of the story after all lines about the events so far. */
  void say(Tone tone, String text) {
    flush();
    out.accept(tone, text);
  }

  /** Prints the line that is waiting for further acceptors with the same reply. */
  void flush() {
    groupReply.ifPresent(
        reply ->
            out.accept(
                reply.tone(),
                names(group) + " " + (group.size() == 1 ? reply.singular() : reply.plural())));
    groupReply = Optional.empty();
    group.clear();
  }

  void narrate(Observed event) {
    position++;
    String node = event.node();
    Object step = event.step();
    if (event.endsBallot()) {
      leaders.remove(node);
    }
    if (step instanceof ProtocolEvent.CampaignStarted campaign) {
      prepare(node, campaign);
    } else if (step instanceof ProtocolEvent.PromiseSent promise) {
      promise(node, promise);
    } else if (step instanceof ProtocolEvent.LeaderElected elected) {
      elect(node, elected);
    } else if (step instanceof ProtocolEvent.SteppedDown down) {
      abandoned.add(down.ballot());
      say(Tone.ELECTION, node + " gives up ballot " + down.ballot() + ": " + down.reason());
    } else if (step instanceof ProtocolEvent.EntryAccepted vote) {
      vote(node, vote.entry());
    } else if (step instanceof ProtocolEvent.SlotChosen choice) {
      learn(node, new Choice(choice.slot(), choice.ballot(), choice.acceptedBy()));
    } else if (step instanceof ProtocolEvent.VotesCounted counted) {
      learnedByFollower.put(counted.entry().slot(), counted.entry().ballot());
    } else if (step instanceof ProtocolEvent.AcceptorRecovered recovered) {
      recover(node, recovered);
    } else if (step instanceof NodeEvent.RoleResumed resumed) {
      if (resumed.role() != Role.ACCEPTOR && stopped.remove(new Part(node, resumed.role()))) {
        say(Tone.RECOVERY, node + "'s " + resumed.role().label() + " restarts");
      }
    } else {
      event.stoppedRole().ifPresent(role -> stop(node, role));
    }
  }

  private void prepare(String node, ProtocolEvent.CampaignStarted campaign) {
    List<String> rivals = contenders().map(Ballot::toString).toList();
    prepared.add(campaign.ballot());
    // Without a leader, the earlier lines already show why there is an election.
    String remark =
        leader().isPresent()
            ? ", because " + campaign.cause()
            : rivals.isEmpty() ? "" : ", competing with " + names(rivals);
    say(
        Tone.ELECTION,
        "%s sends prepare with ballot %s for all slots from %d on%s"
            .formatted(node, campaign.ballot(), campaign.from(), remark));
  }

  /** The prepared ballots that their proposers have not abandoned. */
  private Stream<Ballot> contenders() {
    return prepared.stream()
        .filter(ballot -> !abandoned.contains(ballot) && !endedByStop.contains(ballot));
  }

  private void promise(String node, ProtocolEvent.PromiseSent promise) {
    AcceptorResponse answer = new AcceptorResponse(node, promise.ballot(), 0);
    if (answeredAt.putIfAbsent(answer, position) != null) {
      return;
    }
    reports.put(answer, promise.reported());
    if (prepared.size() == 1) {
      flush(); // An uncontested first election shows each promise on its own line.
    }
    String report =
        report(promise.reported())
            + (abandoned.contains(promise.ballot()) ? " (too late for that ballot)" : "");
    reply(
        node,
        new Reply(
            Tone.ELECTION,
            "promises " + promise.ballot() + " and reports " + report,
            "promise " + promise.ballot() + " and report " + report));
  }

  private String report(List<Entry> votes) {
    if (votes.isEmpty()) {
      return "no vote in those slots";
    }
    Entry shown = votes.stream().filter(followed::isIn).findFirst().orElse(votes.get(0));
    return "a vote for %s in slot %d at %s%s"
        .formatted(
            Descriptions.entry(shown.value()),
            shown.slot(),
            shown.ballot(),
            votes.size() == 1 ? "" : ", and " + Text.count(votes.size() - 1, "other vote"));
  }

  private void elect(String node, ProtocolEvent.LeaderElected elected) {
    Ballot ballot = elected.ballot();
    leaders.put(node, ballot);
    String text =
        "%s leads at %s with the promises of %s%s"
            .formatted(
                node,
                ballot,
                names(elected.promisedBy()),
                stoppedSince(elected.promisedBy(), ballot, 0, "promised"));
    Map<Long, Entry> highest = new HashMap<>();
    for (String acceptor : elected.promisedBy()) {
      for (Entry vote :
          reports.getOrDefault(new AcceptorResponse(acceptor, ballot, 0), List.of())) {
        highest.merge(vote.slot(), vote, (a, b) -> b.ballot().isAbove(a.ballot()) ? b : a);
      }
    }
    Optional<Entry> again =
        highest.values().stream().filter(followed::isIn).min(Comparator.comparingLong(Entry::slot));
    if (again.isPresent()) {
      followed.proposedAgain = again;
      text += " and proposes " + followed.write + " again";
    } else if (!highest.isEmpty()) {
      text += " and proposes the reported values again";
    }
    Ballot highestRival = contenders().max(Comparator.naturalOrder()).orElse(ballot);
    say(Tone.ELECTION, highestRival.isAbove(ballot) ? text + ", unaware of " + highestRival : text);
  }

  private void vote(String node, Entry entry) {
    AcceptorResponse answer = new AcceptorResponse(node, entry.ballot(), entry.slot());
    // An acceptor repeats its vote if the leader repeats its request.
    if (answeredAt.putIfAbsent(answer, position) != null || !followed.isIn(entry)) {
      return;
    }
    followed.votes.add(answer);
    String text = " %s in slot %d at %s".formatted(followed.write, entry.slot(), entry.ballot());
    if (endedByStop.contains(entry.ballot())) {
      text += ", sent before " + entry.ballot().proposer() + "'s proposer stopped";
    }
    reply(node, new Reply(Tone.PLAIN, "accepts" + text, "accept" + text));
  }

  private void learn(String node, Choice choice) {
    chosen.putIfAbsent(choice.slot(), choice);
    if (!followed.isChosen
        && choice.acceptedBy().stream()
            .anyMatch(
                voter ->
                    followed.votes.contains(
                        new AcceptorResponse(voter, choice.ballot(), choice.slot())))) {
      followed.isChosen = true;
      say(
          Tone.PLAIN,
          "%s learns that slot %d is chosen at %s by %s"
              .formatted(node, choice.slot(), choice.ballot(), voters(choice)));
    }
  }

  private void stop(String node, Role role) {
    if (!stopped.add(new Part(node, role))) {
      return;
    }
    String text = node + "'s " + role.label() + " stops";
    if (role == Role.ACCEPTOR) {
      upAcceptors.remove(node);
      acceptorStoppedAt.put(node, position);
      text += "; " + census() + (quorums.isPhase2(upAcceptors) ? "" : ", which is not a quorum");
    } else if (role == Role.PROPOSER) {
      prepared.stream().filter(ballot -> ballot.proposer().equals(node)).forEach(endedByStop::add);
    }
    say(Tone.FAILURE, text);
  }

  private void recover(String node, ProtocolEvent.AcceptorRecovered disk) {
    upAcceptors.add(node);
    if (stopped.remove(new Part(node, Role.ACCEPTOR))) {
      say(
          Tone.RECOVERY,
          "%s's acceptor restarts and reads its disk: %s, %s; %s"
              .formatted(
                  node,
                  disk.promised().equals(Ballot.NONE) ? "no promise" : "promise " + disk.promised(),
                  disk.lastSlot() == 0 ? "no votes" : "votes (last: slot " + disk.lastSlot() + ")",
                  census()));
    }
  }

  private String census() {
    return "%d of %d %s up"
        .formatted(upAcceptors.size(), quorums.size(), upAcceptors.size() == 1 ? "is" : "are");
  }

  private void reply(String node, Reply reply) {
    if (!groupReply.equals(Optional.of(reply))) {
      flush();
    }
    groupReply = Optional.of(reply);
    group.add(node);
  }

  /** Returns a remark about the acceptors that have stopped since they answered, if any have. */
  private String stoppedSince(Set<String> acceptors, Ballot ballot, long slot, String verb) {
    List<String> gone = new ArrayList<>();
    for (String acceptor : acceptors) {
      long answered =
          answeredAt.getOrDefault(new AcceptorResponse(acceptor, ballot, slot), position);
      if (acceptorStoppedAt.getOrDefault(acceptor, 0L) > answered) {
        gone.add(acceptor);
      }
    }
    return gone.isEmpty() ? "" : " (%s %s before stopping)".formatted(names(gone), verb);
  }

  static String names(Collection<String> nodes) {
    return String.join(", ", new TreeSet<>(nodes));
  }
}
