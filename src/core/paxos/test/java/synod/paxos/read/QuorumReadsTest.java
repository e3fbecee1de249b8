package synod.paxos.read;

import static org.assertj.core.api.Assertions.assertThat;
import static synod.paxos.Effects.ballot;
import static synod.paxos.Effects.messages;
import static synod.paxos.Effects.millis;
import static synod.paxos.Effects.receivers;

import java.util.ArrayList;
import java.util.List;
import java.util.TreeSet;
import java.util.function.Consumer;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Test;
import synod.paxos.Ballot;
import synod.paxos.Configuration;
import synod.paxos.Effect;
import synod.paxos.Message;
import synod.paxos.PaxosSettings;
import synod.paxos.Quorums;

/** The reads of node c, which has applied slot 7. Node e leads five acceptors. */
class QuorumReadsTest {
  private static final List<String> NODES = List.of("a", "b", "c", "d", "e");
  private static final Quorums MAJORITY = Quorums.majority(NODES);
  private static final Ballot LEADER = ballot(2, "e");
  private static final long RETRANSMIT = PaxosSettings.DEFAULT.retransmitInterval().toNanos();

  private QuorumReads reads = new QuorumReads("c", PaxosSettings.DEFAULT);
  private Configuration members = Configuration.first(MAJORITY, NODES, NODES);
  private Message.ReadIndexRequest request = new Message.ReadIndexRequest(100, 0);
  private long now;

  @BeforeEach
  void catchUp() {
    progressed(7);
    step(sent -> reads.follow(LEADER, now, sent));
  }

  // When a round ends

  @Test
  void aRoundEndsOnceAReadQuorumHasNoLaterVote() {
    assertThat(asked(start())).containsExactly("c", "a", "b");

    assertThat(answer("c", 7)).isEmpty();
    assertThat(answer("a", 0)).isEmpty();
    assertThat(answer("b", 7))
        .containsExactly(new Effect.ToGateway("c", new Message.ReadIndex(100, 1, 7)));
    assertThat(answer("d", 7)).isEmpty();
    assertThat(reads.wakeUpAt()).isEqualTo(Long.MAX_VALUE);
  }

  @Test
  void duplicatesStrangersAndAnswersForAnEarlierRoundDoNotCount() {
    start();
    Message.LastVote earlier = new Message.LastVote(request.nonce(), 0, 7, LEADER);
    start();
    answer("a", 7);
    answer("b", 7);

    assertThat(indexes(answer("b", 7))).isEmpty();
    assertThat(indexes(answer("stranger", 7))).isEmpty();
    assertThat(indexes(step(sent -> reads.answered("c", earlier, now, sent)))).isEmpty();
    assertThat(indexes(answer("c", 7))).containsExactly(7L);
  }

  @Test
  void aSmallPhase2QuorumNeedsALargeReadQuorum() {
    members = Configuration.first(new Quorums(new TreeSet<>(NODES), 4, 2), NODES, NODES);
    progressed(7);

    assertThat(asked(start())).hasSize(4);
    assertThat(indexes(answers(7, "a", "b", "c"))).isEmpty();
    assertThat(indexes(answer("d", 7))).containsExactly(7L);
  }

  @Test
  void aLaterVoteIsOutvotedByOneMoreAcceptor() {
    start();
    answers(7, "c", "a");

    assertThat(asked(answer("b", 8))).containsExactly("d");
    assertThat(indexes(answer("d", 7))).containsExactly(7L);
  }

  @Test
  void ifAQuorumHasLaterVotesTheRoundWaitsForTheReplica() {
    start();

    assertThat(answers(9, "c", "a", "b")).isEmpty();
    assertThat(indexes(progressed(8))).isEmpty();
    assertThat(indexes(progressed(9))).containsExactly(9L);
  }

  @Test
  void withNobodyLeftToAskTheRoundSubscribesToTheMissingVotes() {
    start();
    answer("c", 7);
    answer("e", 8);
    pass(AnswerTimes.MIN_TIMEOUT);
    pass(AnswerTimes.MIN_TIMEOUT);

    assertThat(answer("a", 7))
        .containsExactly(new Effect.ToAcceptor("a", new Message.ShareVotes(8, List.of("c"))));
    assertThat(progressed(7)).isEmpty();
  }

  // Epochs

  @Test
  void answersCountOnlyInTheEpochOfTheNextSlot() {
    start();
    answers(7, "a", "b");
    Message.LastVote old = new Message.LastVote(request.nonce(), 0, 7, LEADER);

    members = new Configuration(1, 9, MAJORITY, new TreeSet<>(NODES), new TreeSet<>(NODES));
    assertThat(asked(progressed(8))).hasSize(3);

    assertThat(indexes(answers(8, "c", "d"))).isEmpty();
    assertThat(step(sent -> reads.answered("e", old, now, sent))).isEmpty();
    assertThat(vouch("e", 7)).isEmpty();
    assertThat(indexes(answer("a", 8))).containsExactly(8L);
  }

  @Test
  void nobodyIsAskedUntilTheQuorumsAreKnown() {
    reads = new QuorumReads("c", PaxosSettings.DEFAULT);
    Configuration known = members;
    members = Configuration.first(Quorums.majority(List.of("c")), List.of(), NODES);
    progressed(7);

    assertThat(start()).isEmpty();
    assertThat(answer("c", 7)).isEmpty();

    members = known;
    assertThat(asked(progressed(7))).hasSize(3);
  }

  // Who is asked, and when

  @Test
  void theOwnAcceptorAndTheNearestOnesAreAskedAndTheLeaderIsPreferred() {
    measure(40, 20, 22, 30);

    assertThat(asked(start())).containsExactly("c", "e", "b");
  }

  @Test
  void theOthersAreAskedAfterTwoRoundTrips() {
    measure(20, 20, 20, 20);
    start();
    answers(7, "c", "e");

    assertThat(reads.wakeUpAt()).isEqualTo(now + millis(40));
    assertThat(asked(pass(millis(40)))).containsExactly("b", "d");
    assertThat(asked(pass(RETRANSMIT))).containsExactly("a", "b", "d");
  }

  @Test
  void anAcceptorThatDoesNotAnswerIsAvoidedUntilAProbeFindsItAgain() {
    start();
    answers(7, "a", "b");
    pass(AnswerTimes.MIN_TIMEOUT);
    answers(7, "d", "e");
    assertThat(asked(start())).containsExactly("a", "b", "d");
    answers(7, "a", "b", "d");

    now += AnswerTimes.PROBE_INTERVAL;
    Effect probe = new Effect.ToAcceptor("c", new Message.VotesQuery(QuorumReads.PROBE, 7));
    assertThat(new ArrayList<Effect>(start())).contains(probe);
    answers(7, "a", "b");
    Message.LastVote found = new Message.LastVote(QuorumReads.PROBE, 0, 7, LEADER);

    assertThat(step(sent -> reads.answered("c", found, now, sent))).isEmpty();
    assertThat(asked(start())).hasSize(3).startsWith("c");
  }

  @Test
  void oneVeryLateAnswerDoesNotDelayTheRetriesOfLaterRounds() {
    start();
    now += millis(60_000);
    answers(7, NODES.toArray(String[]::new));
    start();
    now += millis(60_000);
    answers(7, NODES.toArray(String[]::new));

    start();

    assertThat(reads.wakeUpAt()).isLessThanOrEqualTo(now + 3 * RETRANSMIT);
  }

  // The fallback

  @Test
  void anUnconfirmedRoundGoesToTheLeaderRepeatedlyAndToANewOneAtOnce() {
    start();

    assertThat(leadersAsked(pass(3 * RETRANSMIT - 1))).isEmpty();
    assertThat(leadersAsked(pass(RETRANSMIT))).containsExactly("e");
    assertThat(leadersAsked(pass(3 * RETRANSMIT))).containsExactly("e");
    assertThat(step(sent -> reads.follow(ballot(3, "a"), now, sent)))
        .containsExactly(new Effect.ToProposer("a", request));
  }

  @Test
  void laterRoundsGoToTheLeaderAtOnceUntilTheAnswersSufficeAgain() {
    start();
    pass(4 * RETRANSMIT);
    reads.end(request);

    assertThat(leadersAsked(start())).containsExactly("e");
    answers(7, "a", "b", "c");
    assertThat(leadersAsked(start())).isEmpty();
  }

  @Test
  void statementsStandInForSilentAcceptors() {
    start();
    answers(7, "c", "d");
    answer("e", 8);

    assertThat(indexes(vouch("a", 8))).as("it was asked for the next slot").isEmpty();
    assertThat(indexes(vouch("c", 7))).as("it has counted already").isEmpty();
    assertThat(indexes(vouch("stranger", 7))).isEmpty();
    assertThat(indexes(vouch("b", 7))).containsExactly(7L);
  }

  @Test
  void statementsCountOnlyIfNoHigherBallotCanHaveFinishedPhase1() {
    start();
    vouch("a", 7);
    vouch("b", 7);
    Message.LastVote deserted = new Message.LastVote(request.nonce(), 0, 8, ballot(3, "d"));

    assertThat(indexes(answers(7, "c"))).isEmpty();
    assertThat(indexes(answer("e", 8))).isEmpty();
    assertThat(indexes(step(sent -> reads.answered("d", deserted, now, sent)))).isEmpty();
    assertThat(indexes(answer("a", 8))).containsExactly(7L);
  }

  // Helpers

  /** Lets a, b, d and e answer one round after these times, in milliseconds. */
  private void measure(long... roundTrips) {
    List<String> remote = List.of("a", "b", "d", "e");
    start();
    answers(8, "c");
    long start = now;
    long again = now + AnswerTimes.MIN_TIMEOUT;
    pass(AnswerTimes.MIN_TIMEOUT);
    for (int i = 0; i < remote.size(); i++) {
      now = (i < 2 ? start : again) + millis(roundTrips[i]);
      answer(remote.get(i), 8);
    }
    now = start + millis(100);
    progressed(8);
  }

  private List<Effect.Send> start() {
    request = new Message.ReadIndexRequest(100, request.id() + 1);
    return step(sent -> reads.start(request, now, sent));
  }

  private List<Effect.Send> progressed(long applied) {
    Message.Progress progress = new Message.Progress(applied + 1, applied, members);
    return step(sent -> reads.progressed(progress, now, sent));
  }

  private List<Effect.Send> answer(String acceptor, long slot) {
    Message.LastVote vote = new Message.LastVote(request.nonce(), members.epoch(), slot, LEADER);
    return step(sent -> reads.answered(acceptor, vote, now, sent));
  }

  private List<Effect.Send> answers(long slot, String... acceptors) {
    List<Effect.Send> sent = new ArrayList<>();
    for (String acceptor : acceptors) {
      sent.addAll(answer(acceptor, slot));
    }
    return sent;
  }

  private List<Effect.Send> vouch(String acceptor, long slot) {
    Message.Unasked statement = new Message.Unasked(request.nonce(), LEADER, acceptor, slot);
    return step(sent -> reads.vouched(statement, now, sent));
  }

  private List<Effect.Send> pass(long nanos) {
    List<Effect.Send> sent = new ArrayList<>();
    long end = now + nanos;
    while (reads.wakeUpAt() <= end) {
      now = reads.wakeUpAt();
      reads.tick(now, sent);
    }
    now = end;
    return sent;
  }

  private static List<Effect.Send> step(Consumer<List<Effect.Send>> call) {
    List<Effect.Send> sent = new ArrayList<>();
    call.accept(sent);
    return sent;
  }

  private static List<String> asked(List<Effect.Send> sent) {
    return receivers(sent, Message.VotesQuery.class);
  }

  private static List<String> leadersAsked(List<Effect.Send> sent) {
    return receivers(sent, Message.ReadIndexRequest.class);
  }

  private static List<Long> indexes(List<Effect.Send> sent) {
    return messages(sent, Message.ReadIndex.class).stream().map(Message.ReadIndex::slot).toList();
  }
}
