package synod.sim.rule;

import java.util.HashMap;
import java.util.HashSet;
import java.util.Map;
import java.util.Set;
import synod.paxos.Ballot;
import synod.paxos.Effect;
import synod.paxos.Message;
import synod.paxos.PaxosSettings;
import synod.paxos.Role;
import synod.sim.SimulationFailure;
import synod.sim.Swarm;
import synod.sim.client.Watcher;
import synod.sim.node.Computer;
import synod.sim.node.SimNode;

/**
 * A leader tells the other proposers that it is alive only while it hears a phase-2 quorum: one
 * that can send but not hear would keep everybody quiet for ever. The time for which it is paused
 * doesn't count.
 */
public final class DeafLeadersFallSilent implements Watcher {
  private final Epochs epochs;
  private final long patience;

  /** When each leader, by its ballot, was answered by whom; its own clock. */
  private final Map<Ballot, Term> terms = new HashMap<>();

  private record Term(long since, Map<String, Long> heardAt) {}

  public DeafLeadersFallSilent(Epochs epochs, PaxosSettings settings) {
    this.epochs = epochs;
    // Timers are a little late, which looks like a pause if one follows.
    this.patience = settings.electionTimeoutMin().toNanos() + Swarm.MILLI;
  }

  @Override
  public void received(SimNode node, Role role, String from, Message message) {
    if (message instanceof Message.HeartbeatAck ack) {
      heard(node, ack.ballot(), from);
    } else if (message instanceof Message.Accepted vote) {
      heard(node, vote.ballot(), from);
    }
  }

  private void heard(SimNode node, Ballot ballot, String from) {
    Term term = terms.get(ballot);
    if (term != null) {
      term.heardAt().put(from, node.awake());
    }
  }

  @Override
  public void sent(Computer from, Effect.Send send) {
    if (send.message() instanceof Message.Heartbeat beat && send.role() == Role.PROPOSER) {
      long now = from.awake();
      Term term = terms.computeIfAbsent(beat.ballot(), any -> new Term(now, new HashMap<>()));
      Set<String> hears = new HashSet<>();
      term.heardAt()
          .forEach(
              (acceptor, at) -> {
                if (now - at <= patience) {
                  hears.add(acceptor);
                }
              });
      if (now - term.since() > patience && !epochs.of(beat.ballot()).quorums().isPhase2(hears)) {
        throw new SimulationFailure(
            "deaf leaders fall silent",
            "%s leads at %s and hears only %s",
            from,
            beat.ballot(),
            hears);
      }
    }
  }
}
