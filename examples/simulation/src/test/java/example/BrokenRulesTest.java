package example;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static synod.actorkit.PaxosMessage.Kind.ACCEPT;

import java.util.List;
import java.util.Optional;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.ValueSource;
import synod.actorkit.PaxosTestKit;
import synod.actorkit.PaxosTestKit.Fault;

/**
 * The solutions to exercises 7 to 10 of docs/learn/course.md. Each schedule runs twice: it gets two
 * values chosen if the rule is broken, and is harmless otherwise.
 */
class BrokenRulesTest {
  private static final List<String> ONE_VALUE = List.of("color=red");
  private static final List<String> TWO_VALUES = List.of("color=red", "shape=round");

  @ParameterizedTest
  @ValueSource(booleans = {true, false})
  void aProposerMustAdoptTheReportedVotes(boolean isBroken) {
    PaxosTestKit.run(
        3,
        paxos -> {
          // n1 and n3 choose red. Only n1 learns that, and then it crashes.
          paxos.drop(m -> m.isFrom("n1") && !m.isTo("n1") && !(m.is(ACCEPT) && m.isTo("n3")));
          long slot = paxos.await(paxos.put("n1", "color", "red"));
          paxos.crash("n1");

          // The promise of n3 reports red.
          if (isBroken) {
            paxos.breakRule().ignoreReportedVotes("n2");
          }
          paxos.campaign("n2");
          paxos.await(paxos.put("n2", "shape", "round"));

          assertEquals(isBroken ? TWO_VALUES : ONE_VALUE, paxos.chosenIn(slot));
          assertEquals(
              isBroken ? Optional.empty() : Optional.of("red"),
              paxos.await(paxos.get("n2", "color")));
        });
  }

  @ParameterizedTest
  @ValueSource(booleans = {true, false})
  void anAcceptorMustRememberItsVotes(boolean isBroken) {
    PaxosTestKit.run(
        3,
        paxos -> {
          // n1 and n3 choose red. Only n1 learns that, and then it crashes.
          paxos.drop(m -> m.isFrom("n1") && !m.isTo("n1") && !(m.is(ACCEPT) && m.isTo("n3")));
          long slot = paxos.await(paxos.put("n1", "color", "red"));
          paxos.crash("n1");

          // n3 is the only acceptor that is in both the old and the new quorum.
          if (isBroken) {
            paxos.breakRule().forgetVotes("n3");
          }
          paxos.campaign("n2");
          paxos.await(paxos.put("n2", "shape", "round"));

          assertEquals(isBroken ? TWO_VALUES : ONE_VALUE, paxos.chosenIn(slot));
        });
  }

  @ParameterizedTest
  @ValueSource(booleans = {true, false})
  void anAcceptorMustRememberItsPromise(boolean isBroken) {
    PaxosTestKit.run(
        3,
        paxos -> {
          // n1 votes for red, and its request to n3 is slow. Nothing else from or to n1 arrives.
          Fault slowN1 = paxos.hold(m -> m.is(ACCEPT) && m.isFrom("n1") && m.isTo("n3"));
          paxos.partition("n1");
          var proposals = paxos.observe(m -> m.is(ACCEPT) && m.isFrom("n1"));
          paxos.put("n1", "color", "red");
          long slot = proposals.receiveMessage().slot();

          // n2 and n3 promise ballot 2 and report nothing. The proposals of n2 are slow too.
          Fault slowN2 = paxos.hold(m -> m.is(ACCEPT) && m.isFrom("n2"));
          paxos.campaign("n2");
          paxos.put("n2", "shape", "round");

          // Only its promise keeps n3 from voting for both leaders.
          if (isBroken) {
            paxos.breakRule().forgetPromise("n3");
          }
          slowN1.end();
          slowN2.end();

          assertEquals(isBroken ? TWO_VALUES : List.of("shape=round"), paxos.chosenIn(slot));
        });
  }

  @ParameterizedTest
  @ValueSource(booleans = {true, false})
  void quorumsMustIntersect(boolean isBroken) {
    PaxosTestKit.run(
        4,
        paxos -> {
          if (isBroken) {
            paxos.breakRule().shrinkQuorums(2);
          }
          var proposals = paxos.observe(m -> m.is(ACCEPT) && m.isFrom("n1"));
          paxos.partition("n1", "n2");

          // Each half believes that it is a quorum.
          paxos.put("n1", "color", "red");
          paxos.campaign("n3");
          paxos.put("n3", "color", "blue");

          long slot = proposals.receiveMessage().slot();
          assertEquals(
              isBroken ? List.of("color=red", "color=blue") : List.of(), paxos.chosenIn(slot));
          assertEquals(
              isBroken ? Optional.of("red") : Optional.empty(), paxos.valueAt("n1", "color"));
          assertEquals(
              isBroken ? Optional.of("blue") : Optional.empty(), paxos.valueAt("n3", "color"));
        });
  }
}
