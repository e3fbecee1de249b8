package synod.paxos.proposer;

import static org.assertj.core.api.Assertions.assertThat;
import static synod.paxos.proposer.VoteSharing.MIN_ROUND_TRIP;

import java.util.List;
import java.util.Set;
import java.util.TreeSet;
import org.junit.jupiter.api.Test;
import synod.paxos.Effect;
import synod.paxos.Message;
import synod.paxos.Quorums;

class VoteSharingTest {
  private final VoteSharing five =
      new VoteSharing("c", Quorums.majority(List.of("a", "b", "c", "d", "e")));

  @Test
  void withThreeNodesTheLeaderSharesItsOwnVoteOnAnyNetwork() {
    VoteSharing three = new VoteSharing("c", Quorums.majority(List.of("a", "b", "c")));

    assertThat(three.requests(9, Set.of("a"), 0)).containsExactly(request("c", "a"));
  }

  @Test
  void remoteVotesAreSharedOnlyAcrossASlowNetwork() {
    assertThat(five.requests(9, Set.of("e"), MIN_ROUND_TRIP - 1)).isEmpty();
    assertThat(five.requests(9, Set.of("e"), MIN_ROUND_TRIP))
        .containsExactly(request("a", "e"), request("c", "e"));
  }

  @Test
  void theFastestAcceptorsCompleteEachFollowersQuorumWithOneRequestEach() {
    five.chosenBy(Set.of("c", "d", "e"));

    assertThat(five.requests(9, new TreeSet<>(List.of("a", "d")), MIN_ROUND_TRIP))
        .containsExactly(request("c", "a", "d"), request("d", "a"), request("e", "d"));
  }

  @Test
  void nothingIsSharedWithTheLeaderOrWithANodeThatDoesNotVote() {
    assertThat(five.requests(9, Set.of("c", "replica"), MIN_ROUND_TRIP)).isEmpty();
  }

  private static Effect.Send request(String acceptor, String... learners) {
    return new Effect.ToAcceptor(acceptor, new Message.ShareVotes(9, List.of(learners)));
  }
}
