package synod.paxos.acceptor;

import static org.assertj.core.api.Assertions.assertThat;
import static synod.paxos.Effects.ballot;
import static synod.paxos.Effects.receivers;
import static synod.paxos.Effects.value;

import java.util.List;
import org.junit.jupiter.api.Test;
import synod.paxos.Ballot;
import synod.paxos.Effect;
import synod.paxos.Entry;
import synod.paxos.Message;

class VoteReportsTest {
  private static final Ballot LOW = ballot(1, "a");
  private static final Ballot HIGH = ballot(2, "b");

  private final VoteReports reports = new VoteReports(4);
  private long lastWrite;

  @Test
  void onlyDurableVotesAreReported() {
    vote(LOW, 5);
    vote(LOW, 6);
    assertThat(reports.lastSlot()).isEqualTo(4);
    assertThat(reports.latest()).isEqualTo(Message.Voted.NONE);

    reports.persisted(1);
    assertThat(reports.lastSlot()).isEqualTo(5);
    assertThat(reports.latest()).isEqualTo(new Message.Voted(LOW, 5, 5));
  }

  @Test
  void aNewBallotBeginsANewRunButKeepsTheLastSlot() {
    vote(LOW, 5);
    vote(LOW, 6);
    vote(HIGH, 5);
    reports.persisted(lastWrite);

    assertThat(reports.lastSlot()).isEqualTo(6);
    assertThat(reports.latest()).isEqualTo(new Message.Voted(HIGH, 5, 5));
  }

  @Test
  void aLearnerGetsEachVoteUpToItsSlotAndNoLaterOne() {
    assertThat(reports.share(new Message.ShareVotes(5, List.of("b", "c")))).isEmpty();
    assertThat(reports.share(new Message.ShareVotes(6, List.of("c")))).isEmpty();

    assertThat(receivers(vote(LOW, 5), Message.Voted.class)).containsExactly("b", "c");
    assertThat(vote(LOW, 6))
        .containsExactly(new Effect.ToLearner("c", new Message.Voted(LOW, 5, 6)));
    assertThat(vote(LOW, 7)).isEmpty();
  }

  @Test
  void aRequestThatItsVoteHasOvertakenIsAnsweredOnce() {
    vote(LOW, 5);

    assertThat(reports.share(new Message.ShareVotes(5, List.of("b"))))
        .containsExactly(new Effect.ToLearner("b", new Message.Voted(LOW, 5, 5)));
    assertThat(vote(LOW, 6)).isEmpty();
  }

  private List<Effect.Deferrable> vote(Ballot ballot, long slot) {
    return reports.voted(++lastWrite, new Entry(slot, ballot, value("v")));
  }
}
