package synod.explore.world;

import java.nio.charset.StandardCharsets;
import java.util.List;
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
 * because a follower counts the votes of the leader's node and its own.
 */
abstract class NodeRole extends LocalRole {
  static final List<String> NODES = World.ACCEPTORS.subList(0, World.USUAL_ACCEPTORS);
  static final Message.ReadIndexRequest READ = new Message.ReadIndexRequest(0, 1);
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

  /** An acceptor whose writes complete immediately. */
  static final class OfAcceptor extends NodeRole {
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
    void persisted(long id) {
      core.persisted(id);
    }

    @Override
    void release(Effect.Deferrable effect, Outcome to) {
      if (effect instanceof Effect.ToLearner vote) {
        send(vote.node(), Role.LEARNER, vote.message(), to);
      } else if (effect instanceof Effect.ToProposer reply && !isRefusal(reply.message())) {
        send(reply.node(), Role.PROPOSER, reply.message(), to);
      }
    }

    private static boolean isRefusal(Message reply) {
      return reply instanceof Message.Rejected
          || (reply instanceof Message.HeartbeatAck ack && ack.promised().isAbove(ack.ballot()));
    }

    @Override
    List<Object> state() {
      return List.of(core);
    }
  }

  /** A proposer that receives a write for each free slot as soon as it leads. */
  static final class OfProposer extends NodeRole {
    private Proposer core;

    /** The next slot that needs a write; 0 unless this proposer has just been elected. */
    private long freeSlot;

    private long announced;
    private long shared;

    /** The value of {@code shared} before the current step, which may itself share more slots. */
    private long sharedBefore;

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
              () -> batch -> batch.get(0),
              mutant.values(),
              bound -> 0,
              0);
    }

    @Override
    void act(int input) {
      sharedBefore = shared;
      if (Input.isCampaign(input)) {
        receive(node, new Message.Progress(Input.campaignFrom(input), 0, MEMBERS));
        receive(node, new Message.Handover(core.leader(), 0));
      } else {
        Envelopes.Envelope in = envelopes.get(input);
        receive(in.from(), (Message.ForProposer) in.message());
      }
    }

    private void receive(String from, Message.ForProposer message) {
      execute(core.receive(from, message, 0));
    }

    @Override
    void proceed() {
      for (long slot = freeSlot; slot > 0 && slot <= world.slots(); slot++) {
        byte[] command = (node + slot).getBytes(StandardCharsets.US_ASCII);
        receive(gateway(slot), new Message.Submit(0, slot, command));
      }
      freeSlot = 0;
      while (core.wantsFlush()) {
        execute(core.flush(0));
      }
    }

    /** The first write comes from the node after the leader's. */
    private String gateway(long slot) {
      long distance = slot == 1 || world.has(World.Option.TWO_FOLLOWERS) ? slot : 0;
      return NODES.get((NODES.indexOf(node) + (int) distance) % NODES.size());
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
      if (message instanceof Message.Prepare || message instanceof Message.Accept) {
        send(receiver, Role.ACCEPTOR, message, to);
      } else if (message instanceof Message.Heartbeat asked && asked.nonce() == READ.nonce()) {
        NODES.forEach(each -> send(each, Role.ACCEPTOR, message, to)); // As after a timeout.
      } else if (message instanceof Message.Chosen notice) {
        announced = notice.upTo();
        NODES.forEach(each -> send(each, Role.LEARNER, message, to)); // As with a heartbeat.
      } else if (message instanceof Message.LeaderVoted votes) {
        shared = Math.max(shared, votes.upTo());
        send(receiver, Role.LEARNER, message, to);
      } else if (message instanceof Message.ChosenHere) {
        send(receiver, Role.LEARNER, message, to);
      } else if (message instanceof Message.ReadIndex index) {
        to.claims.add((int) mutant.readIndex(index.slot(), announced, sharedBefore));
      }
    }

    @Override
    List<Object> state() {
      return List.of(core, announced, shared);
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
