package synod.simulation.rule;

import synod.paxos.Effect;
import synod.paxos.Message;
import synod.simulation.base.SimulationFailure;
import synod.simulation.node.Computer;
import synod.simulation.node.Epochs;
import synod.simulation.node.Watcher;

/**
 * Checks that no value is proposed at a ballot until a phase-1 quorum has durably promised that
 * ballot.
 */
public final class LeadersHaveTheirPromises implements Watcher {
  private final Epochs epochs;
  private final Ledger ledger;

  public LeadersHaveTheirPromises(Epochs epochs, Ledger ledger) {
    this.epochs = epochs;
    this.ledger = ledger;
  }

  @Override
  public void sent(Computer from, Effect.Send send) {
    if (send.message() instanceof Message.Accept accept
        && ledger.promisesOf(accept.ballot()) < epochs.of(accept.ballot()).quorums().phase1()) {
      throw new SimulationFailure(
          "leaders have their promises",
          "%s proposes at %s, which %d acceptors have promised",
          from,
          accept.ballot(),
          ledger.promisesOf(accept.ballot()));
    }
  }
}
