package synod.simulation.rule;

import java.util.HashMap;
import java.util.HashSet;
import java.util.List;
import java.util.Map;
import java.util.Set;
import synod.paxos.Ballot;
import synod.paxos.Effect;
import synod.paxos.Message;
import synod.paxos.PaxosSettings;
import synod.paxos.Quorums;
import synod.paxos.Role;
import synod.paxos.proposer.Witnesses;
import synod.simulation.base.SimulationFailure;
import synod.simulation.node.Epochs;
import synod.simulation.node.SimNode;
import synod.simulation.node.SimRole;
import synod.simulation.node.Watcher;

/**
 * Checks that a candidate counts the promise of a disk that may be an older copy only after it has
 * read the logs of that disk's witnesses. It may do without an optional witness that has stopped
 * answering, or for which it has waited long enough, if need be in its previous campaign.
 */
public final class PromisesAreWitnessed implements Watcher {
  private final Epochs epochs;
  private final long timeoutNanos;
  private final Map<Ballot, Campaign> campaigns = new HashMap<>();
  private final Map<SimRole, Campaign> latest = new HashMap<>();
  private final Set<Ballot> elected = new HashSet<>();

  /**
   * @param promises the witnesses that each acceptor needed when its latest promise arrived
   * @param read the acceptors that have shown their logs
   */
  private record Campaign(long since, Map<String, Witnesses> promises, Set<String> read) {}

  public PromisesAreWitnessed(Epochs epochs, PaxosSettings settings) {
    this.epochs = epochs;
    timeoutNanos = settings.witnessTimeout().toNanos();
  }

  @Override
  public void received(SimNode node, Role role, String from, Message message) {
    if (message instanceof Message.Promise promise) {
      Campaign campaign = campaign(node, promise.ballot());
      campaign.promises().merge(from, node.view().witnesses(from), PromisesAreWitnessed::fewer);
      campaign.read().add(from);
    } else if (message instanceof Message.LogExcerpt excerpt) {
      campaign(node, excerpt.ballot()).read().add(from);
    }
  }

  /** The candidate may have counted either of two promises of an acceptor. */
  private static Witnesses fewer(Witnesses one, Witnesses other) {
    Set<String> both = new HashSet<>(one.acceptors());
    both.retainAll(other.acceptors());
    return new Witnesses(both, one.areMandatory() && other.areMandatory());
  }

  private Campaign campaign(SimNode node, Ballot ballot) {
    return campaigns.computeIfAbsent(ballot, any -> begin(node));
  }

  private Campaign begin(SimNode node) {
    SimRole proposer = node.instance(Role.PROPOSER);
    Campaign previous = latest.get(proposer);
    long since =
        previous != null && hasWaited(previous, node.now()) ? previous.since() : node.now();
    Campaign next = new Campaign(since, new HashMap<>(), new HashSet<>());
    latest.put(proposer, next);
    return next;
  }

  private boolean hasWaited(Campaign campaign, long now) {
    return now - campaign.since() >= timeoutNanos
        && campaign.promises().values().stream().anyMatch(each -> !each.acceptors().isEmpty());
  }

  @Override
  public void returned(SimNode node, List<Effect> effects) {
    for (Effect effect : effects) {
      if (effect instanceof Effect.Send send
          && send.message() instanceof Message.Heartbeat first
          && elected.add(first.ballot())) {
        check(node, first.ballot());
      }
    }
  }

  private void check(SimNode node, Ballot ballot) {
    Campaign campaign = campaign(node, ballot);
    Set<String> counting = new HashSet<>(campaign.promises().keySet());
    counting.removeIf(acceptor -> lacksWitness(node, campaign, acceptor));
    // Another rule reports a lack of promises.
    Quorums quorums = epochs.of(ballot).quorums();
    if (quorums.isPhase1(campaign.promises().keySet()) && !quorums.isPhase1(counting)) {
      throw new SimulationFailure(
          "promises are witnessed",
          "%s leads at %s with the promises %s, and has read only %s",
          node,
          ballot,
          campaign.promises(),
          campaign.read());
    }
  }

  private boolean lacksWitness(SimNode node, Campaign campaign, String acceptor) {
    Witnesses needed = campaign.promises().getOrDefault(acceptor, Witnesses.NONE);
    Set<String> missing = new HashSet<>(needed.acceptors());
    missing.removeAll(campaign.read());
    if (needed.areMandatory()) {
      return !missing.isEmpty();
    }
    missing.retainAll(node.view().witnesses(acceptor).acceptors());
    return !missing.isEmpty() && node.now() - campaign.since() < timeoutNanos;
  }
}
