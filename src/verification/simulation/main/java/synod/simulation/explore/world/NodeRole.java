package synod.simulation.explore.world;

import java.nio.charset.StandardCharsets;
import java.util.List;
import java.util.Map;
import java.util.TreeMap;
import synod.paxos.Configuration;
import synod.paxos.Effect;
import synod.paxos.Entry;
import synod.paxos.Message;
import synod.paxos.ProtocolEvent;
import synod.paxos.Quorums;
import synod.paxos.Role;
import synod.paxos.acceptor.GatedAcceptor;
import synod.paxos.learner.FetchingLearner;
import synod.paxos.learner.NoSnapshots;
import synod.paxos.proposer.Proposer;

/**
 * A role in a {@link LearningWorld}. Unlike the roles of other worlds, it belongs to a node,
 * because a follower counts its own node's votes together with those of the leader's node.
 */
abstract class NodeRole extends LocalRole {
  static final List<String> NODES = World.ACCEPTORS.subList(0, World.USUAL_ACCEPTORS);

  /** The node whose gateway reads, and whose learner gets reports of votes. */
  static final String READER = "b";

  /** The read that only collects replies, and leaves no trace in a state. */
  static final Message.ReadIndexRequest READ = new Message.ReadIndexRequest(0, 1);

  /** The read that gets a slot. */
  static final Message.ReadIndexRequest FALLBACK = new Message.ReadIndexRequest(0, 2);

  static final Configuration MEMBERS = Configuration.first(Quorums.majority(NODES), NODES, NODES);

  final String node;
  final Envelopes envelopes;

  private NodeRole(String node, World world, Mutant mutant, Envelopes envelopes) {
    super(world, mutant, envelopes.messages);
    this.node = node;
    this.envelopes = envelopes;
  }

  final void send(String receiver, Role role, Message message, Outcome to) {
    to.sent.add(envelopes.number(node, receiver, role, message));
  }

  @Override
  final int rank() {
    return -1;
  }

  @Override
  final boolean isPreparing() {
    return false;
  }

  /** An acceptor whose writes complete immediately, and that reports its votes after each step. */
  static final class OfAcceptor extends NodeRole {
    private static final Message.VotesQuery ALL_VOTES = new Message.VotesQuery(0, 0);

    private GatedAcceptor core;

    OfAcceptor(String node, World world, Mutant mutant, Envelopes envelopes) {
      super(node, world, mutant, envelopes);
      begin();
    }

    @Override
    void begin() {
      core = new GatedAcceptor(node, MEMBERS, true, world.settings(), disk, 0);
    }

    @Override
    void act(int input) {
      Envelopes.Envelope in = envelopes.get(input);
      execute(core.receive(in.from(), (Message.ForAcceptor) in.message(), 0));
    }

    @Override
    void proceed() {
      execute(reports());
    }

    private List<Effect> reports() {
      return core.receive(READER, ALL_VOTES, 0).stream().filter(this::isReported).toList();
    }

    private boolean isReported(Effect effect) {
      return world.has(World.Option.ALL_REPORT)
          || !(effect instanceof Effect.Send send && send.message() instanceof Message.Voted run)
          || run.ballot().proposer().equals(node);
    }

    @Override
    void persisted(long id) {
      core.persisted(id);
    }

    @Override
    void release(Effect.Deferrable effect, Outcome to) {
      if (effect instanceof Effect.ToLearner vote) {
        send(vote.node(), Role.LEARNER, vote.message(), to);
      } else if (effect instanceof Effect.ToProposer reply
          && !(reply.message() instanceof Message.Rejected)) {
        send(reply.node(), Role.PROPOSER, reply.message(), to);
      } else if (effect instanceof Effect.ToGateway reply
          && reply.message() instanceof Message.LastVote answer
          && answer.nonce() == READ.nonce()) {
        send(reply.node(), Role.GATEWAY, answer, to);
      }
    }

    @Override
    List<Object> state() {
      return List.of(core, reports());
    }
  }

  /** A proposer that receives a write for each free slot as soon as it leads. */
  static final class OfProposer extends NodeRole {
    private static final byte[] READ_VALUE = {'r'};

    private Proposer core;

    /** The next slot that needs a write; 0 unless this proposer has just been elected. */
    private long freeSlot;

    /** The highest slot that was proposed to each acceptor. */
    private final Map<String, Long> asked = new TreeMap<>();

    OfProposer(String node, World world, Mutant mutant, Envelopes envelopes) {
      super(node, world, mutant, envelopes);
      begin();
    }

    @Override
    void begin() {
      core =
          new Proposer(
              node,
              0,
              disk.round(),
              MEMBERS,
              world.settings(),
              () -> batch -> batch.isEmpty() ? READ_VALUE : batch.get(0),
              mutant.values(),
              bound -> 0,
              0);
    }

    @Override
    void act(int input) {
      if (Input.isCampaign(input)) {
        receive(node, new Message.Progress(Input.campaignFrom(input), 0, MEMBERS));
        receive(node, new Message.Handover(core.leader(), 0));
      } else {
        Envelopes.Envelope in = envelopes.get(input);
        if (in.message().equals(READ)) {
          NODES.forEach(this::silence);
        }
        receive(in.from(), (Message.ForProposer) in.message());
      }
    }

    private void receive(String from, Message.ForProposer message) {
      execute(core.receive(from, message, 0));
    }

    /** The clock is stopped, so an acceptor becomes silent by an answer from the distant past. */
    private void silence(String acceptor) {
      if (core.phase() == Proposer.Phase.LEADING) {
        long past = -world.settings().electionTimeoutMax().multipliedBy(100).toNanos();
        Message.HeartbeatAck ack = new Message.HeartbeatAck(core.ballot(), 0, core.ballot());
        execute(core.receive(acceptor, ack, past));
      }
    }

    @Override
    void proceed() {
      boolean leavesRoom = world.has(World.Option.FALLBACK) && node.equals(NODES.get(0));
      long last = world.slots() - (leavesRoom ? 2 : 0);
      for (long slot = freeSlot; slot > 0 && slot <= last; slot++) {
        byte[] command = (node + slot).getBytes(StandardCharsets.US_ASCII);
        receive(READER, new Message.Submit(0, slot, command));
        flush();
      }
      freeSlot = 0;
      flush();
    }

    private void flush() {
      while (core.wantsFlush()) {
        if (world.has(World.Option.SILENCE) && !asked.isEmpty()) {
          silence(NODES.get(Math.floorMod(NODES.indexOf(node) - 1, NODES.size())));
        }
        execute(core.flush(0));
      }
    }

    @Override
    void persisted(long id) {
      core.persisted(id);
    }

    @Override
    void release(Effect.Deferrable effect, Outcome to) {
      if (effect instanceof Effect.Publish publish
          && publish.event() instanceof ProtocolEvent.LeaderElected elected) {
        freeSlot = elected.recoverUpTo() + 1;
      } else if (effect instanceof Effect.Send send) {
        release(send.node(), send.message(), to);
      }
    }

    private void release(String receiver, Message message, Outcome to) {
      if (message instanceof Message.Prepare) {
        send(receiver, Role.ACCEPTOR, message, to);
      } else if (message instanceof Message.Accept accept) {
        asked.merge(receiver, accept.slot(), Math::max);
        send(receiver, Role.ACCEPTOR, message, to);
      } else if (message instanceof Message.Chosen) {
        NODES.forEach(each -> send(each, Role.LEARNER, message, to)); // As with a heartbeat.
      } else if (message instanceof Message.ChosenHere) {
        send(receiver, Role.LEARNER, message, to);
      } else if (message instanceof Message.Unasked statement
          && statement.nonce() == READ.nonce()) {
        send(receiver, Role.GATEWAY, message, to);
      } else if (message instanceof Message.ReadIndex index) {
        to.claims.add((int) index.slot());
      }
    }

    @Override
    List<Object> state() {
      return List.of(core, asked);
    }
  }

  /** A learner that offers each value that it applies to its peers, as if they had fetched it. */
  static final class OfLearner extends NodeRole {
    private FetchingLearner core;

    OfLearner(String node, World world, Mutant mutant, Envelopes envelopes) {
      super(node, world, mutant, envelopes);
      begin();
    }

    @Override
    void begin() {
      core =
          new FetchingLearner(
              node,
              true,
              true,
              MEMBERS,
              mutant.values(),
              world.settings(),
              0,
              (from, maxBytes) -> List.of(),
              new NoSnapshots(),
              0);
    }

    @Override
    void act(int input) {
      Envelopes.Envelope in = envelopes.get(input);
      for (Effect effect : core.receive(in.from(), (Message.ForLearner) in.message(), 0)) {
        if (effect instanceof Effect.Apply apply) {
          apply.entries().forEach(this::offer);
        }
      }
    }

    private void offer(Entry entry) {
      Message.ChosenValues value = new Message.ChosenValues(entry.slot(), List.of(entry.value()));
      for (String peer : NODES) {
        if (!peer.equals(node)) {
          execute(List.of(new Effect.ToLearner(peer, value)));
        }
      }
    }

    @Override
    void persisted(long id) {}

    @Override
    void release(Effect.Deferrable effect, Outcome to) {
      if (effect instanceof Effect.ToLearner value) {
        send(value.node(), Role.LEARNER, value.message(), to);
      }
    }

    @Override
    List<Object> state() {
      return List.of(core);
    }
  }
}
