package synod.teaching.sandbox;

import static java.nio.charset.StandardCharsets.UTF_8;

import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.TreeMap;
import java.util.stream.Stream;
import synod.paxos.Ballot;
import synod.paxos.Configuration;
import synod.paxos.Effect;
import synod.paxos.Entry;
import synod.paxos.Message;
import synod.paxos.PaxosSettings;
import synod.paxos.ValueInspector;
import synod.paxos.proposer.Proposer;

/**
 * Wraps the production proposer. In the sandbox, a proposer starts an election only on request,
 * never after a timeout.
 */
final class SandboxProposer {
  private static final String SOMEBODY = "somebody";

  private final String name;
  private final Configuration configuration;
  private final Proposer core;
  private final List<Effect.Send> sent = new ArrayList<>();
  private final Map<Long, String> chosen = new TreeMap<>();
  private long writes;

  SandboxProposer(String name, Configuration configuration) {
    this(name, configuration, Sandbox.SETTINGS, (value, epoch) -> false);
  }

  SandboxProposer(
      String name, Configuration configuration, PaxosSettings settings, ValueInspector values) {
    this.name = name;
    this.configuration = configuration;
    this.core =
        new Proposer(
            name,
            0,
            0,
            configuration,
            settings,
            () -> batch -> batch.isEmpty() ? Entry.NO_OP : batch.get(0),
            values,
            bound -> 0,
            0);
  }

  String name() {
    return name;
  }

  boolean leads() {
    return core.phase() == Proposer.Phase.LEADING;
  }

  boolean knowsToBeChosen(String value) {
    return chosen.containsValue(value);
  }

  /** The chosen values that can be applied, up to the first slot that is not known to be chosen. */
  List<String> log() {
    List<String> log = new ArrayList<>();
    while (chosen.containsKey(log.size() + 1L)) {
      log.add(chosen.get(log.size() + 1L));
    }
    return log;
  }

  /**
   * Prepares a new ballot.
   *
   * @param highest the highest ballot that this proposer has seen
   */
  void campaign(Ballot highest) {
    while (core.phase() != Proposer.Phase.FOLLOWING) {
      core.tick(core.wakeUpAt()); // Advance time until the proposer steps down.
    }
    hearOf(highest);
    campaign(log().size() + 1, configuration);
  }

  /** Makes a follower prepare a ballot for the slots of an epoch, from the given slot on. */
  void campaign(long from, Configuration epoch) {
    receive(name, new Message.Progress(from, 0, epoch));
    receive(SOMEBODY, new Message.Handover(core.leader(), epoch.epoch()));
  }

  /** Makes the next campaign use a higher ballot than the given one. */
  void hearOf(Ballot ballot) {
    receive(SOMEBODY, new Message.PreCampaignReply(-1, true, ballot));
  }

  void submit(String write) {
    receive(SOMEBODY, new Message.Submit(0, ++writes, write.getBytes(UTF_8)));
  }

  void receive(String from, Message.ForProposer message) {
    execute(core.receive(from, message, 0));
    while (core.wantsFlush()) {
      execute(core.flush(0));
    }
  }

  private void execute(List<? extends Effect> effects) {
    for (Effect effect : effects) {
      if (effect instanceof Effect.Persist write) {
        core.persisted(write.id());
        execute(write.release());
      } else if (effect instanceof Effect.Send send
          && send.message() instanceof Message.ChosenHere here) {
        chosen.put(here.slot(), new String(here.value(), UTF_8));
      } else if (effect instanceof Effect.Send send) {
        sent.add(send);
      }
    }
  }

  /** Returns the messages of the given types that were sent since the last call. */
  List<Effect.Send> takeSent(Class<?>... types) {
    List<Effect.Send> taken =
        sent.stream()
            .filter(send -> Stream.of(types).anyMatch(type -> type.isInstance(send.message())))
            .toList();
    sent.clear();
    return taken;
  }
}
