package synod.paxos;

import static synod.paxos.Effects.millis;

import java.time.Duration;
import java.util.ArrayDeque;
import java.util.ArrayList;
import java.util.Comparator;
import java.util.Deque;
import java.util.HashMap;
import java.util.HashSet;
import java.util.List;
import java.util.Map;
import java.util.PriorityQueue;
import java.util.Set;
import java.util.SplittableRandom;
import java.util.function.LongConsumer;
import synod.paxos.acceptor.GatedAcceptor;
import synod.paxos.acceptor.MemoryAcceptorLog;
import synod.paxos.proposer.Proposer;

/**
 * A simulated cluster of three nodes with the default timeouts. The network links have latency and
 * limited bandwidth, and deliver messages in order. Time advances in steps of one millisecond.
 * After a pause, every role checks the clock before it reads its messages.
 */
final class TimedCluster {
  private static final PaxosSettings SETTINGS =
      new PaxosSettings(
          Duration.ofMillis(100),
          Duration.ofMillis(600),
          Duration.ofMillis(800),
          Duration.ofMillis(100),
          2,
          100,
          1_000);
  private static final Set<String> NAMES = Set.of("a", "b", "c");
  private static final Configuration CONFIGURATION =
      Configuration.first(Quorums.majority(NAMES), NAMES, NAMES);
  private static final int BYTES_PER_MILLI = 2_000;

  final List<Node> nodes = new ArrayList<>();

  /** The cause of each campaign so far. */
  final List<String> campaigns = new ArrayList<>();

  final SplittableRandom random;
  long now;
  int repeats;

  private final long latency;
  private final Set<String> cutLinks = new HashSet<>();
  private final Map<String, Long> busyUntil = new HashMap<>();
  private final PriorityQueue<Sent> network =
      new PriorityQueue<>(Comparator.comparingLong(Sent::at).thenComparingLong(Sent::number));
  private long numbers;
  private long chosenUpTo;

  private record Sent(long at, long number, String from, Effect.Send send) {}

  final class Node {
    final String name;
    final Proposer proposer;
    long pausedUntil;
    boolean isDiskStalled;
    private final MemoryAcceptorLog disk = new MemoryAcceptorLog();
    private final GatedAcceptor acceptor;
    private final Deque<Sent> inbox = new ArrayDeque<>();

    private Node(String name) {
      this.name = name;
      acceptor = new GatedAcceptor(name, CONFIGURATION, true, SETTINGS, disk, now);
      proposer =
          new Proposer(
              name,
              1,
              0,
              CONFIGURATION,
              SETTINGS,
              () -> batches -> batches.get(0),
              Effects.VALUES,
              random::nextLong,
              now);
      proposer.start(now);
      receive(name, Role.LEARNER, new Message.ProgressQuery());
    }

    /** Stops the node without notifying its peers. */
    void vanish() {
      pausedUntil = Long.MAX_VALUE;
    }

    void stopProposer() {
      execute(proposer.stop(), proposer::persisted);
      vanish();
    }

    void refuse(Node other, Role role) {
      Message.ProposerDown down = new Message.ProposerDown();
      send(
          name,
          role == Role.ACCEPTOR
              ? new Effect.ToAcceptor(other.name, down)
              : new Effect.ToProposer(other.name, down));
    }

    private void step() {
      if (proposer.wakeUpAt() <= now) {
        execute(proposer.tick(now), proposer::persisted);
      }
      while (!inbox.isEmpty()) {
        Sent sent = inbox.remove();
        receive(sent.from(), sent.send().role(), sent.send().message());
      }
      if (acceptor.wantsFlush()) {
        execute(acceptor.flush(now), acceptor::persisted);
      }
      if (proposer.wantsFlush()) {
        execute(proposer.flush(now), proposer::persisted);
      }
    }

    private void receive(String from, Role role, Message message) {
      if (role == Role.ACCEPTOR) {
        execute(acceptor.receive(from, (Message.ForAcceptor) message, now), acceptor::persisted);
      } else if (role == Role.PROPOSER) {
        execute(proposer.receive(from, (Message.ForProposer) message, now), proposer::persisted);
      } else if (message instanceof Message.ProgressQuery) {
        Message.Progress progress = new Message.Progress(chosenUpTo + 1, 0, CONFIGURATION);
        send(name, new Effect.ToProposer(from, progress));
      }
    }

    private void execute(List<? extends Effect> effects, LongConsumer written) {
      for (Effect effect : effects) {
        if (effect instanceof Effect.Send send) {
          send(name, send);
        } else if (effect instanceof Effect.Publish publish) {
          record(publish.event());
        } else if (effect instanceof Effect.Persist write && !isDiskStalled) {
          disk.write(write.records());
          written.accept(write.id());
          execute(write.release(), written);
        }
      }
    }
  }

  TimedCluster(long seed, int roundTripMillis) {
    random = new SplittableRandom(seed);
    latency = millis(roundTripMillis) / 2;
    NAMES.stream().sorted().forEach(name -> nodes.add(new Node(name)));
  }

  /** The running node that leads at the highest ballot; null if there is none. */
  Node leader() {
    return nodes.stream()
        .filter(node -> node.pausedUntil <= now && node.proposer.phase() == Proposer.Phase.LEADING)
        .max(Comparator.comparing(node -> node.proposer.leader()))
        .orElse(null);
  }

  List<Node> others(Node node) {
    return nodes.stream().filter(other -> other != node).toList();
  }

  /** Drops all further messages in one direction. */
  void cut(Node from, Node to) {
    cutLinks.add(from.name + to.name);
  }

  void submit(int bytes) {
    leader().receive("g", Role.PROPOSER, new Message.Submit(1, ++numbers, new byte[bytes]));
  }

  long chosenUpTo() {
    return chosenUpTo;
  }

  /**
   * Runs the cluster until a node other than {@code former} is the leader, and returns the elapsed
   * milliseconds.
   */
  int replace(Node former) {
    int waited = 0;
    for (; (leader() == null || leader() == former) && waited < 60_000; waited++) {
      run(1);
    }
    return waited;
  }

  void run(int millis) {
    for (int step = 0; step < millis; step++) {
      now += millis(1);
      while (!network.isEmpty() && network.peek().at() <= now) {
        Sent sent = network.remove();
        nodes.get(sent.send().node().charAt(0) - 'a').inbox.add(sent);
      }
      for (Node node : nodes) {
        if (node.pausedUntil <= now) {
          node.step();
        }
      }
    }
  }

  private void send(String from, Effect.Send send) {
    String link = from + send.node();
    if (from.equals(send.node())) {
      network.add(new Sent(now, ++numbers, from, send));
    } else if (NAMES.contains(send.node()) && !cutLinks.contains(link)) {
      int bytes = send.message() instanceof Message.Accept accept ? accept.value().length : 0;
      long sentAt =
          Math.max(now, busyUntil.getOrDefault(link, 0L)) + millis(bytes / BYTES_PER_MILLI);
      busyUntil.put(link, sentAt);
      network.add(new Sent(sentAt + latency, ++numbers, from, send));
    }
  }

  private void record(ProtocolEvent event) {
    if (event instanceof ProtocolEvent.CampaignStarted campaign) {
      campaigns.add(campaign.cause());
    } else if (event instanceof ProtocolEvent.SlotChosen chosen) {
      chosenUpTo = Math.max(chosenUpTo, chosen.slot());
    } else if (event instanceof ProtocolEvent.MessagesRetransmitted) {
      repeats++;
    }
  }
}
