package synod.teaching.demo;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;
import static synod.teaching.demo.JournaledCluster.NAMES;
import static synod.teaching.demo.JournaledCluster.QUORUMS;

import java.io.IOException;
import java.util.ArrayList;
import java.util.Comparator;
import java.util.List;
import java.util.Set;
import java.util.SplittableRandom;
import java.util.function.BiConsumer;
import org.junit.jupiter.api.Test;
import synod.node.health.NodeEvent;
import synod.paxos.Ballot;
import synod.paxos.Entry;
import synod.paxos.ProtocolEvent;
import synod.paxos.Quorums;
import synod.paxos.Role;

/** Checks the narration of simulated runs against the rules of Paxos. */
class NarrationTest {
  private static final int SEEDS = 60;
  private static final int MILLIS = 4_000;

  /** How the events that a poll finds in the journals reach the narrator. */
  private enum Order {
    CAUSE,
    POLL,
    CLOCK
  }

  @Test
  void theNarrationObeysPaxosHoweverLateTheJournalsAndWrongTheClocksAre() throws IOException {
    List<String> all = new ArrayList<>();
    for (int seed = 0; seed < SEEDS; seed++) {
      List<String> lines = narrate(seed, Order.CAUSE);
      NarrationRules.check("seed " + seed, lines);
      assertThat(lines).as("seed %d", seed).anyMatch(line -> line.contains(" leads at "));
      all.addAll(lines);
    }
    for (String hardCase :
        List.of(
            "voted before stopping",
            "promised before stopping",
            "sent before n",
            "proposes PUT key",
            "which is not a quorum",
            "competing with",
            "gives up ballot")) {
      assertThat(all.stream().filter(line -> line.contains(hardCase)).count())
          .as(hardCase)
          .isPositive();
    }
  }

  @Test
  void aNarrationInTheOrderOfPollingBreaksTheRules() {
    assertThatThrownBy(() -> NarrationRules.check("seed 0", narrate(0, Order.POLL)))
        .isInstanceOf(AssertionError.class);
  }

  @Test
  void aNarrationInTheOrderOfTheClocksBreaksTheRules() {
    assertThatThrownBy(() -> NarrationRules.check("seed 0", narrate(0, Order.CLOCK)))
        .isInstanceOf(AssertionError.class);
  }

  @Test
  void aVoteThatIsReportedBeforeItsAcceptorReturnsBreaksTheRules() {
    List<String> lines =
        List.of(
            "n3 sends prepare with ballot 1.n3 for all slots from 1 on",
            "n3, n4, n5 promise 1.n3 and report no vote in those slots",
            "n3 leads at 1.n3 with the promises of n3, n4, n5",
            "n4's acceptor stops; 4 of 5 are up",
            "n3, n4, n5 accept PUT key in slot 134 at 1.n3");

    assertThatThrownBy(() -> NarrationRules.check("the sample", lines))
        .hasMessageContaining("an acceptor answers only while it is up");
  }

  @Test
  void aSlotThatOnlyAFollowerHasLearnedHasAQuorumOnceItsBallotHasEnded() {
    Narrator narrator =
        new Narrator(Quorums.majority(List.of("n1", "n2", "n3")), (tone, text) -> {});
    BiConsumer<String, ProtocolEvent> at =
        (node, event) ->
            narrator.narrate(new Observed(0, new NodeEvent.Protocol(node, Role.PROPOSER, event)));
    Ballot ballot = new Ballot(1, "n1", 0);
    Entry entry = new Entry(7, ballot, Entry.NO_OP);
    at.accept("n1", new ProtocolEvent.CampaignStarted(ballot, 7, "a test"));
    at.accept("n1", new ProtocolEvent.EntryAccepted(entry));
    at.accept("n2", new ProtocolEvent.EntryAccepted(entry));
    at.accept("n2", new ProtocolEvent.VotesCounted(entry));
    assertThat(narrator.choice(7)).isEmpty();

    at.accept("n1", new ProtocolEvent.SteppedDown(ballot, "a test"));
    assertThat(narrator.choice(7)).contains(new Narrator.Choice(7, ballot, Set.of("n1", "n2")));
  }

  /** Runs a cluster, polls its journals at random times, and follows one write after another. */
  private static List<String> narrate(int seed, Order order) throws IOException {
    SplittableRandom random = new SplittableRandom(seed);
    JournaledCluster cluster = new JournaledCluster(random, seed % 2 == 0 ? 100 : 0);
    List<String> lines = new ArrayList<>();
    Narrator narrator = new Narrator(QUORUMS, (tone, text) -> lines.add(text));
    CausalOrder causal = new CausalOrder(NAMES);
    List<Observed> polled = new ArrayList<>();
    long write = 1;
    narrator.follow("PUT key1");
    for (int millis = 0; millis < MILLIS; millis++) {
      if (millis % 40 == 0) {
        cluster.submit(write, "key" + write);
      }
      cluster.step();
      for (JournaledCluster.Node node : cluster.nodes) {
        if (random.nextInt(30) == 0) {
          while (!node.journal.isEmpty()) {
            polled.add(Observed.parse(node.journal.remove().line()));
          }
          causal.advance(node.name, node.micros());
        }
      }
      if (order == Order.CLOCK) {
        continue;
      }
      int said = lines.size();
      polled.forEach(order == Order.CAUSE ? causal::add : narrator::narrate);
      polled.clear();
      for (var next = causal.next(); next.isPresent(); next = causal.next()) {
        narrator.narrate(next.get());
      }
      if (lines.subList(said, lines.size()).stream().anyMatch(line -> line.contains(" learns "))) {
        narrator.follow("PUT key" + ++write);
      }
    }
    polled.stream().sorted(Comparator.comparingLong(Observed::micros)).forEach(narrator::narrate);
    narrator.flush();
    return lines;
  }
}
