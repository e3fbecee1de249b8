package synod.paxos.learner;

import static org.assertj.core.api.Assertions.assertThat;
import static synod.paxos.Effects.ballot;

import java.util.List;
import java.util.Optional;
import java.util.TreeSet;
import org.junit.jupiter.api.Test;
import synod.paxos.Ballot;
import synod.paxos.Configuration;
import synod.paxos.Message;
import synod.paxos.Quorums;

class VoteCounterTest {
  private static final List<String> NODES = List.of("a", "b", "c", "d", "e");
  private static final Quorums MAJORITY = Quorums.majority(NODES);
  private static final Configuration FIRST = Configuration.first(MAJORITY, NODES, NODES);
  private static final Ballot LOW = ballot(1, "a");
  private static final Ballot HIGH = ballot(2, "a");

  private final VoteCounter counter = new VoteCounter();

  @Test
  void slotsAreChosenAsFarAsAQuorumHasVoted() {
    voted(LOW, 1, 9, "a");
    voted(LOW, 3, 7, "b");
    assertThat(chosenAfter(4)).isEmpty();

    voted(LOW, 5, 6, "c");
    assertThat(chosenAfter(4)).contains(new Message.Chosen(LOW, 5, 6));
    voted(LOW, 5, 8, "d");
    assertThat(chosenAfter(4)).contains(new Message.Chosen(LOW, 5, 7));
    assertThat(chosenAfter(3)).as("slot 4 has two votes").isEmpty();
    assertThat(chosenAfter(7)).isEmpty();
  }

  @Test
  void duplicatesStrangersAndOtherBallotsDoNotCount() {
    voted(HIGH, 1, 1, "a", "b", "b", "stranger");
    voted(LOW, 1, 1, "c", "d");

    assertThat(chosenAfter(0)).isEmpty();
  }

  @Test
  void adjacentReportsAreJoinedButNoGapIsBridged() {
    voted(LOW, 1, 4, "a", "b");
    voted(LOW, 1, 1, "c");
    voted(LOW, 2, 2, "c");
    voted(LOW, 1, 1, "c");
    assertThat(chosenAfter(0)).contains(new Message.Chosen(LOW, 1, 2));

    voted(LOW, 4, 4, "c");
    assertThat(chosenAfter(2)).isEmpty();
    assertThat(chosenAfter(3)).contains(new Message.Chosen(LOW, 4, 4));
  }

  @Test
  void aHigherBallotDoesNotInheritTheVotesOfALowerOne() {
    voted(HIGH, 1, 2, "a", "b");
    voted(LOW, 1, 1, "c");
    voted(HIGH, 2, 2, "c");
    voted(LOW, 1, 2, "c");

    assertThat(chosenAfter(0)).isEmpty();
    assertThat(chosenAfter(1)).contains(new Message.Chosen(HIGH, 2, 2));
  }

  @Test
  void aQuorumNeedNotContainTheLeadersAcceptor() {
    voted(LOW, 1, 1, "a");
    voted(HIGH, 2, 2, "b", "c");
    assertThat(chosenAfter(1)).isEmpty();

    voted(HIGH, 2, 2, "d");
    assertThat(chosenAfter(1)).contains(new Message.Chosen(HIGH, 2, 2));
  }

  @Test
  void votesAreCountedOnlyWithTheKnownQuorumsOfTheirEpoch() {
    voted(LOW, 1, 2, "a", "b", "c");
    Configuration next =
        new Configuration(1, 2, MAJORITY, new TreeSet<>(NODES), new TreeSet<>(NODES));

    assertThat(counter.chosenAfter(1, next)).isEmpty();
    assertThat(counter.chosenAfter(1, Configuration.first(MAJORITY, List.of(), NODES))).isEmpty();
  }

  private void voted(Ballot ballot, long from, long upTo, String... acceptors) {
    for (String acceptor : acceptors) {
      counter.reported(acceptor, new Message.Voted(ballot, from, upTo));
    }
  }

  private Optional<Message.Chosen> chosenAfter(long slot) {
    return counter.chosenAfter(slot, FIRST);
  }
}
