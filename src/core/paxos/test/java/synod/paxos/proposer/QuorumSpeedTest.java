package synod.paxos.proposer;

import static org.assertj.core.api.Assertions.assertThat;
import static synod.paxos.Effects.millis;

import java.util.HashSet;
import java.util.List;
import java.util.Set;
import org.junit.jupiter.api.Test;
import synod.paxos.Quorums;

class QuorumSpeedTest {
  private static final long INTERVAL = millis(100);

  private final QuorumSpeed speed = new QuorumSpeed(Quorums.majority(List.of("a", "b", "c")));
  private final Set<String> silent = new HashSet<>();
  private long now;
  private long nonce;

  /** Sends heartbeats, which the leader's own acceptor answers at once, and b and c later. */
  private void run(long duration, long millisOfB, long millisOfC) {
    for (long end = now + duration; now < end; now += INTERVAL) {
      speed.heartbeatSent(++nonce, silent::contains, now);
      speed.acknowledged("a", nonce, now);
      speed.acknowledged("b", nonce, now + millis(millisOfB));
      speed.acknowledged("c", nonce, now + millis(millisOfC));
    }
  }

  /** Like {@link #run}, with round trips that vary between the given time and five times that. */
  private void runBusy(long duration, long millis) {
    for (int i = 0; i < duration / INTERVAL; i++) {
      run(INTERVAL, millis * (1 + i % 5), millis * (1 + i % 5));
    }
  }

  private boolean isQuickAfterASlotOf(long duration) {
    speed.chosen(millis(duration), now);
    return speed.isQuick(now);
  }

  @Test
  void aBusyClusterOnAFastNetworkStaysQuick() {
    run(INTERVAL, 1, 1);

    runBusy(QuorumSpeed.WINDOW, 4);

    assertThat(speed.shortestRoundTrip()).isEqualTo(millis(1));
    assertThat(isQuickAfterASlotOf(25)).isTrue();
  }

  @Test
  void slowDisksAreNotQuick() {
    run(3 * INTERVAL, 1, 1);

    assertThat(isQuickAfterASlotOf(20)).isFalse();
  }

  @Test
  void aBusyNetworkThatStaysSlowIsNoticedAfterTheWindow() {
    run(INTERVAL, 1, 1);

    runBusy(2 * QuorumSpeed.WINDOW + INTERVAL, 20);

    assertThat(speed.shortestRoundTrip()).isEqualTo(millis(20));
  }

  @Test
  void aSteadyDelayIsNoticedWithinTwoSeconds() {
    run(INTERVAL, 1, 1);

    run(millis(2_000), 20, 30);

    assertThat(speed.shortestRoundTrip()).isEqualTo(millis(20));
    assertThat(isQuickAfterASlotOf(21)).isFalse();
  }

  @Test
  void theLossOfANearAcceptorIsNoticedAtOnce() {
    run(3 * INTERVAL, 1, 30);
    assertThat(speed.shortestRoundTrip()).isEqualTo(millis(1));

    silent.add("b");
    run(INTERVAL, 1, 30);

    assertThat(speed.shortestRoundTrip()).isEqualTo(millis(30));
  }
}
