package synod.store.gateway;

import static org.assertj.core.api.Assertions.assertThat;

import java.util.List;
import org.junit.jupiter.api.Test;
import synod.paxos.Ballot;
import synod.paxos.Effect;
import synod.paxos.Message;
import synod.paxos.PaxosSettings;

class InterestTest {
  private static final long INTERVAL = PaxosSettings.INTEREST_INTERVAL.toNanos();

  private final GatewayContext context = new GatewayContext(1, GatewayTest.SETTINGS);
  private final Interest interest = new Interest(context, "here");

  private void follow(long round, String leader) {
    context.leader = new Ballot(0, round, leader, 1);
  }

  private static List<GatewayEffect> request(String leader, long applied) {
    return List.of(
        new GatewayEffect.Send(
            new Effect.ToProposer(leader, new Message.Progress(applied + 1, applied))));
  }

  private List<GatewayEffect> read(long now) {
    interest.progressed(new Message.Progress(8, 7));
    interest.clientWaits(now);
    return context.takeEffects();
  }

  private List<GatewayEffect> watch(long applied, long now) {
    interest.progressed(new Message.Progress(applied + 1, applied));
    interest.watched(now);
    return context.takeEffects();
  }

  @Test
  void readersAskEachOtherLeaderOnceInAnInterval() {
    assertThat(read(0)).isEmpty();

    follow(1, "a");
    assertThat(read(0)).isEqualTo(request("a", 7));
    assertThat(read(INTERVAL - 1)).isEmpty();
    assertThat(read(INTERVAL)).isEqualTo(request("a", 7));

    follow(2, "b");
    assertThat(read(INTERVAL)).isEqualTo(request("b", 7));
    follow(3, "here");
    assertThat(read(INTERVAL)).isEmpty();
  }

  @Test
  void readersDoNotSpeakForALearnerThatHasStoppedReporting() {
    follow(1, "a");
    assertThat(read(0)).isEqualTo(request("a", 7));

    interest.clientWaits(INTERVAL);
    follow(2, "b");
    interest.clientWaits(2 * INTERVAL);

    assertThat(context.takeEffects()).isEmpty();
    assertThat(read(2 * INTERVAL)).isEqualTo(request("b", 7));
  }

  @Test
  void aWatchAsksOnlyWhileTheLogGrows() {
    follow(1, "a");

    assertThat(watch(7, 0)).isEqualTo(request("a", 7));
    assertThat(watch(7, INTERVAL)).isEmpty();
    assertThat(watch(8, INTERVAL)).isEqualTo(request("a", 8));
  }
}
