package example;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static synod.actorkit.PaxosMessage.Kind.ACCEPT;
import static synod.actorkit.PaxosMessage.Kind.ACCEPTED;
import static synod.actorkit.PaxosMessage.Kind.PREPARE;
import static synod.actorkit.PaxosMessage.Kind.PROMISE;
import static synod.actorkit.PaxosMessage.Kind.REJECTED;

import akka.actor.testkit.typed.javadsl.TestProbe;
import org.junit.jupiter.api.Test;
import synod.actorkit.PaxosMessage;
import synod.actorkit.PaxosMessage.Ballot;
import synod.actorkit.PaxosTestKit;
import synod.actorkit.PaxosTestKit.Fault;
import synod.actorkit.PaxosTestKit.Role;

/** "Paxos Made Simple" §2.5: an acceptor must remember its promise, even if it fails. */
class AcceptorRestartTest {
  @Test
  void anAcceptorThatRestartsKeepsItsPromise() {
    PaxosTestKit.run(
        3,
        paxos -> {
          // n1 leads at ballot 1.n1. It proposes a value, but its request to n3 is delayed.
          Fault delay = paxos.hold(m -> m.is(ACCEPT) && m.isFrom("n1") && m.isTo("n3"));
          paxos.await(paxos.put("n1", "color", "red"));

          // n3 promises a higher ballot. It hears nothing else from that ballot's proposer.
          paxos.drop(m -> m.isFrom("n2") && m.isTo("n3") && !m.is(PREPARE));
          TestProbe<PaxosMessage> promises = paxos.observe(m -> m.is(PROMISE) && m.isFrom("n3"));
          paxos.campaign("n2");
          assertEquals(new Ballot(2, "n2"), promises.receiveMessage().ballot());

          // The acceptor fails, and recovers from its disk.
          paxos.stop("n3", Role.ACCEPTOR);
          paxos.restart("n3", Role.ACCEPTOR);

          // The old request finally arrives, and the acceptor refuses it.
          TestProbe<PaxosMessage> answers =
              paxos.observe(m -> m.isFrom("n3") && (m.is(ACCEPTED) || m.is(REJECTED)));
          delay.end();
          PaxosMessage answer = answers.receiveMessage();
          assertEquals(REJECTED, answer.kind());
          assertEquals(new Ballot(2, "n2"), answer.ballot());
        });
  }
}
