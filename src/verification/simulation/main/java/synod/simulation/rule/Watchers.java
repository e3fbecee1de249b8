package synod.simulation.rule;

import java.util.ArrayList;
import java.util.List;
import java.util.function.Consumer;
import synod.membership.MemberState;
import synod.membership.Members;
import synod.membership.NodeRecord;
import synod.model.internal.Command;
import synod.model.internal.Result;
import synod.paxos.Ballot;
import synod.paxos.DurableRecord;
import synod.paxos.Effect;
import synod.paxos.Message;
import synod.paxos.PaxosSettings;
import synod.paxos.Role;
import synod.simulation.base.SimulationFailure;
import synod.simulation.node.Computer;
import synod.simulation.node.Epochs;
import synod.simulation.node.SimNode;
import synod.simulation.node.Watcher;
import synod.store.Epoch;
import synod.store.KvStateMachine;
import synod.store.log.AppliedCommand;

/**
 * Passes each event to all rule checkers of a run, starting with the ledger. The first violation is
 * stored until the simulation asks for it. Throwing it immediately would not work, because Akka's
 * supervision would treat the exception as a failure of the current actor.
 */
public final class Watchers implements Watcher {
  private final Epochs epochs;
  private final Ledger ledger;
  private final ReplicasAgree replicas;
  private final ExactlyOnceChecker exactlyOnce = new ExactlyOnceChecker();
  private final EarlyLearning earlyLearning = new EarlyLearning();
  private final List<Watcher> all = new ArrayList<>();
  private final DiskGuarantee guarantee;
  private SimulationFailure broken;
  private boolean allowsForks;

  public Watchers(Epochs epochs) {
    this.epochs = epochs;
    ledger = new Ledger(epochs, this);
    replicas = new ReplicasAgree(ledger);
    guarantee = new DiskGuarantee(epochs);
    all.addAll(
        List.of(
            ledger,
            guarantee,
            new OneValuePerSlot(),
            epochs,
            new DiskNeverGoesBack(),
            new MessagesFollowSyncs(ledger),
            new BallotsAreUsedOnce(),
            new LeadersHaveTheirPromises(epochs, ledger),
            replicas,
            new TrimmedEntriesAreStored(epochs),
            new VotersKeepTheirVotes(epochs),
            new IntactDisksKeepTheirIds(epochs),
            new NewValuesFollowRecovery(ledger),
            exactlyOnce));
  }

  /** Adds the rules that inspect the nodes' internal state. */
  public void addRulesOfCores(PaxosSettings settings) {
    all.addAll(
        List.of(
            earlyLearning,
            new OnlyNamedDisksVote(epochs),
            new PromisesHaveCome(epochs),
            new PromisesAreWitnessed(epochs, settings),
            new CampaignsAreGranted(settings),
            new DeafLeadersFallSilent(epochs, settings),
            new ReadIndexesAreCurrent(),
            new ReadsAreConfirmed(epochs, ledger),
            new NoVoteIsConcealed(),
            new ChosenSlotsAreNotConcealed(),
            new LearnersAreNotified(),
            new MembersDecideWhoJoins(epochs),
            new OneClusterServes(epochs),
            new LostWritesAreKept(),
            new StatesFollowTheDiagram(),
            new LogTimeIsMeasured(),
            new LogTimeNeverJumps(),
            new StallsAreNotCounted(),
            new TermsBeginSlowly(),
            new LaggardsCatchUpFirst(settings)));
  }

  public void add(Watcher watcher) {
    all.add(watcher);
  }

  /** Suspends the rules that assume one cluster with one log. */
  public void allowForks() {
    allowsForks = true;
  }

  /**
   * Whether a scenario has allowed forks, or a value was lost as the {@link DiskGuarantee} allows.
   */
  public boolean allowsForks() {
    return allowsForks;
  }

  public EarlyLearning earlyLearning() {
    return earlyLearning;
  }

  public DiskGuarantee guarantee() {
    return guarantee;
  }

  /** Adds a reference replica, for runs in which the nodes' applied entries cannot be observed. */
  public void addReplica() {
    all.add(new ReferenceReplica(replicas, exactlyOnce));
  }

  /** See {@link ExactlyOnceChecker#firstResult}. */
  public Result.Applied firstResult(long revision) {
    return exactlyOnce.firstResult(revision);
  }

  /**
   * @throws SimulationFailure if a rule was broken
   */
  public void check() {
    if (broken != null) {
      throw broken;
    }
  }

  /** Records a violation that was detected outside the watchers. */
  public void broken(SimulationFailure breach) {
    if (broken == null) {
      broken = breach;
    }
  }

  /** The rules do not apply to the log of another cluster. */
  private void dispatch(Computer node, Consumer<Watcher> what) {
    if (!node.disk().isForeign()) {
      dispatch(what);
    }
  }

  private void dispatch(Consumer<Watcher> what) {
    try {
      for (Watcher rule : all) {
        if (!allowsForks
            || rule instanceof IntactDisksKeepTheirIds
            || rule instanceof LostWritesAreKept
            || rule instanceof StatesFollowTheDiagram) {
          what.accept(rule);
        }
      }
    } catch (SimulationFailure breach) {
      if (broken != null || !guarantee.excuses(breach)) {
        broken(breach);
        throw breach;
      }
      allowForks();
    }
  }

  @Override
  public void writing(Computer node, List<DurableRecord> records) {
    dispatch(node, watcher -> watcher.writing(node, records));
  }

  @Override
  public void written(Computer node, List<DurableRecord> records) {
    dispatch(node, watcher -> watcher.written(node, records));
  }

  @Override
  public void chosen(long slot, Ballot ballot, byte[] value) {
    dispatch(watcher -> watcher.chosen(slot, ballot, value));
  }

  @Override
  public void termBegan(SimNode node) {
    dispatch(node, watcher -> watcher.termBegan(node));
  }

  @Override
  public void created(SimNode node, Ballot ballot, byte[] entry) {
    dispatch(node, watcher -> watcher.created(node, ballot, entry));
  }

  @Override
  public void received(SimNode node, Role role, String from, Message message) {
    dispatch(node, watcher -> watcher.received(node, role, from, message));
  }

  @Override
  public void returned(SimNode node, List<Effect> effects) {
    if (!effects.isEmpty()) {
      dispatch(node, watcher -> watcher.returned(node, effects));
    }
  }

  @Override
  public void offloaded(SimNode node, Role role) {
    dispatch(node, watcher -> watcher.offloaded(node, role));
  }

  @Override
  public void sent(Computer from, Effect.Send send) {
    dispatch(from, watcher -> watcher.sent(from, send));
  }

  @Override
  public void applied(
      SimNode node, long firstSlot, List<byte[]> values, List<AppliedCommand> results) {
    dispatch(node, watcher -> watcher.applied(node, firstSlot, values, results));
  }

  @Override
  public void advanced(SimNode node, List<byte[]> values, KvStateMachine machine) {
    dispatch(node, watcher -> watcher.advanced(node, values, machine));
  }

  @Override
  public void compared(Computer node, KvStateMachine machine) {
    dispatch(node, watcher -> watcher.compared(node, machine));
  }

  @Override
  public void saved(Computer node, NodeRecord stored) {
    dispatch(node, watcher -> watcher.saved(node, stored));
  }

  @Override
  public void drewId(SimNode node, String id) {
    dispatch(node, watcher -> watcher.drewId(node, id));
  }

  @Override
  public void renamed(Computer node, NodeRecord from) {
    dispatch(node, watcher -> watcher.renamed(node, from));
  }

  @Override
  public void changedState(SimNode node, MemberState.Kind from, MemberState.Kind to) {
    dispatch(watcher -> watcher.changedState(node, from, to));
  }

  @Override
  public void entered(Computer node, Epoch epoch) {
    dispatch(node, watcher -> watcher.entered(node, epoch));
  }

  @Override
  public void decided(Computer node, Members next) {
    dispatch(node, watcher -> watcher.decided(node, next));
  }

  @Override
  public void elected(Computer node) {
    dispatch(watcher -> watcher.elected(node));
  }

  @Override
  public void discarding(Computer node) {
    dispatch(watcher -> watcher.discarding(node));
  }

  @Override
  public void routed(Computer from, Computer to, Message message) {
    dispatch(from, watcher -> watcher.routed(from, to, message));
  }

  @Override
  public void admitted(Computer node, String from, Message message) {
    dispatch(node, watcher -> watcher.admitted(node, from, message));
  }

  @Override
  public void readBegan(SimNode node, Object read) {
    dispatch(node, watcher -> watcher.readBegan(node, read));
  }

  @Override
  public void readConfirmed(SimNode node, Message.ReadIndexRequest round, long index) {
    dispatch(node, watcher -> watcher.readConfirmed(node, round, index));
  }

  @Override
  public void readAnswered(SimNode node, Object read, long slot) {
    dispatch(node, watcher -> watcher.readAnswered(node, read, slot));
  }

  @Override
  public void acknowledged(Command command, Result result) {
    dispatch(watcher -> watcher.acknowledged(command, result));
  }
}
