package synod.teaching.demo;

import static java.nio.charset.StandardCharsets.UTF_8;

import java.time.Duration;
import java.util.ArrayDeque;
import java.util.ArrayList;
import java.util.Comparator;
import java.util.Deque;
import java.util.List;
import java.util.PriorityQueue;
import java.util.Set;
import java.util.SplittableRandom;
import java.util.function.LongConsumer;
import synod.model.internal.Command;
import synod.model.internal.SessionId;
import synod.node.health.NodeEvent;
import synod.paxos.Configuration;
import synod.paxos.DurableRecord;
import synod.paxos.Effect;
import synod.paxos.Message;
import synod.paxos.PaxosSettings;
import synod.paxos.ProtocolEvent;
import synod.paxos.Quorums;
import synod.paxos.Role;
import synod.paxos.acceptor.GatedAcceptor;
import synod.paxos.acceptor.MemoryAcceptorLog;
import synod.paxos.proposer.Proposer;
import synod.store.log.BatchCodec;
import synod.store.log.EntryCodec;
import synod.store.log.SessionCommand;

/**
 * Five production acceptors and proposers that stop and restart at random. Messages are delayed and
 * reordered, and each node records its events in a journal with its own, wrong clock. Time advances
 * in steps of one millisecond.
 */
final class JournaledCluster {
  static final List<String> NAMES = List.of("n1", "n2", "n3", "n4", "n5");
  static final Quorums QUORUMS = Quorums.majority(NAMES);

  private static final Configuration CONFIGURATION =
      Configuration.first(QUORUMS, Set.copyOf(NAMES), Set.copyOf(NAMES));
  private static final PaxosSettings SETTINGS =
      new PaxosSettings(
          Duration.ofMillis(50),
          Duration.ofMillis(200),
          Duration.ofMillis(300),
          Duration.ofMillis(50),
          2,
          1 << 20,
          1 << 20);

  final List<Node> nodes = new ArrayList<>();

  private final SplittableRandom random;
  private final int maxSkewMillis;
  private final PriorityQueue<Sent> network =
      new PriorityQueue<>(Comparator.comparingLong(Sent::at).thenComparingLong(Sent::number));
  private long millis;
  private long sent;
  private long chosenUpTo;

  private record Sent(long at, long number, String from, Effect.Send send) {}

  final class Node {
    final String name;
    final Deque<Observed> journal = new ArrayDeque<>();
    private final long skewMillis = random.nextInt(maxSkewMillis + 1);
    private final MemoryAcceptorLog disk = new MemoryAcceptorLog();
    private long round;

    /** The roles; null while stopped. */
    private GatedAcceptor acceptor;

    private Proposer proposer;

    private Node(String name) {
      this.name = name;
      toggleAcceptor();
      toggleProposer();
    }

    long micros() {
      return (millis + skewMillis) * 1_000;
    }

    private void toggleAcceptor() {
      acceptor =
          acceptor == null
              ? new GatedAcceptor(name, CONFIGURATION, true, SETTINGS, disk, nanos())
              : null;
      changed(Role.ACCEPTOR, acceptor != null);
      if (acceptor != null) {
        publish(
            Role.ACCEPTOR,
            new ProtocolEvent.AcceptorRecovered(acceptor.promised(), acceptor.lastSlot()));
      }
    }

    private void toggleProposer() {
      changed(Role.PROPOSER, proposer == null);
      if (proposer != null) {
        execute(Role.PROPOSER, proposer.stop(), proposer::persisted);
        proposer = null;
        return;
      }
      proposer =
          new Proposer(
              name,
              1,
              round,
              CONFIGURATION,
              SETTINGS,
              () -> batches -> EntryCodec.encode(0, batches),
              EntryCodec::endsEpoch,
              random::nextLong,
              nanos());
      proposer.start(nanos());
    }

    private void changed(Role role, boolean isUp) {
      journal.add(
          new Observed(
              micros(),
              isUp
                  ? new NodeEvent.RoleResumed(name, role, 1)
                  : new NodeEvent.RoleStopped(name, role, Duration.ofSeconds(1))));
    }

    private void publish(Role role, ProtocolEvent event) {
      journal.add(new Observed(micros(), new NodeEvent.Protocol(name, role, event)));
    }

    private void step() {
      if (random.nextInt(acceptor == null ? 150 : 400) == 0) {
        toggleAcceptor();
      }
      if (random.nextInt(proposer == null ? 150 : 600) == 0) {
        toggleProposer();
      }
      if (acceptor != null && acceptor.wantsFlush()) {
        execute(Role.ACCEPTOR, acceptor.flush(nanos()), acceptor::persisted);
      }
      if (proposer != null && proposer.wakeUpAt() <= nanos()) {
        execute(Role.PROPOSER, proposer.tick(nanos()), proposer::persisted);
      }
      if (proposer != null && proposer.wantsFlush()) {
        execute(Role.PROPOSER, proposer.flush(nanos()), proposer::persisted);
      }
    }

    private void receive(String from, Role role, Message message) {
      if (role == Role.ACCEPTOR && acceptor != null) {
        execute(
            role,
            acceptor.receive(from, (Message.ForAcceptor) message, nanos()),
            acceptor::persisted);
      } else if (role == Role.PROPOSER && proposer != null) {
        execute(
            role,
            proposer.receive(from, (Message.ForProposer) message, nanos()),
            proposer::persisted);
      } else if (message instanceof Message.ProgressQuery) {
        Message.Progress progress = new Message.Progress(chosenUpTo + 1, 0, CONFIGURATION);
        send(new Effect.ToProposer(from, progress));
      } else if (message instanceof Message.Chosen chosen) {
        chosenUpTo = Math.max(chosenUpTo, chosen.upTo());
      }
    }

    private void execute(Role role, List<? extends Effect> effects, LongConsumer written) {
      for (Effect effect : effects) {
        if (effect instanceof Effect.Send send) {
          send(send);
        } else if (effect instanceof Effect.Publish publish) {
          publish(role, publish.event());
        } else if (effect instanceof Effect.Persist write) {
          if (role == Role.PROPOSER) {
            round = ((DurableRecord.Round) write.records().get(0)).round();
          } else {
            disk.write(write.records());
          }
          written.accept(write.id());
          execute(role, write.release(), written);
        }
      }
    }

    private void send(Effect.Send send) {
      network.add(new Sent(millis + 1 + random.nextInt(15), ++sent, name, send));
    }
  }

  JournaledCluster(SplittableRandom random, int maxSkewMillis) {
    this.random = random;
    this.maxSkewMillis = maxSkewMillis;
    NAMES.forEach(name -> nodes.add(new Node(name)));
  }

  /** Offers a put to every proposer. A proposer that does not lead ignores it. */
  void submit(long id, String key) {
    Command put =
        new Command.Put(key.getBytes(UTF_8), new byte[1], Command.Condition.NONE, false, 0);
    byte[] batch =
        BatchCodec.encode(
            1, "n1", List.of(new SessionCommand(id, new SessionId(1, 0), id, 0, put)));
    nodes.forEach(node -> node.receive("n1", Role.PROPOSER, new Message.Submit(1, id, batch)));
  }

  void step() {
    millis++;
    while (!network.isEmpty() && network.peek().at() <= millis) {
      Sent due = network.remove();
      nodes
          .get(NAMES.indexOf(due.send().node()))
          .receive(due.from(), due.send().role(), due.send().message());
    }
    nodes.forEach(Node::step);
  }

  private long nanos() {
    return millis * 1_000_000;
  }
}
