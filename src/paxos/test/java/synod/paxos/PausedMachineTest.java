package synod.paxos;

import static org.assertj.core.api.Assertions.assertThat;
import static synod.paxos.Effects.millis;

import java.time.Duration;
import java.util.ArrayDeque;
import java.util.ArrayList;
import java.util.Deque;
import java.util.List;
import java.util.Set;
import java.util.SplittableRandom;
import java.util.function.LongConsumer;
import org.junit.jupiter.api.Test;
import synod.paxos.acceptor.Acceptor;
import synod.paxos.acceptor.MemoryAcceptorLog;
import synod.paxos.proposer.Proposer;

/**
 * Three nodes that are paused together, as when a virtual machine or its host freezes. Time
 * advances in steps of one millisecond, which is also the latency of a message. After a pause,
 * every role checks the clock before it reads its messages.
 */
class PausedMachineTest {
  private static final PaxosSettings SETTINGS =
      new PaxosSettings(
          Duration.ofMillis(70),
          Duration.ofMillis(200),
          Duration.ofMillis(400),
          Duration.ofMillis(100),
          2,
          100,
          1_000);

  private final List<Node> nodes = new ArrayList<>();
  private Deque<Sent> network = new ArrayDeque<>();
  private long now;

  private record Sent(String from, Effect.Send message) {}

  private final class Node {
    private final String name;
    private final MemoryAcceptorLog disk = new MemoryAcceptorLog();
    private final Configuration configuration;
    private final Acceptor acceptor;
    private final Proposer proposer;

    Node(String name, Set<String> all, SplittableRandom random) {
      this.name = name;
      Quorums quorums = Quorums.majority(List.copyOf(all));
      configuration = Configuration.first(quorums, all, all);
      acceptor = new Acceptor(name, false, SETTINGS, disk, now);
      acceptor.enter(configuration, true);
      proposer =
          new Proposer(
              name,
              1,
              0,
              configuration,
              SETTINGS,
              () -> batches -> batches.get(0),
              Effects.VALUES,
              random::nextLong,
              now);
    }

    void tick() {
      if (proposer.wakeUpAt() <= now) {
        execute(proposer.tick(now), proposer::persisted);
      }
    }

    void receive(String from, Effect.Send sent) {
      switch (sent.role()) {
        case ACCEPTOR -> execute(acceptor.receive(from, sent.message(), now), acceptor::persisted);
        case PROPOSER -> execute(proposer.receive(from, sent.message(), now), proposer::persisted);
        case LEARNER -> {
          if (sent.message() instanceof Message.ProgressQuery) {
            Message progress = new Message.Progress(1, 0, configuration);
            network.add(new Sent(name, new Effect.Send(from, Role.PROPOSER, progress)));
          }
        }
        default -> throw new IllegalStateException("to a gateway: " + sent);
      }
    }

    void flush() {
      if (acceptor.wantsFlush()) {
        execute(acceptor.flush(now), acceptor::persisted);
      }
    }

    private void execute(List<? extends Effect> effects, LongConsumer written) {
      for (Effect effect : effects) {
        if (effect instanceof Effect.Send send) {
          network.add(new Sent(name, send));
        } else if (effect instanceof Effect.Persist write) {
          disk.write(write.records());
          written.accept(write.id());
          execute(write.release(), written);
        }
      }
    }
  }

  @Test
  void aPauseOfAllNodesChangesNoLeader() {
    SplittableRandom random = new SplittableRandom(7);
    Set<String> names = Set.of("a", "b", "c");
    names.stream().sorted().forEach(name -> nodes.add(new Node(name, names, random)));
    run(3_000);
    Ballot leader = nodes.get(0).proposer.leader();
    assertThat(leader).isNotEqualTo(Ballot.NONE);

    for (int pause = 100; pause <= 1_000; pause++) {
      run(300 + random.nextInt(100));
      now += millis(pause);
      run(300);
      for (Node node : nodes) {
        boolean leads = node.name.equals(leader.proposer());
        assertThat(node.proposer.leader()).as("after %d ms", pause).isEqualTo(leader);
        assertThat(node.proposer.phase())
            .as("%s after %d ms", node.name, pause)
            .isEqualTo(leads ? Proposer.Phase.LEADING : Proposer.Phase.FOLLOWING);
      }
    }
  }

  private void run(int steps) {
    for (int step = 0; step < steps; step++) {
      now += millis(1);
      Deque<Sent> arrived = network;
      network = new ArrayDeque<>();
      nodes.forEach(Node::tick);
      for (Sent sent : arrived) {
        nodes.stream()
            .filter(node -> node.name.equals(sent.message().node()))
            .forEach(node -> node.receive(sent.from(), sent.message()));
      }
      nodes.forEach(Node::flush);
    }
  }
}
