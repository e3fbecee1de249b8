package example;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertFalse;
import static org.junit.jupiter.api.Assertions.assertTrue;
import static synod.actorkit.PaxosMessage.Kind.ACCEPT;
import static synod.actorkit.PaxosMessage.Kind.REJECTED;

import akka.actor.testkit.typed.javadsl.TestProbe;
import java.util.Optional;
import java.util.concurrent.CompletableFuture;
import org.junit.jupiter.api.Test;
import synod.actorkit.PaxosMessage;
import synod.actorkit.PaxosMessage.Ballot;
import synod.actorkit.PaxosTestKit;
import synod.actorkit.PaxosTestKit.Fault;

/** "Paxos Made Simple" §2.4: proposers can preempt each other, which delays them but is safe. */
class DuelTest {
  @Test
  void twoProposersPreemptEachOtherUntilOneIsLeftAlone() {
    PaxosTestKit.run(
        3,
        paxos -> {
          // n1 leads at ballot 1.n1. Its proposal is slow, and n2 completes phase 1 meanwhile.
          Fault slowN1 = paxos.hold(m -> m.is(ACCEPT) && m.isFrom("n1"));
          Fault slowN2 = paxos.hold(m -> m.is(ACCEPT) && m.isFrom("n2"));
          TestProbe<PaxosMessage> toN1 = paxos.observe(m -> m.is(REJECTED) && m.isTo("n1"));
          CompletableFuture<Long> red = paxos.put("n1", "color", "red");
          paxos.campaign("n2");
          slowN1.end();
          assertEquals(new Ballot(2, "n2"), toN1.receiveMessage().ballot());
          assertFalse(red.isDone());

          // Now the proposal of n2 is slow, and n1 returns with a higher ballot.
          TestProbe<PaxosMessage> toN2 = paxos.observe(m -> m.is(REJECTED) && m.isTo("n2"));
          CompletableFuture<Long> blue = paxos.put("n2", "color", "blue");
          paxos.campaign("n1");
          slowN2.end();
          assertEquals(new Ballot(3, "n1"), toN2.receiveMessage().ballot());

          // Nobody preempts n1 again. The gateways retry, and all replicas apply the same order.
          paxos.await(red);
          paxos.await(blue);
          assertTrue(paxos.isLeader("n1"));
          Optional<String> color = paxos.valueAt("n1", "color");
          assertTrue(color.isPresent());
          assertEquals(color, paxos.valueAt("n2", "color"));
          assertEquals(color, paxos.valueAt("n3", "color"));
        });
  }
}
