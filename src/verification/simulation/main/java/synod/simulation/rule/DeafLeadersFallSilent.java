package synod.simulation.rule;

import java.util.HashMap;
import java.util.HashSet;
import java.util.Map;
import java.util.Set;
import synod.paxos.Ballot;
import synod.paxos.Effect;
import synod.paxos.Message;
import synod.paxos.PaxosSettings;
import synod.paxos.Role;
import synod.simulation.base.SimulationFailure;
import synod.simulation.base.Swarm;
import synod.simulation.node.Computer;
import synod.simulation.node.Epochs;
import synod.simulation.node.SimNode;
import synod.simulation.node.Watcher;

/**
 * Checks that a leader sends heartbeats to the other proposers only while it receives responses
 * from a phase-2 quorum. Otherwise, a leader that can send but not receive would suppress elections
 * indefinitely. Time during which the leader is paused does not count.
 */
public final class DeafLeadersFallSilent implements Watcher {
  private final Epochs epochs;
  private final long minTimeout;

  /** For each ballot, the time of each acceptor's last response, measured by the leader's clock. */
  private final Map<Ballot, Term> terms = new HashMap<>();

  private record Term(long since, Map<String, Long> heardAt) {}

  public DeafLeadersFallSilent(Epochs epochs, PaxosSettings settings) {
    this.epochs = epochs;
    // Add a margin, because timers fire slightly late and a leader may attribute that delay to a
    // subsequent pause.
    this.minTimeout = settings.electionTimeoutMin().toNanos() + Swarm.MILLI;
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
      term.heardAt().put(from, node.activeNanos());
    }
  }

  @Override
  public void sent(Computer from, Effect.Send send) {
    if (send.message() instanceof Message.Heartbeat beat && send.role() == Role.PROPOSER) {
      long now = from.activeNanos();
      Term term = terms.computeIfAbsent(beat.ballot(), any -> new Term(now, new HashMap<>()));
      // A leader waits for twice the timeout announced in its heartbeats. Add a margin, because the
      // announced timeout may have just decreased slightly.
      long timeoutNanos = Math.max(minTimeout, beat.timeoutNanos() * 202 / 100 + Swarm.MILLI);
      Set<String> hears = new HashSet<>();
      term.heardAt()
          .forEach(
              (acceptor, at) -> {
                if (now - at <= timeoutNanos) {
                  hears.add(acceptor);
                }
              });
      if (now - term.since() > timeoutNanos
          && !epochs.of(beat.ballot()).quorums().isPhase2(hears)) {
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
