package synod.simulation.explore.world;

import java.util.List;
import synod.model.request.Outcome;
import synod.paxos.Effect;
import synod.paxos.Entry;
import synod.paxos.Message;
import synod.paxos.acceptor.GatedAcceptor;

/**
 * An acceptor in the model checker. The acceptor does not know its own name, because acceptors that
 * run no other role are interchangeable.
 */
final class AcceptorRole extends LocalRole {
  private static final String AHEAD = "messages depend only on durable state";

  private GatedAcceptor core;

  /** The epoch that the acceptor's node has entered. This value survives crashes. */
  private int epoch;

  AcceptorRole(World world, Mutant mutant, Messages messages) {
    super(world, mutant, messages);
    begin();
  }

  @Override
  void begin() {
    core =
        new GatedAcceptor("acceptor", world.configuration(epoch), true, world.settings(), disk, 0);
  }

  @Override
  void act(int input) {
    if (input == Input.ENTER) {
      epoch = 1;
      core.enter(world.configuration(epoch), true)
          .ifPresent(early -> execute(core.receive(early.ballot().proposer(), early, 0)));
    } else {
      String from = World.PROPOSERS.get(Input.from(input));
      mutant.deliver(from, messages.message(Input.message(input)), disk.promised(), this::receive);
    }
  }

  private void receive(String sender, Message message) {
    execute(core.receive(sender, (Message.ForAcceptor) message, 0));
  }

  @Override
  void persisted(long id) {
    core.persisted(id);
    if (mutant.rereadsDisk()) {
      begin();
    }
  }

  @Override
  void release(Effect.Deferrable effect, Outcome to) {
    if (effect instanceof Effect.Send send) {
      Message reply = send.message();
      check(reply);
      if (isOfThisWorld(reply)) {
        to.receivers.add(World.PROPOSERS.indexOf(send.node()));
        to.sent.add(messages.number(reply));
      }
    }
  }

  private boolean isOfThisWorld(Message message) {
    return message instanceof Message.Promise
        || (message instanceof Message.Rejected && world.has(World.Option.REFUSALS))
        || (message instanceof Message.Accepted && world.has(World.Option.VOTES));
  }

  private void check(Message message) {
    if (message instanceof Message.Accepted vote) {
      boolean held =
          disk.entry(vote.slot()).filter(has -> !has.ballot().isBelow(vote.ballot())).isPresent();
      require(held, AHEAD, "%s", vote);
    } else if (message instanceof Message.Promise promise) {
      require(!disk.promised().isBelow(promise.ballot()), AHEAD, "%s", promise);
      List<Entry> held = disk.entries(promise.from(), Integer.MAX_VALUE);
      require(held.containsAll(promise.entries()), AHEAD, "%s; it holds %s", promise, held);
      for (Entry entry : held) {
        boolean asked = promise.next() == 0 || entry.slot() < promise.next();
        // §2.2: The paper's acceptor omits a vote at the promised ballot, which nobody needs.
        boolean needed = asked && !entry.ballot().equals(promise.ballot());
        require(
            !needed || promise.entries().contains(entry),
            "a promise is complete",
            "%s; it holds %s",
            promise,
            held);
      }
    }
  }

  @Override
  List<Object> state() {
    return List.of(core, epoch);
  }

  @Override
  int rank() {
    return Messages.rank(disk.promised());
  }

  @Override
  boolean isPreparing() {
    return false;
  }
}
