package example;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertTrue;
import static synod.actorkit.PaxosMessage.Kind.ACCEPT;
import static synod.actorkit.PaxosMessage.Kind.ACCEPTED;
import static synod.actorkit.PaxosMessage.Kind.PROMISE;

import akka.actor.testkit.typed.javadsl.TestProbe;
import java.util.Map;
import java.util.Optional;
import org.junit.jupiter.api.Test;
import synod.actorkit.PaxosMessage;
import synod.actorkit.PaxosTestKit;
import synod.actorkit.PaxosTestKit.Role;

/** "Paxos Made Simple" §2.2, rule P2c: a new leader proposes the value that a promise reports. */
class NewLeaderTest {
  @Test
  void aNewLeaderCompletesAValueThatWasAcceptedButNotLearned() {
    PaxosTestKit.run(
        5,
        paxos -> {
          // The acceptors vote for a value, but the leader n1 never receives their votes.
          paxos.drop(m -> m.is(ACCEPTED) && m.isTo("n1"));
          TestProbe<PaxosMessage> proposals =
              paxos.observe(m -> m.is(ACCEPT) && m.isTo("n3") && m.writes().containsKey("capital"));
          paxos.put("n1", "capital", "Lima");
          PaxosMessage first = proposals.receiveMessage();
          assertEquals(Optional.empty(), paxos.valueAt("n3", "capital"));

          // The gateway stops too, so that nobody submits the write again.
          TestProbe<PaxosMessage> promises = paxos.observe(m -> m.is(PROMISE) && m.isFrom("n3"));
          paxos.stop("n1", Role.GATEWAY);
          paxos.stop("n1", Role.PROPOSER);
          paxos.runUntil(() -> paxos.valueAt("n3", "capital").isPresent());

          // The new leader found the value in the promises, and proposed it in the same slot.
          assertEquals(Map.of("capital", "Lima"), promises.receiveMessage().writes());
          PaxosMessage second = proposals.receiveMessage();
          assertTrue(second.ballot().compareTo(first.ballot()) > 0);
          assertEquals(first.slot(), second.slot());
          assertEquals(Optional.of("Lima"), paxos.valueAt("n3", "capital"));
        });
  }
}
