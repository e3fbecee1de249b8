package synod.paxos.proposer;

import static org.assertj.core.api.Assertions.assertThat;
import static synod.paxos.Effects.ballot;
import static synod.paxos.Effects.events;
import static synod.paxos.Effects.messages;
import static synod.paxos.Effects.millis;
import static synod.paxos.Effects.persist;
import static synod.paxos.Effects.receivers;
import static synod.paxos.Effects.value;

import java.util.ArrayList;
import java.util.List;
import java.util.TreeSet;
import org.junit.jupiter.api.Test;
import synod.paxos.Ballot;
import synod.paxos.Configuration;
import synod.paxos.Effect;
import synod.paxos.Effects;
import synod.paxos.Entry;
import synod.paxos.Message;
import synod.paxos.ProtocolEvent;
import synod.paxos.Quorums;
import synod.paxos.Role;
import synod.paxos.VotingRight;
import synod.paxos.acceptor.GatedAcceptor;
import synod.paxos.acceptor.MemoryAcceptorLog;
import synod.paxos.proposer.Proposer.Phase;
import synod.paxos.rollback.Voter;

/** Tests the rules for acceptors that may have forgotten promises and votes. */
class ProvisionalVotesTest {
  private static final Ballot OLD = ballot(1, "q");

  private Configuration configuration = configuration("a", "b", "c");
  private Proposer proposer;
  private long now;

  // Acceptors

  @Test
  void anAcceptorStatesItsConditionsInEveryReplyThatAQuorumCounts() {
    GatedAcceptor acceptor =
        acceptor(new VotingRight.Provisional(names("a", "b", "learner"), 2, 4));

    assertThat(replies(acceptor, new Message.Prepare(OLD, 3)))
        .containsExactly(provisional(new Message.Promise(OLD, 3, List.of(), 0, 1), 4, "a", "b"));
    assertThat(replies(acceptor, new Message.Accept(OLD, 3, value("v"))))
        .containsExactly(provisional(new Message.Accepted(OLD, 3), 4, "a", "b"));
    assertThat(replies(acceptor, new Message.Heartbeat(OLD, 9)))
        .containsExactly(provisional(new Message.HeartbeatAck(OLD, 9, OLD), 4, "a", "b"));
  }

  @Test
  void aRepeatedRequestIsAnsweredWithTheCurrentRight() {
    GatedAcceptor acceptor = acceptor(new VotingRight.Provisional(names("a", "b"), 0, 0));
    Message accept = new Message.Accept(OLD, 1, value("v"));
    replies(acceptor, accept);

    acceptor.enter(configuration, new VotingRight.Provisional(names("b"), 0, 0));
    assertThat(replies(acceptor, accept))
        .containsExactly(provisional(new Message.Accepted(OLD, 1), 0, "b"));
    acceptor.enter(configuration, VotingRight.NONE);
    assertThat(replies(acceptor, accept)).isEmpty();
  }

  @Test
  void anAcceptorIgnoresRequestsForSlotsThatAReachableMemberHasApplied() {
    GatedAcceptor acceptor = acceptor(new VotingRight.Provisional(names(), 2, 0));

    assertThat(acceptor.receive("q", new Message.Prepare(OLD, 2), 0)).isEmpty();
    assertThat(acceptor.receive("q", new Message.Accept(OLD, 2, value("v")), 0)).isEmpty();
    assertThat(replies(acceptor, new Message.Heartbeat(OLD, 9)))
        .containsExactly(provisional(new Message.HeartbeatAck(OLD, 9, Ballot.NONE), 2));
  }

  // Guards

  @Test
  void anIntactAcceptorStatesItsGuardOnlyInRepliesThatConcernGuardedSlots() {
    GatedAcceptor acceptor = acceptor(VotingRight.FULL);
    acceptor.guard(2);

    assertThat(replies(acceptor, new Message.Prepare(OLD, 2)))
        .containsExactly(provisional(new Message.Promise(OLD, 2, List.of(), 0, 1), 2));
    assertThat(replies(acceptor, new Message.Prepare(OLD, 3)))
        .containsExactly(new Message.Promise(OLD, 3, List.of(), 0, 1));
    assertThat(replies(acceptor, new Message.Heartbeat(OLD, 8)))
        .containsExactly(provisional(new Message.HeartbeatAck(OLD, 8, OLD), 2));
    assertThat(replies(acceptor, new Message.Accept(OLD, 2, value("v"))))
        .containsExactly(provisional(new Message.Accepted(OLD, 2), 2));
    assertThat(replies(acceptor, new Message.Heartbeat(OLD, 9)))
        .containsExactly(new Message.HeartbeatAck(OLD, 9, OLD));
    assertThat(replies(acceptor, new Message.Accept(OLD, 3, value("w"))))
        .containsExactly(new Message.Accepted(OLD, 3));
  }

  @Test
  void aCandidateWaitsForAVoteInEverySlotThatItsNodeHasHeardOfOrApplied() {
    List<Runnable> sources =
        List.of(
            () -> proposer.guard(1, now),
            () -> receive("p", new Message.Progress(2, 0, configuration)));
    for (Runnable source : sources) {
      campaign();
      source.run();
      receive("b", promise());
      receive("c", promise());
      assertThat(proposer.phase()).isEqualTo(Phase.CAMPAIGN);

      receive(
          "a",
          new Message.Promise(proposer.ballot(), 1, List.of(new Entry(1, OLD, value("v"))), 0, 1));
      assertThat(proposer.phase()).isEqualTo(Phase.LEADING);
    }
  }

  @Test
  void aLeaderStepsDownWhenItsNodeHearsOfASlotThatItRegardsAsFree() {
    lead();
    submit(1);
    receive("a", vote(1));
    receive("b", vote(1));
    proposer.guard(1, now);
    assertThat(proposer.phase()).isEqualTo(Phase.LEADING);

    proposer.guard(2, now);
    assertThat(proposer.phase()).isEqualTo(Phase.FOLLOWING);
  }

  // Companions

  @Test
  void aPromiseCountsOnlyWithItsCompanionsEvenIfAllAreProvisional() {
    campaign();
    receive("a", provisional(promise(), 0, "b", "c"));
    receive("b", provisional(promise(), 0, "a", "c"));
    assertThat(proposer.phase()).isEqualTo(Phase.CAMPAIGN);

    receive("c", provisional(promise(), 0, "a", "b"));
    assertThat(proposer.phase()).isEqualTo(Phase.LEADING);
  }

  @Test
  void aCompanionThatLacksItsOwnCompanionIsNoHelp() {
    configuration = configuration("a", "b", "c", "d", "e");
    campaign();
    receive("a", provisional(promise(), 0, "b"));
    receive("b", provisional(promise(), 0, "e"));
    receive("c", promise());
    receive("d", promise());

    assertThat(proposer.phase()).isEqualTo(Phase.CAMPAIGN);
  }

  @Test
  void aCampaignAsksAgainAndContinuesWhenTheCompanionsShrink() {
    campaign();
    receive("b", promise());
    receive("c", provisional(promise(), 0, "a", "b"));

    assertThat(receivers(pass(10), Message.Prepare.class)).containsExactly("a", "c");
    receive("c", provisional(promise(), 0, "b"));
    assertThat(proposer.phase()).isEqualTo(Phase.LEADING);
  }

  @Test
  void aCompanionMustHaveReportedTheSameSlots() {
    PiecewisePhase1 phase1 =
        new PiecewisePhase1(ballot(2, "p"), 1, configuration.quorums(), Effects.VALUES);
    Message.Promise all = new Message.Promise(phase1.ballot(), 1, List.of(), 0, 1);
    phase1.promise(new Voter("c", names("a", "b"), 0), all);
    phase1.promise(Voter.full("b"), all);
    phase1.promise(
        Voter.full("a"), new Message.Promise(phase1.ballot(), 1, List.of(entry(1, "v")), 2, 1));

    assertThat(phase1.take().isLast()).isFalse();
  }

  @Test
  void aSlotWaitsForTheCompanionsAndIsAskedForAgain() {
    lead();
    submit(1);
    receive("b", vote(1));
    assertThat(chosen(receive("c", provisional(vote(1), 0, "a", "b")))).isEmpty();

    assertThat(receivers(pass(10), Message.Accept.class)).containsExactly("a", "c");
    assertThat(chosen(receive("c", provisional(vote(1), 0, "b")))).containsExactly(1L);
  }

  @Test
  void aVoteOfAnEarlierProcessCountsButLiftsNoOtherCondition() {
    lead();
    submit(1);
    submit(2);
    receive("c", provisional(vote(2), 0, "a", "b"));
    receive("c", vote(1));
    receive("c", provisional(vote(1), 0, "a", "b"));

    assertThat(chosen(receive("b", vote(1)))).containsExactly(1L);
    assertThat(chosen(receive("b", vote(2)))).isEmpty();
  }

  @Test
  void aReadWaitsForTheCompanions() {
    lead();
    long nonce = read();
    receive("b", ack(nonce));

    assertThat(receive("c", provisional(ack(nonce), 0, "a", "b"))).isEmpty();
    assertThat(receivers(pass(10), Message.Heartbeat.class)).containsExactly("a", "c");
    assertThat(messages(receive("c", provisional(ack(nonce), 0, "b")), Message.ReadIndex.class))
        .hasSize(1);
  }

  @Test
  void contactWithAQuorumIncludesTheCompanions() {
    lead();
    hearFromBAndC(0, "b");
    assertThat(proposer.phase()).isEqualTo(Phase.LEADING);

    hearFromBAndC(0, "a", "b");
    assertThat(proposer.phase()).isNotEqualTo(Phase.LEADING);
  }

  // Slots that are chosen elsewhere

  @Test
  void phase1DoesNotCompleteWithoutAValueForEverySlotThatIsKnownToBeChosen() {
    assertThat(leadsWith(2, 1, entry(1, "v"))).as("the last slot is missing").isFalse();
    assertThat(leadsWith(2, 1, entry(2, "v"))).as("a gap").isFalse();
    assertThat(leadsWith(2, 1, entry(1, "v"), entry(2, "w"), entry(4, "x"))).isTrue();
    assertThat(leadsWith(2, 2, entry(2, "v"))).as("the gap is trimmed").isTrue();
    assertThat(leadsWith(9, 1, entry(1, "end 0"))).as("the rest is in later epochs").isTrue();
    assertThat(leadsWith(2, 1, entry(1, "end 0"), new Entry(2, ballot(2, "q"), value("v"))))
        .as("an overtaken change would become a no-op")
        .isFalse();
  }

  @Test
  void aLeaderThatRecoveredTheEndOfItsEpochIsNotDisturbedByLaterSlots() {
    leadsWith(9, 1, entry(1, "end 0"));
    receive("b", vote(1));

    assertThat(chosen(receive("c", provisional(vote(1), 9, "b")))).containsExactly(1L);
  }

  @Test
  void aQuorumThatDoesNotNeedTheAcceptorIsUnaffected() {
    campaign();
    receive("c", provisional(promise(), 9));
    receive("a", promise());
    receive("b", promise());
    submit(1);
    receive("c", provisional(vote(1), 9));
    receive("a", vote(1));

    assertThat(chosen(receive("b", vote(1)))).containsExactly(1L);
  }

  @Test
  void aVoteDoesNotCountForANewValueInASlotThatIsKnownToBeChosen() {
    lead();
    submit(1);
    receive("b", vote(1));

    assertThat(chosen(receive("c", provisional(vote(1), 1, "b")))).isEmpty();
  }

  @Test
  void aLeaderThatNeedsAnAcceptorWhichKnowsOfLaterSlotsStepsDown() {
    lead();
    hearFromBAndC(1, "b");

    assertThat(proposer.phase()).isNotEqualTo(Phase.LEADING);
  }

  @Test
  void aSoleVoterThatLearnsOfLaterSlotsStepsDownWithoutConfirmingARead() {
    configuration = configuration("a");
    campaign();
    receive("a", provisional(promise(), 0));

    List<Effect> effects = receive("a", provisional(ack(read()), 1));

    assertThat(messages(effects, Message.ReadIndex.class)).isEmpty();
    assertThat(events(effects, ProtocolEvent.SteppedDown.class)).hasSize(1);
  }

  @Test
  void aLeaderGivesUpRecoveringSlotsThatAProvisionalAcceptorIgnores() {
    leadsWith(0, 1, entry(1, "v"));
    hearFromBAndC(1, "b");
    assertThat(proposer.phase()).isEqualTo(Phase.LEADING);

    receive("p", new Message.Progress(2, 0, configuration));
    pass(20);
    assertThat(proposer.phase()).isNotEqualTo(Phase.LEADING);
  }

  private static Configuration configuration(String... acceptors) {
    return Configuration.first(Quorums.majority(List.of(acceptors)), List.of("p", "q"), List.of());
  }

  private static TreeSet<String> names(String... names) {
    return new TreeSet<>(List.of(names));
  }

  private static Message provisional(Message reply, long chosenElsewhere, String... companions) {
    return new Message.Provisional(names(companions), chosenElsewhere, reply);
  }

  private static Entry entry(long slot, String value) {
    return new Entry(slot, OLD, value(value));
  }

  private static List<Long> chosen(List<Effect> effects) {
    return messages(effects, Message.ChosenHere.class).stream()
        .map(Message.ChosenHere::slot)
        .toList();
  }

  private GatedAcceptor acceptor(VotingRight right) {
    return new GatedAcceptor(
        "c", configuration, right, Effects.SETTINGS, new MemoryAcceptorLog(), 0);
  }

  /** Returns the replies to a request, including those that wait for a write. */
  private static List<Message> replies(GatedAcceptor acceptor, Message request) {
    List<Effect> effects = new ArrayList<>(acceptor.receive("q", request, 0));
    Effects.only(effects, Effect.Persist.class).forEach(write -> effects.addAll(write.release()));
    effects.removeIf(effect -> effect instanceof Effect.Send send && send.role() == Role.LEARNER);
    return messages(effects, Message.class);
  }

  private void campaign() {
    proposer =
        new Proposer(
            "p",
            7,
            5,
            configuration,
            Effects.settings(2, 1, 1_000),
            () -> batches -> batches.get(0),
            Effects.VALUES,
            bound -> 0,
            now);
    receive("p", new Message.Progress(1, 0, configuration));
    proposer.persisted(persist(receive("q", new Message.Handover(Ballot.NONE))).id());
  }

  private void lead() {
    campaign();
    receive("a", promise());
    receive("b", promise());
  }

  /** Whether phase 1 completes with b's report and the promise of c, which has lost its votes. */
  private boolean leadsWith(long chosenElsewhere, long trimmedBelow, Entry... reported) {
    campaign();
    receive("c", provisional(promise(), chosenElsewhere, "b"));
    receive("b", new Message.Promise(proposer.ballot(), 1, List.of(reported), 0, trimmedBelow));
    return proposer.phase() == Phase.LEADING;
  }

  /** Lets more than the quorum timeout pass, while only b and the provisional c respond. */
  private void hearFromBAndC(long chosenElsewhere, String... companionsOfC) {
    for (int i = 0; i < 15; i++) {
      receive("b", ack(0));
      receive("c", provisional(ack(0), chosenElsewhere, companionsOfC));
      pass(10);
    }
  }

  private void submit(long id) {
    receive("gateway", new Message.Submit(1, id, value("v" + id)));
    proposer.flush(now);
  }

  /** Starts a round of reads, and returns its nonce. */
  private long read() {
    receive("gateway", new Message.ReadIndexRequest(1, 1));
    return messages(proposer.flush(now), Message.Heartbeat.class).get(0).nonce();
  }

  private Message promise() {
    return new Message.Promise(proposer.ballot(), 1, List.of(), 0, 1);
  }

  private Message vote(long slot) {
    return new Message.Accepted(proposer.ballot(), slot);
  }

  private Message ack(long nonce) {
    return new Message.HeartbeatAck(proposer.ballot(), nonce, proposer.ballot());
  }

  private List<Effect> receive(String from, Message message) {
    return proposer.receive(from, message, now);
  }

  private List<Effect> pass(long millis) {
    now += millis(millis);
    return proposer.tick(now);
  }
}
