package synod.simulation.explore.world;

import java.util.Arrays;
import java.util.List;
import synod.paxos.Ballot;
import synod.paxos.Effect;
import synod.paxos.Message;
import synod.paxos.ProtocolEvent;
import synod.paxos.proposer.Proposer;

/**
 * A proposer in the model checker. On becoming leader, the proposer immediately receives a command
 * for each slot that is still free after recovery. Each ballot gets different commands.
 */
final class ProposerRole extends LocalRole {
  private final String name;
  private final String other;
  private Proposer core;

  /**
   * The highest round that this proposer has ever sent in a message, whether or not the round is on
   * disk.
   */
  private long used;

  /** The number of times that a ballot was reused. Each reuse proposes a different value. */
  private int reuses;

  /** Whether this proposer proposes a membership change when it becomes leader. */
  private boolean changes;

  private ProtocolEvent.LeaderElected elected;

  ProposerRole(int place, World world, Mutant mutant, Messages messages) {
    super(world, mutant, messages);
    this.name = World.PROPOSERS.get(place);
    this.other = World.PROPOSERS.get(1 - place);
    begin();
  }

  @Override
  void begin() {
    core =
        new Proposer(
            name,
            0,
            mutant.roundFound(disk.round()),
            world.configuration(),
            world.settings(),
            () -> batch -> batch.get(0),
            mutant.values(),
            bound -> 0,
            0);
  }

  @Override
  void act(int input) {
    if (Input.isCampaign(input)) {
      changes = Input.changes(input);
      campaign(Input.campaignFrom(input), Input.heardOf(input), Input.epoch(input));
    } else {
      mutant.deliver(
          World.ACCEPTORS.get(Input.from(input)),
          messages.message(Input.message(input)),
          core.ballot(),
          this::receive);
    }
  }

  private void campaign(long from, long heardOf, int epoch) {
    while (core.phase() != Proposer.Phase.FOLLOWING) {
      core.tick(
          core.wakeUpAt()); // the proposer times out, and the messages that it sends meanwhile are
      // lost
    }
    if (heardOf > 0) {
      Ballot promised = new Ballot(heardOf, other, 0);
      receive(World.ACCEPTORS.get(0), new Message.PreCampaignReply(-1, true, promised));
    }
    receive(name, new Message.Progress(from, 0, world.configuration(epoch)));
    receive(other, new Message.Handover(core.leader(), epoch));
  }

  private void receive(String from, Message message) {
    execute(core.receive(from, (Message.ForProposer) message, 0));
  }

  @Override
  void proceed() {
    boolean hasRecovered = false;
    while (elected != null || core.wantsFlush()) {
      if (elected != null) {
        submitUpToTheLastSlot();
        elected = null;
        hasRecovered = true;
      }
      execute(core.flush(0));
    }
    if (hasRecovered && !world.has(World.Option.VOTES)) {
      proposeWithoutWaiting();
      begin(); // the proposer has nothing more to send, so it is equivalent to a restarted proposer
    }
  }

  /**
   * A leader proposes new values only after its recovered slots are chosen, but this world delivers
   * no votes. Imaginary votes let it continue, which only adds behaviors.
   */
  private void proposeWithoutWaiting() {
    for (long slot = 1; slot <= world.slots(); slot++) {
      for (String acceptor : World.ACCEPTORS) {
        receive(acceptor, new Message.Accepted(core.ballot(), slot));
      }
      execute(core.flush(0));
    }
  }

  private void submitUpToTheLastSlot() {
    for (int slot = (int) elected.recoverUpTo() + 1; slot <= world.slots(); slot++) {
      byte[] command = {(byte) Messages.rank(elected.ballot()), (byte) slot, (byte) reuses};
      byte[] change = Arrays.copyOf(command, World.CHANGE_BYTES);
      receive("client", new Message.Submit(0, slot, changes ? change : command));
    }
    changes = false;
  }

  @Override
  void persisted(long id) {
    core.persisted(id);
  }

  @Override
  void release(Effect.Deferrable effect, Outcome to) {
    if (effect instanceof Effect.Publish publish) {
      watch(publish.event());
    } else if (effect instanceof Effect.Send send) {
      if (send.message() instanceof Message.Prepare prepare) {
        require(
            disk.round() >= prepare.ballot().round(),
            "messages depend only on durable state",
            "%s; its disk holds round %d",
            prepare,
            disk.round());
      }
      send(send, to);
    }
  }

  private void send(Effect.Send send, Outcome to) {
    Message message = send.message();
    if (message instanceof Message.Prepare || message instanceof Message.Accept) {
      to.receivers.add(World.ACCEPTORS.indexOf(send.node()));
      to.sent.add(messages.number(message));
    } else if (message instanceof Message.ChosenHere here && world.has(World.Option.VOTES)) {
      to.claims.add(Outcome.claim(here.slot(), messages.value(here.value())));
    }
  }

  private void watch(ProtocolEvent event) {
    if (event instanceof ProtocolEvent.LeaderElected now) {
      elected = now;
    } else if (event instanceof ProtocolEvent.CampaignStarted started) {
      long round = started.ballot().round();
      require(round > used, "ballots are used once", "%s is used again", started.ballot());
      reuses += round > used ? 0 : 1;
      used = Math.max(used, round);
    }
  }

  @Override
  List<Object> state() {
    return List.of(core, used, reuses, changes);
  }

  @Override
  int rank() {
    return switch (core.phase()) {
      case CAMPAIGN, LEADING -> Messages.rank(core.ballot());
      case FOLLOWING, PRE_CAMPAIGN -> -1;
    };
  }

  @Override
  boolean isPreparing() {
    boolean recovers = core.phase() == Proposer.Phase.LEADING && world.has(World.Option.PARTS);
    return recovers || core.phase() == Proposer.Phase.CAMPAIGN;
  }

  long used() {
    return used;
  }
}
