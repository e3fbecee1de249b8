package synod.paxos.proposer;

import static org.assertj.core.api.Assertions.assertThat;
import static synod.paxos.Effects.ballot;
import static synod.paxos.Effects.messages;
import static synod.paxos.Effects.receivers;

import java.util.List;
import org.junit.jupiter.api.Test;
import synod.paxos.Ballot;
import synod.paxos.Effect;
import synod.paxos.Message;
import synod.paxos.Quorums;

class ReadRoundsTest {
  private static final Ballot MINE = ballot(9, "a");

  private final ReadRounds rounds = new ReadRounds(MINE, Quorums.majority(List.of("a", "b", "c")));

  @Test
  void theFirstRoundAsksEveryAcceptorWithItsOwnNonce() {
    request(1);

    List<Effect> questions = rounds.start(41, 7, 0, 100);

    assertThat(receivers(questions, Message.Heartbeat.class)).containsExactly("a", "b", "c");
    assertThat(messages(questions, Message.Heartbeat.class))
        .containsOnly(new Message.Heartbeat(MINE, 41));
  }

  @Test
  void aConfirmedRoundAnswersAllItsReadersWithTheIndexOfItsStart() {
    request(1);
    request(2);
    rounds.start(41, 7, 0, 100);

    assertThat(ack("a", 41, MINE)).isEmpty();
    assertThat(messages(ack("c", 41, ballot(3, "b")), Message.ReadIndex.class))
        .containsExactlyInAnyOrder(new Message.ReadIndex(1, 1, 7), new Message.ReadIndex(1, 2, 7));
    assertThat(rounds.isInFlight()).isFalse();
  }

  @Test
  void answersToAnEarlierRoundConfirmNothing() {
    request(1);
    rounds.start(41, 7, 0, 100);
    ack("a", 41, MINE);
    ack("b", 41, MINE);
    request(2);
    rounds.start(42, 8, 0, 200);

    assertThat(ack("a", 41, MINE)).isEmpty();
    assertThat(ack("b", 41, MINE)).isEmpty();
    assertThat(ack("c", 40, MINE)).isEmpty();
    assertThat(rounds.isInFlight()).isTrue();
  }

  @Test
  void votesOfThePreviousRoundAreForgotten() {
    request(1);
    rounds.start(41, 7, 0, 100);
    ack("a", 41, MINE);
    ack("b", 41, MINE);
    request(2);
    rounds.start(42, 8, 0, 200);

    assertThat(ack("c", 42, MINE)).isEmpty();
  }

  @Test
  void anAcceptorThatPromisedAHigherBallotDoesNotConfirm() {
    request(1);
    rounds.start(41, 7, 0, 100);

    ack("a", 41, MINE);
    assertThat(ack("b", 41, ballot(10, "b"))).isEmpty();
    assertThat(ack("c", 41, MINE)).isNotEmpty();
  }

  @Test
  void anAcceptorConfirmsOnceAndAnUnknownNodeNever() {
    request(1);
    rounds.start(41, 7, 0, 100);

    ack("a", 41, MINE);
    assertThat(ack("a", 41, MINE)).isEmpty();
    assertThat(ack("x", 41, MINE)).isEmpty();
  }

  @Test
  void theConfirmingAcceptorsMustIntersectEveryPhase1Quorum() {
    ReadRounds flexible = new ReadRounds(MINE, new Quorums(List.of("a", "b", "c", "d", "e"), 2, 4));
    flexible.request("g", new Message.ReadIndexRequest(1, 1));
    flexible.start(41, 7, 0, 100);

    for (String acceptor : List.of("a", "b", "c")) {
      assertThat(flexible.acknowledge(acceptor, new Message.HeartbeatAck(MINE, 41, MINE)))
          .isEmpty();
    }
    assertThat(flexible.acknowledge("d", new Message.HeartbeatAck(MINE, 41, MINE))).hasSize(1);
  }

  @Test
  void readsThatArriveDuringARoundWaitForTheNext() {
    request(1);
    rounds.start(41, 7, 0, 100);
    request(2);

    assertThat(rounds.wantsRound()).isFalse();
    ack("a", 41, MINE);
    assertThat(messages(ack("b", 41, MINE), Message.ReadIndex.class))
        .containsExactly(new Message.ReadIndex(1, 1, 7));
    assertThat(rounds.wantsRound()).isTrue();
  }

  @Test
  void theHeartbeatIsResentWithTheSameNonceToAcceptorsThatHaveNotAnswered() {
    request(1);
    rounds.start(41, 7, 0, 100);
    ack("b", 41, MINE);

    List<Effect> repeats = rounds.repeat(200);

    assertThat(receivers(repeats, Message.Heartbeat.class)).containsExactly("a", "c");
    assertThat(messages(repeats, Message.Heartbeat.class))
        .containsOnly(new Message.Heartbeat(MINE, 41));
    assertThat(rounds.repeatAt()).isEqualTo(200);
  }

  @Test
  void aLaterRoundAsksTheLastConfirmersAndTheOthersOnlyIfTheseAreSlow() {
    long delay = ReadRounds.ASK_ALL_AFTER;
    request(1);
    rounds.start(41, 7, 0, 10 * delay);
    ack("a", 41, MINE);
    ack("c", 41, MINE);
    request(2);

    assertThat(receivers(rounds.start(42, 7, 0, 10 * delay), Message.Heartbeat.class))
        .containsExactly("a", "c");
    ack("a", 42, MINE);
    assertThat(rounds.wakeUpAt()).isEqualTo(delay);
    assertThat(rounds.askOthers(delay - 1)).isEmpty();
    assertThat(receivers(rounds.askOthers(delay), Message.Heartbeat.class)).containsExactly("b");
    assertThat(rounds.wakeUpAt()).isEqualTo(10 * delay);
    assertThat(ack("b", 42, MINE)).hasSize(1);

    request(3);
    assertThat(receivers(rounds.start(43, 7, delay, 11 * delay), Message.Heartbeat.class))
        .containsExactly("a", "b");
  }

  private void request(long id) {
    rounds.request("g", new Message.ReadIndexRequest(1, id));
  }

  private List<Effect.Send> ack(String acceptor, long nonce, Ballot promised) {
    return rounds.acknowledge(acceptor, new Message.HeartbeatAck(MINE, nonce, promised));
  }
}
