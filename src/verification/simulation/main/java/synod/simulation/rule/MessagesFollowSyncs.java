package synod.simulation.rule;

import java.util.ArrayList;
import java.util.List;
import synod.paxos.Effect;
import synod.paxos.Entry;
import synod.paxos.Message;
import synod.simulation.base.SimulationFailure;
import synod.simulation.node.Computer;
import synod.simulation.node.Watcher;

/**
 * Checks that an acceptor's promises, votes and entries, and a proposer's prepares, are sent only
 * after they are durable. Also checks that a promise omits no entry that is on the acceptor's disk.
 */
public final class MessagesFollowSyncs implements Watcher {
  private static final String RULE = "messages depend only on durable state";

  private final Ledger ledger;

  public MessagesFollowSyncs(Ledger ledger) {
    this.ledger = ledger;
  }

  @Override
  public void sent(Computer from, Effect.Send send) {
    Message message = send.message();
    if (message instanceof Message.Accepted vote) {
      require(ledger.hasAccepted(from, vote.slot(), vote.ballot()), from, vote);
    } else if (message instanceof Message.Voted run) {
      for (long slot = run.from(); slot <= run.upTo(); slot++) {
        require(ledger.hasAccepted(from, slot, run.ballot()), from, run);
      }
    } else if (message instanceof Message.AcceptedEntries held) {
      held.entries().forEach(entry -> requireHeld(from, entry));
    } else if (message instanceof Message.Promise promise) {
      require(!from.disk().acceptorLog().promised().isBelow(promise.ballot()), from, promise);
      promise.entries().forEach(entry -> requireHeld(from, entry));
      requireComplete(from, promise);
    } else if (message instanceof Message.Prepare prepare) {
      require(from.disk().round() >= prepare.ballot().round(), from, prepare);
    }
  }

  private void requireHeld(Computer from, Entry entry) {
    require(ledger.hasAccepted(from, entry.slot(), entry.ballot()), from, entry);
  }

  private static void requireComplete(Computer from, Message.Promise promise) {
    List<Entry> missing = new ArrayList<>();
    for (Entry held : from.disk().acceptorLog().entries(promise.from(), Integer.MAX_VALUE)) {
      boolean asked =
          held.slot() >= promise.trimmedBelow()
              && (promise.next() == 0 || held.slot() < promise.next());
      if (asked && held.ballot().isBelow(promise.ballot()) && !promise.entries().contains(held)) {
        missing.add(held);
      }
    }
    require(missing.isEmpty(), from, promise);
  }

  private static void require(boolean holds, Computer from, Object what) {
    if (!holds) {
      throw new SimulationFailure(RULE, "%s sent %s", from, what);
    }
  }
}
