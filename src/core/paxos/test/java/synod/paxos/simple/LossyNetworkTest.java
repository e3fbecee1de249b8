package synod.paxos.simple;

import static java.nio.charset.StandardCharsets.UTF_8;
import static org.assertj.core.api.Assertions.assertThat;

import java.util.ArrayList;
import java.util.Arrays;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.Random;
import org.junit.jupiter.api.Test;
import synod.paxos.Ballot;
import synod.paxos.DurableRecord;
import synod.paxos.Effects;
import synod.paxos.Entry;
import synod.paxos.Message;
import synod.paxos.Quorums;
import synod.paxos.Seeds;

/**
 * Runs the paper's four classes without any extension. Proposers compete and acceptors restart, on
 * a network that loses, duplicates and reorders messages ("Paxos Made Simple" §2.1).
 */
class LossyNetworkTest {
  private static final List<String> NAMES = List.of("a", "b", "c");
  private static final Quorums QUORUMS = Quorums.majority(NAMES);
  private static final int RUNS = 500;

  private record Packet(Node from, Node to, Message message) {}

  private final List<Node> nodes = new ArrayList<>();
  private final List<Packet> network = new ArrayList<>();

  /** §2.1 and §3: Only a single value is chosen in a slot, and only that value is learned. */
  @Test
  void allLearnersApplyTheSameValuesInTheSameOrder() {
    int compared = 0;
    for (int run = 0; run < RUNS; run++) {
      run(new Random(Seeds.FIRST + run));
      for (Node one : nodes) {
        Node other = nodes.get((nodes.indexOf(one) + 1) % nodes.size());
        int common = Math.min(one.log.size(), other.log.size());
        for (int i = 0; i < common; i++) {
          if (!Arrays.equals(one.log.get(i).value(), other.log.get(i).value())) {
            throw new AssertionError(
                String.format(
                    "In run %d, two learners disagree about slot %d:%n  %s%n  %s",
                    run, i + 1, one.describe(i), other.describe(i)));
          }
        }
        compared += common;
      }
    }
    assertThat(compared).as("slots that two learners have applied").isGreaterThan(10 * RUNS);
  }

  private void run(Random random) {
    nodes.clear();
    network.clear();
    NAMES.forEach(name -> nodes.add(new Node(name)));
    for (int step = 0; step < 2_000; step++) {
      Node node = nodes.get(random.nextInt(nodes.size()));
      int percent = random.nextInt(100);
      if (percent < 1) {
        node.campaign();
      } else if (percent < 2) {
        node.restartAcceptor();
      } else if (percent < 6) {
        node.propose("value " + step);
      } else if (!network.isEmpty()) {
        int index = random.nextInt(network.size());
        boolean isDuplicated = percent < 15;
        boolean isLost = percent >= 90;
        Packet packet = isDuplicated ? network.get(index) : network.remove(index);
        if (!isLost) {
          packet.to.receive(packet.from, packet.message);
        }
      }
    }
  }

  /** A server that plays all three roles (§3). */
  private final class Node {
    private final String name;
    private final List<DurableRecord> disk = new ArrayList<>();
    private final List<Entry> log = new ArrayList<>();
    private final Learner learner = new Learner(0, new HashMap<>());
    private final Map<Long, Phase2.Proposal> proposals = new HashMap<>();
    private Acceptor acceptor = new Acceptor(Ballot.NONE, new MemoryVotes());
    private Ballot ballot = Ballot.NONE;
    private Phase1 phase1;
    private Phase2 phase2;

    Node(String name) {
      this.name = name;
    }

    String describe(int index) {
      Entry entry = log.get(index);
      String value = entry.value().length == 0 ? "a no-op" : new String(entry.value(), UTF_8);
      return String.format(
          "%s has applied %s, from a vote in slot %d at ballot %s",
          name, value, entry.slot(), entry.ballot());
    }

    void campaign() {
      ballot = new Ballot(Math.max(ballot.round(), acceptor.promised().round()) + 1, name, 0);
      phase1 = new Phase1(ballot, learner.applied() + 1, QUORUMS);
      phase2 = null;
      proposals.clear();
      broadcast(phase1.prepare());
    }

    void propose(String value) {
      if (phase2 != null) {
        send(phase2.proposeNew(Effects.value(value)));
      }
    }

    /** The new acceptor knows only the records that its predecessors have returned. */
    void restartAcceptor() {
      Ballot promised = Ballot.NONE;
      MemoryVotes votes = new MemoryVotes();
      for (DurableRecord record : disk) {
        if (record instanceof DurableRecord.Promised promise) {
          promised = promise.ballot();
        } else if (record instanceof DurableRecord.Accepted vote) {
          votes.put(vote.entry());
        }
      }
      acceptor = new Acceptor(promised, votes);
    }

    void receive(Node from, Message message) {
      if (message instanceof Message.Prepare prepare) {
        respond(from, acceptor.prepare(prepare));
      } else if (message instanceof Message.Accept accept) {
        respond(from, acceptor.accept(accept));
      } else if (message instanceof Message.Promise promise) {
        promised(from, promise);
      } else if (message instanceof Message.Accepted vote) {
        Phase2.Proposal proposal = proposals.get(vote.slot());
        if (proposal != null && phase2.accepted(proposal, from.name, vote)) {
          broadcast(phase2.announcement());
        }
      } else if (message instanceof Message.Chosen slots) {
        learner.announced(slots);
      }
      for (Optional<Entry> next = learner.next(); next.isPresent(); next = learner.next()) {
        log.add(next.get());
      }
    }

    private void respond(Node proposer, Acceptor.Response response) {
      for (DurableRecord record : response.records()) {
        disk.add(record);
        if (record instanceof DurableRecord.Accepted vote) {
          learner.accepted(vote.entry());
        }
      }
      network.add(new Packet(this, proposer, response.reply()));
    }

    private void promised(Node from, Message.Promise promise) {
      if (phase2 == null && phase1.promised(from.name, promise) && phase1.hasQuorum()) {
        phase2 = new Phase2(phase1.result(), QUORUMS);
        while (phase2.isRecovering()) {
          send(phase2.proposeReported());
        }
      }
    }

    private void send(Phase2.Proposal proposal) {
      proposals.put(proposal.request().slot(), proposal);
      broadcast(proposal.request());
    }

    private void broadcast(Message message) {
      nodes.forEach(to -> network.add(new Packet(this, to, message)));
    }
  }
}
