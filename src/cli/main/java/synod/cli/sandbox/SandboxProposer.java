package synod.cli.sandbox;

import static java.nio.charset.StandardCharsets.UTF_8;

import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.TreeMap;
import synod.paxos.Ballot;
import synod.paxos.Configuration;
import synod.paxos.Effect;
import synod.paxos.Message;
import synod.paxos.Role;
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
    this.name = name;
    this.configuration = configuration;
    this.core =
        new Proposer(
            name,
            0,
            0,
            configuration,
            Sandbox.SETTINGS,
            () -> batch -> batch.get(0),
            (value, epoch) -> false,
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
    receive(SOMEBODY, new Message.PreCampaignReply(-1, true, highest));
    receive(name, new Message.Progress(log().size() + 1, 0, configuration));
    receive(SOMEBODY, new Message.Handover(core.leader()));
  }

  void submit(String write) {
    receive(SOMEBODY, new Message.Submit(0, ++writes, write.getBytes(UTF_8)));
  }

  void receive(String from, Message message) {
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
      } else if (effect instanceof Effect.Send send
          && send.role() == Role.ACCEPTOR
          && !(send.message() instanceof Message.Heartbeat)) {
        sent.add(send);
      }
    }
  }

  /** Returns the prepares and accepts sent since the last call. */
  List<Effect.Send> takeSent() {
    List<Effect.Send> taken = List.copyOf(sent);
    sent.clear();
    return taken;
  }
}
