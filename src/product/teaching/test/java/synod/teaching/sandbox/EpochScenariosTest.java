package synod.teaching.sandbox;

import static java.nio.charset.StandardCharsets.UTF_8;
import static org.assertj.core.api.Assertions.assertThat;

import java.util.ArrayList;
import java.util.HashMap;
import java.util.HashSet;
import java.util.List;
import java.util.Map;
import java.util.Set;
import java.util.SortedSet;
import java.util.TreeSet;
import java.util.function.BiFunction;
import java.util.function.Predicate;
import org.junit.jupiter.api.Test;
import synod.paxos.Ballot;
import synod.paxos.Configuration;
import synod.paxos.Entry;
import synod.paxos.Message;
import synod.paxos.Quorums;
import synod.paxos.ValueInspector;

/**
 * Hand-written scenarios of membership and leader changes that random schedules produce too rarely.
 * Each scenario runs twice: once with the correct code, and once with an injected bug that must
 * cause a violation.
 */
class EpochScenariosTest {
  @Test
  void aChangeThatALaterLeaderWentPastNeverComesBack() {
    Cluster right = new Cluster("a", "b", "c");
    passedBy(right);
    assertThat(right.chosen(1)).containsExactly("");
    assertThat(right.chosen(2)).containsExactly("w");

    Cluster wrong = new Cluster("a", "b", "c").ranking(EpochScenariosTest::changesFirst);
    passedBy(wrong);
    assertThat(wrong.chosen(1)).containsExactly("end 0");
    wrong.nextEpoch(2, "d");
    wrong.enters("d", 1);
    wrong.campaigns("d", 1, 2, "d");
    wrong.proposes("d", "x");
    wrong.accept("d", 2, "d");
    assertThat(wrong.chosen(2)).containsExactlyInAnyOrder("w", "x");
  }

  /** Only one acceptor has accepted a membership change when a value is chosen in a later slot. */
  private static void passedBy(Cluster cluster) {
    for (String name : new String[] {"a", "b", "c"}) {
      cluster.enters(name, 0);
    }
    cluster.campaigns("a", 0, 1, "a", "b");
    cluster.proposes("a", "end 0");
    cluster.accept("a", 1, "a");
    cluster.campaigns("b", 0, 1, "b", "c");
    cluster.proposes("b", "v", "w");
    cluster.accept("b", 2, "b", "c");
    cluster.campaigns("c", 0, 1, "a", "b");
    cluster.accept("c", 1, "a", "b");
  }

  @Test
  void ballotsOfAnEarlierEpochRankBelowAllBallotsOfALaterOne() {
    Cluster right = new Cluster("a", "b", "c");
    leftOver(right);
    assertThat(right.chosen(2)).containsExactly("new");

    Cluster wrong = new Cluster("a", "b", "c").ranking(EpochScenariosTest::roundBeforeEpoch);
    leftOver(wrong);
    assertThat(wrong.chosen(2)).containsExactlyInAnyOrder("new", "left");
  }

  /**
   * Only one acceptor holds an entry with a high round number, and that acceptor remains a member
   * after the membership change.
   */
  private static void leftOver(Cluster cluster) {
    for (String name : new String[] {"a", "b", "c"}) {
      cluster.enters(name, 0);
    }
    cluster.hearsOfRound("a", 3);
    cluster.campaigns("a", 0, 1, "a", "b");
    cluster.proposes("a", "u", "left");
    cluster.accept("a", 2, "a");
    cluster.hearsOfRound("b", 3);
    cluster.campaigns("b", 0, 1, "b", "c");
    cluster.proposes("b", "end 0");
    cluster.accept("b", 1, "b", "c");
    cluster.nextEpoch(2, "a", "d", "e");
    cluster.enters("d", 1);
    cluster.enters("e", 1);
    cluster.campaigns("d", 1, 2, "d", "e");
    cluster.proposes("d", "new");
    cluster.accept("d", 2, "d", "e");
    cluster.enters("a", 1);
    cluster.campaigns("e", 1, 2, "a", "e");
    cluster.accept("e", 2, "a", "e");
  }

  @Test
  void aReadmittedAcceptorIsSilentInEarlierEpochs() {
    Cluster right = new Cluster("a");
    withoutOutcome(right, 2);
    assertThat(right.leads("c")).isFalse();

    Cluster wrong = new Cluster("a");
    withoutOutcome(wrong, 0);
    wrong.proposes("c", "w");
    wrong.accept("c", 1, "a");
    assertThat(wrong.chosen(1)).containsExactlyInAnyOrder("end 0", "w");
  }

  /** The cluster's only acceptor is removed, loses its disk, and is then added again. */
  private static void withoutOutcome(Cluster cluster, int answers) {
    cluster.enters("a", 0);
    cluster.campaigns("a", 0, 1, "a");
    cluster.proposes("a", "end 0");
    cluster.accept("a", 1, "a");
    cluster.nextEpoch(2, "b");
    cluster.nextEpoch(3, "a");
    cluster.loseDisk("a");
    cluster.enters("a", answers);
    cluster.campaigns("c", 0, 1, "a");
  }

  @Test
  void aLeaderWhoseEpochIsOverGivesNoReadIndex() {
    Cluster right = new Cluster("a", "b", "c");
    assertThat(readAtTheEnd(right)).isEmpty();

    Cluster wrong = new Cluster("a", "b", "c").unawareOfEpochs();
    assertThat(readAtTheEnd(wrong)).containsExactly(2L);
    assertThat(wrong.chosen(2)).containsExactlyInAnyOrder("new", "");
  }

  /**
   * The new members accept a write before the old members have learned of the membership change.
   */
  private static List<Long> readAtTheEnd(Cluster cluster) {
    for (String name : new String[] {"a", "b", "c"}) {
      cluster.enters(name, 0);
    }
    cluster.campaigns("a", 0, 1, "a", "b");
    cluster.proposes("a", "end 0");
    cluster.accept("a", 1, "a", "b");
    cluster.nextEpoch(2, "d");
    cluster.enters("d", 1);
    cluster.campaigns("d", 1, 2, "d");
    cluster.proposes("d", "new");
    cluster.accept("d", 2, "d");
    return cluster.readIndex("a", "b", "c");
  }

  /** The bug that compares reported ballots by their rounds, and ignores their epochs. */
  private static Ballot roundBeforeEpoch(Entry entry, Ballot mine) {
    Ballot was = entry.ballot();
    return mine.epoch() == 0
        ? was
        : new Ballot(was.round() * 1_000 + was.epoch(), was.proposer(), was.incarnation());
  }

  /** The bug that proposes a change again although a later leader has used later slots. */
  private static Ballot changesFirst(Entry entry, Ballot mine) {
    return Cluster.endsEpoch(entry.value(), mine.epoch())
        ? new Ballot(mine.epoch(), mine.round(), mine.proposer(), mine.incarnation() - 1)
        : entry.ballot();
  }

  /**
   * The sandbox's roles with several epochs. Each step names the acceptors that receive its
   * messages; all other messages are lost.
   */
  private static final class Cluster {
    private static final Set<String> PROPOSERS = Set.of("a", "b", "c", "d", "e");

    private final List<Configuration> epochs = new ArrayList<>();
    private final Map<String, SandboxAcceptor> acceptors = new HashMap<>();
    private final Map<String, SandboxProposer> proposers = new HashMap<>();
    private final Map<String, List<Message>> sent = new HashMap<>();
    private final Map<Message.Accept, Set<String>> votes = new HashMap<>();
    private BiFunction<Entry, Ballot, Ballot> rank = (entry, mine) -> entry.ballot();
    private ValueInspector values = Cluster::endsEpoch;

    Cluster(String... members) {
      nextEpoch(1, members);
    }

    static boolean endsEpoch(byte[] value, long epoch) {
      return new String(value, UTF_8).equals("end " + epoch);
    }

    Cluster ranking(BiFunction<Entry, Ballot, Ballot> bug) {
      rank = bug;
      return this;
    }

    Cluster unawareOfEpochs() {
      values = (value, epoch) -> false;
      return this;
    }

    void nextEpoch(long from, String... members) {
      Quorums quorums = Quorums.majority(List.of(members));
      SortedSet<String> none = new TreeSet<>();
      epochs.add(new Configuration(epochs.size(), from, quorums, new TreeSet<>(PROPOSERS), none));
    }

    void enters(String name, int epoch) {
      acceptors
          .computeIfAbsent(name, any -> new SandboxAcceptor(name, epochs.get(epoch), null))
          .enter(epochs.get(epoch));
    }

    void loseDisk(String name) {
      acceptors.remove(name);
    }

    void hearsOfRound(String name, long round) {
      proposer(name).hearOf(new Ballot(round, "x", 0));
    }

    void campaigns(String name, int epoch, long from, String... promisedBy) {
      proposer(name).campaign(from, epochs.get(epoch));
      deliver(name, Message.Prepare.class::isInstance, promisedBy);
    }

    boolean leads(String name) {
      return proposer(name).leads();
    }

    void proposes(String name, String... writes) {
      List.of(writes).forEach(proposer(name)::submit);
    }

    void accept(String name, long slot, String... acceptedBy) {
      deliver(
          name, each -> each instanceof Message.Accept accept && accept.slot() == slot, acceptedBy);
    }

    List<Long> readIndex(String leader, String... heardBy) {
      sent(leader).clear();
      proposer(leader).receive("client", new Message.ReadIndexRequest(0, 1));
      deliver(leader, Message.Accept.class::isInstance, heardBy);
      return sent(leader).stream()
          .filter(Message.ReadIndex.class::isInstance)
          .map(index -> ((Message.ReadIndex) index).slot())
          .toList();
    }

    /** Returns the values for which a quorum of the ballot's epoch has voted. */
    Set<String> chosen(long slot) {
      Set<String> chosen = new HashSet<>();
      votes.forEach(
          (accept, by) -> {
            if (accept.slot() == slot
                && epochs.get((int) accept.ballot().epoch()).quorums().isPhase2(by)) {
              chosen.add(new String(accept.value(), UTF_8));
            }
          });
      return chosen;
    }

    private void deliver(String name, Predicate<Message> selected, String... reached) {
      for (Message request : sent(name).stream().filter(selected).limit(1).toList()) {
        for (String acceptor : reached) {
          for (Message.ForProposer reply :
              acceptors.get(acceptor).receive(name, (Message.ForAcceptor) request)) {
            if (reply instanceof Message.Accepted) {
              votes.computeIfAbsent((Message.Accept) request, any -> new HashSet<>()).add(acceptor);
            }
            proposer(name)
                .receive(
                    acceptor, reply instanceof Message.Promise promise ? ranked(promise) : reply);
          }
        }
      }
    }

    private Message.ForProposer ranked(Message.Promise promise) {
      List<Entry> entries =
          promise.entries().stream()
              .map(each -> new Entry(each.slot(), rank.apply(each, promise.ballot()), each.value()))
              .toList();
      return new Message.Promise(promise.ballot(), promise.from(), entries, 0, 1);
    }

    private List<Message> sent(String name) {
      List<Message> all = sent.computeIfAbsent(name, any -> new ArrayList<>());
      proposer(name).takeSent(Message.class).forEach(send -> all.add(send.message()));
      return all;
    }

    private SandboxProposer proposer(String name) {
      return proposers.computeIfAbsent(
          name, any -> new SandboxProposer(name, epochs.get(0), Sandbox.settings(10), values));
    }
  }
}
