package synod.paxos.proposer;

import static org.assertj.core.api.Assertions.assertThat;
import static synod.paxos.Effects.messages;
import static synod.paxos.Effects.millis;
import static synod.paxos.Effects.persist;
import static synod.paxos.Effects.value;

import java.util.List;
import java.util.Set;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Test;
import synod.paxos.Configuration;
import synod.paxos.Effect;
import synod.paxos.Effects;
import synod.paxos.Message;
import synod.paxos.Quorums;
import synod.paxos.proposer.Proposer.Phase;

/** Tests the clock of a leader whose only acceptor always answers heartbeats. */
class PausingLeaderClockTest {
  private static final long GRACE = PausingLeaderClock.GRACE.toNanos();
  private static final Configuration ALONE =
      Configuration.first(Quorums.majority(List.of("a")), Set.of("a"), Set.of("a"));

  private long now = -millis(1_000);
  private final Proposer leader =
      new Proposer(
          "a",
          1,
          0,
          ALONE,
          Effects.SETTINGS,
          () -> batches -> batches.get(0),
          Effects.VALUES,
          bound -> 0,
          now);
  private long start;
  private long submitted;

  @BeforeEach
  void elect() {
    leader.receive("a", new Message.Progress(1, 0, ALONE), now);
    List<Effect> campaign = leader.receive("a", new Message.Handover(leader.leader(), 0), now);
    leader.persisted(persist(campaign).id());
    leader.receive("a", new Message.Promise(leader.ballot(), 1, List.of(), 0, 1), now);
    assertThat(leader.phase()).isEqualTo(Phase.LEADING);
    start = leader.clock().read(now);
  }

  @Test
  void itRunsWhileTheLeaderIsIdle() {
    pass(8_000);

    assertThat(counted()).isEqualTo(millis(8_000));
  }

  @Test
  void itRunsWhileSlotsAreChosenEvenIfOneIsAlwaysInFlight() {
    propose();
    for (int slot = 1; slot <= 20; slot++) {
      propose();
      pass(400);
      vote(slot);
    }

    assertThat(counted()).isEqualTo(millis(8_000));
  }

  @Test
  void itStopsWhileNoSlotIsChosenAndNeverCatchesUp() {
    propose();
    pass(8_000);
    assertThat(counted()).isEqualTo(GRACE);

    vote(1);
    pass(3_000);
    assertThat(counted()).isEqualTo(GRACE + millis(3_000));
  }

  @Test
  void aSlotThatIsChosenAfterAGapIsNoProgress() {
    propose();
    propose();
    pass(4_000);
    vote(2);
    pass(4_000);

    assertThat(counted()).isEqualTo(GRACE);
  }

  @Test
  void itStopsWhileTheProcessIsPaused() {
    now += millis(8_000);
    leader.tick(now);

    assertThat(counted()).isEqualTo(GRACE);
  }

  private long counted() {
    return leader.clock().read(now) - start;
  }

  private void propose() {
    leader.receive("g", new Message.Submit(1, ++submitted, value("x")), now);
    leader.flush(now);
  }

  private void vote(long slot) {
    leader.receive("a", new Message.Accepted(leader.ballot(), slot), now);
  }

  private void pass(long millis) {
    long end = now + millis(millis);
    while (leader.wakeUpAt() <= end) {
      now = Math.max(now, leader.wakeUpAt());
      for (Message.Heartbeat beat : messages(leader.tick(now), Message.Heartbeat.class)) {
        leader.receive(
            "a", new Message.HeartbeatAck(beat.ballot(), beat.nonce(), beat.ballot()), now);
      }
    }
    now = end;
  }
}
