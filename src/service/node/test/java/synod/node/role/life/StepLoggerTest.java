package synod.node.role.life;

import static org.assertj.core.api.Assertions.assertThat;

import ch.qos.logback.classic.Level;
import java.util.List;
import org.junit.jupiter.api.Test;
import synod.logging.Log;
import synod.model.internal.Command;
import synod.model.internal.SessionId;
import synod.paxos.Ballot;
import synod.paxos.Effect;
import synod.paxos.Entry;
import synod.paxos.Message;
import synod.paxos.ProtocolEvent;
import synod.store.log.BatchCodec;
import synod.store.log.EntryCodec;
import synod.store.log.SessionCommand;
import synod.testsupport.CapturedLog;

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

  @Test
  void aFollowerSaysHowItHasLearnedAWriteWithoutANotice() {
    Command put = new Command.Put(new byte[] {'k'}, new byte[1], Command.Condition.NONE, false);
    SessionCommand write = new SessionCommand(1, new SessionId(1, 0), 1, 0, put);
    byte[] value = EntryCodec.encode(0, List.of(BatchCodec.encode(0, "n2", List.of(write))));
    Entry entry = new Entry(4, new Ballot(1, "n1", 0), value);
    Effect learned = new Effect.Publish(new ProtocolEvent.VotesCounted(entry));

    assertThat(
            CapturedLog.during(Log.VERBOSE, Level.DEBUG, () -> new StepLogger("n2").log(learned)))
        .containsExactly(
            "n2 learns that PUT k is chosen in slot 4 at 1.n1, by counting the votes itself");
    assertThat(
            CapturedLog.during(Log.VERBOSE, Level.DEBUG, () -> new StepLogger("n1").log(learned)))
        .as("the leader's proposer reports the slot")
        .isEmpty();
  }
}
