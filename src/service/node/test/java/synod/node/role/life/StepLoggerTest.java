package synod.node.role.life;

import static org.assertj.core.api.Assertions.assertThat;

import ch.qos.logback.classic.Level;
import java.util.List;
import org.junit.jupiter.api.Test;
import synod.log.Log;
import synod.node.CapturedLog;
import synod.paxos.Ballot;
import synod.paxos.Effect;
import synod.paxos.Message;

class StepLoggerTest {
  @Test
  void aPromiseNamesTheSlotsThatItCoversAndIsMarkedIfItIsRepeated() {
    StepLogger steps = new StepLogger("n1");
    Effect promise =
        new Effect.ToProposer(
            "n3", new Message.Promise(new Ballot(3, "n3", 0), 87, List.of(), 0, 1));

    assertThat(
            CapturedLog.during(
                Log.VERBOSE, Level.DEBUG, () -> List.of(promise, promise).forEach(steps::log)))
        .containsExactly(
            "n1 promises 3.n3 and reports no vote from slot 87 on",
            "n1 promises 3.n3 again and reports no vote from slot 87 on");
  }
}
