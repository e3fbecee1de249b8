package synod.node.role;

import static akka.actor.typed.javadsl.Behaviors.supervise;

import akka.actor.typed.Behavior;
import akka.actor.typed.SupervisorStrategy;
import akka.actor.typed.javadsl.Receive;
import java.util.ArrayList;
import java.util.List;
import java.util.Optional;
import java.util.Set;
import java.util.function.Consumer;
import java.util.function.Predicate;
import java.util.function.Supplier;
import org.jspecify.annotations.Nullable;
import synod.bytes.CodecException;
import synod.log.Log;
import synod.node.config.ClusterId;
import synod.node.config.HeapBudget;
import synod.node.config.NodeConfig;
import synod.node.health.NodeEvent;
import synod.node.message.GatewayMessage;
import synod.node.message.LearnerMessage;
import synod.node.message.ProposerMessage;
import synod.node.message.RoleProtocol;
import synod.node.runtime.LocalRoles;
import synod.node.runtime.NodeContext;
import synod.node.state.LogTime;
import synod.node.state.MembershipFacts;
import synod.paxos.Configuration;
import synod.paxos.Effect;
import synod.paxos.InvariantViolation;
import synod.paxos.Message;
import synod.paxos.ProtocolEvent;
import synod.paxos.Role;
import synod.paxos.Snapshot;
import synod.paxos.learner.Learner;
import synod.storage.file.StorageFailure;
import synod.storage.log.LearnerLog;
import synod.storage.snapshot.SnapshotStore;
import synod.store.DamageMark;
import synod.store.KvStateMachine;
import synod.store.Renumbering;
import synod.store.log.AppliedCommand;
import synod.store.log.EntryCodec;
import synod.store.mvcc.IndexTooLargeException;

/**
 * The Paxos learner: applies the values that the {@link Learner} core delivers to the state
 * machine, which publishes views for readers. Small entries are applied on the node's loop. All
 * work that may need the disk, including all snapshot work, runs on a storage thread. Later work is
 * queued behind deferred work to preserve the order.
 */
public final class LearnerActor extends RoleActor {
  private static final Log LOG = Log.of(LearnerActor.class);

  /**
   * Number of bytes verified per scrub step. The learner applies no entries during a step, which
   * takes a few milliseconds.
   */
  private static final long SCRUB_BYTES = 512 << 10;

  /** The rest between two passes of the scrub, in units of {@code synod.compare-interval}. */
  private static final int SCRUB_REST = 6;

  /**
   * The longest {@link #backlog} whose entries are applied on the loop. A longer one would make a
   * long turn, even if each entry is small.
   */
  private static final int MAX_BACKLOG = 128;

  private final LocalRoles roles;
  private final MembershipFacts membership;
  private final Consumer<LogTime> logTime;
  private final SnapshotStore snapshots;
  private final LearnerLog log;

  // The state machine, which is replaced when a snapshot is installed.
  private KvStateMachine machine;
  private Learner learner;

  /** The configuration of the state machine's epoch. */
  private Configuration configuration;

  private final LearnerSnapshots snapshotting;
  private final LearnerFacts facts;
  private final SnapshotReceivers receivers = new SnapshotReceivers();
  private final Digests digests = new Digests();

  private final BlockingWork work = new BlockingWork(true);

  /** The time at which the scrub's rest ends. */
  private long scrubAt = node.now();

  /**
   * Returns the supervised actor. It is restarted after a failure, unless its replica is damaged:
   * that replica must not serve, and a restart would not repair it.
   *
   * @param logTime receives the replica's log time whenever it advances
   */
  public static Behavior<LearnerMessage> create(RoleEnvironment env, Consumer<LogTime> logTime) {
    Behavior<LearnerMessage> actor =
        RoleIncarnation.create(
            env, Role.LEARNER, incarnation -> new LearnerActor(incarnation, logTime));
    actor = supervise(actor).onFailure(InvariantViolation.class, SupervisorStrategy.stop());
    actor = supervise(actor).onFailure(StorageFailure.class, SupervisorStrategy.stop());
    return supervise(actor).onFailure(Exception.class, RoleActor.RESTART);
  }

  LearnerActor(RoleIncarnation incarnation, Consumer<LogTime> logTime) {
    super(incarnation);
    this.roles = incarnation.env().roles();
    this.membership = node.membership();
    this.logTime = logTime;
    this.snapshots = node.storage().snapshots();
    this.log = node.storage().learnerLog();
    this.snapshotting = new LearnerSnapshots(node, roles.learner());
    this.facts = new LearnerFacts(node);
    begin();
    work.begin();
  }

  @Override
  void resumed() {
    long before = node.facts().view().appliedSlot();
    if (machine.applied() < before) {
      LOG.info(
          "{}: the state was reopened at slot {} and learns again up to {}",
          node.name(),
          machine.applied(),
          before);
      roles.proposer().send(new ProposerMessage.LearnerWentBack());
    }
    roles.gateway().send(new GatewayMessage.LearnerResumed());
    work.runOrDefer(BlockingWork.ALWAYS, () -> snapshotting.makeStateAvailable(machine));
  }

  /** Opens the state machine, replays the log, and creates a core that resumes at the next slot. */
  private void begin() {
    machine = openState(node);
    log.replay(machine.applied(), this::replay);
    showState();
    configuration = enterEpoch();
    NodeConfig config = node.config();
    learner =
        new Learner(
            node.name(),
            config.has(Role.ACCEPTOR),
            config.has(Role.PROPOSER),
            configuration,
            EntryCodec::endsEpoch,
            node.paxos(),
            machine.applied(),
            log,
            snapshots,
            node.now());
  }

  /**
   * Loads the state machine from the node's storage.
   *
   * @throws InvariantViolation if the state is damaged or can't be read
   * @throws StorageFailure if the key index does not fit
   */
  private static KvStateMachine openState(NodeContext node) {
    DamageMark.read(node.storage().state())
        .ifPresent(
            reason -> {
              node.membership().reportDamage(reason);
              throw new InvariantViolation(
                  "this replica must not serve: " + reason + " (found before the last start)");
            });
    try {
      Renumbering.carryOut(
          node.storage().state(),
          ClusterId.formedAtMillis(node.membership().view().stored().clusterId()));
      return loadIndex(node);
    } catch (CodecException e) {
      throw new InvariantViolation("the stored state can't be read: " + e.getMessage());
    }
  }

  private static KvStateMachine loadIndex(NodeContext node) {
    long heap = node.config().admission().heap();
    // Allow the index to use both of its budgets, so that a node with a slightly undersized heap
    // can still delete keys.
    long room = HeapBudget.loadableIndex(heap);
    try {
      return new KvStateMachine(
          node.storage().state(),
          node.formatVersion(),
          node.views(),
          room,
          HeapBudget.RECENT_VALUES.of(heap));
    } catch (IndexTooLargeException e) {
      String advice = HeapBudget.adviceForIndex(heap, e.bytes());
      throw new StorageFailure("the stored keys don't fit into memory: " + advice, e);
    }
  }

  private void replay(long slot, List<byte[]> values) {
    applyToMachine(slot, values, origin -> false);
    writeIfDue();
  }

  private void showState() {
    logTime.accept(LogTime.of(machine, node.now()));
    // A reopened state that is still behind could bring back permissions that were revoked.
    if (node.views().hasView()) {
      node.state().access().control(machine.access());
    }
  }

  /** Returns the time spent, in nanoseconds. */
  private long writeIfDue() {
    if (!machine.wantsWrite()) {
      return 0;
    }
    long start = node.now();
    machine.write();
    return node.now() - start;
  }

  @Override
  List<Effect> onPaxos(String from, Message message, long now) {
    if (message instanceof Message.Chosen notice && !notice.ballot().isBelow(learner.leader())) {
      facts.leaderHeard(now);
    }
    receivers.heard(from, message, learner.applied(), now);
    boolean readsDisk =
        message instanceof Message.FetchChosen
            || message instanceof Message.FetchSnapshot
            || message instanceof Message.SnapshotOffer;
    return work.doOrDefer(() -> readsDisk, () -> execute(learner.receive(from, message, now)));
  }

  @Override
  @Nullable Supplier<List<Effect>> takeBlocking() {
    return work.take();
  }

  @Override
  void valuesDropped(long upTo) {
    learner.dropped(upTo);
  }

  /**
   * Executes the effects that concern this replica, in order.
   *
   * @return the remaining effects
   */
  private List<Effect> execute(List<Effect> effects) {
    List<Effect> others = new ArrayList<>(effects.size());
    for (Effect effect : effects) {
      if (effect instanceof Effect.Apply values) {
        others.addAll(work.doOrDefer(() -> mayBlock(values), () -> apply(values)));
      } else if (effect instanceof Effect.KeepSnapshotPart part) {
        snapshotting.keep(part);
      } else if (effect instanceof Effect.InstallSnapshot whole) {
        snapshotting.verify(whole.snapshot());
      } else {
        others.addAll(work.doOrDefer(BlockingWork.NEVER, () -> List.of(effect)));
      }
    }
    return others;
  }

  @Override
  public Receive<RoleProtocol> createReceive() {
    return newRoleReceiveBuilder()
        .onMessage(LearnerMessage.DigestQuery.class, this::onDigestQuery)
        .onMessage(LearnerMessage.ReportQuery.class, this::onReportQuery)
        .onMessage(LearnerMessage.Scrub.class, this::onScrub)
        .onMessage(LearnerMessage.ReclaimSpace.class, this::onReclaimSpace)
        .onMessage(LearnerMessage.SnapshotTaken.class, this::onSnapshotTaken)
        .onMessage(LearnerMessage.SnapshotKept.class, this::onSnapshotKept)
        .onMessage(LearnerMessage.SnapshotVerified.class, this::onSnapshotVerified)
        .onMessage(LearnerMessage.SnapshotUnusable.class, this::onSnapshotUnusable)
        .build();
  }

  private Behavior<RoleProtocol> onDigestQuery(LearnerMessage.DigestQuery query) {
    digests.ask(query.replyTo());
    return proceed();
  }

  private Behavior<RoleProtocol> onReportQuery(LearnerMessage.ReportQuery query) {
    query.replyTo().tell(new LearnerMessage.ReplicaReport(machine.report(), machine.revision()));
    return proceed();
  }

  private Behavior<RoleProtocol> onScrub(LearnerMessage.Scrub scrub) {
    if (machine.wantsWrite()) {
      // An idle store applies no entries that would trigger this write.
      work.runOrDefer(BlockingWork.ALWAYS, this::writeIfDue);
    }
    if (node.now() - scrubAt >= 0) {
      work.runOrDefer(BlockingWork.ALWAYS, () -> scrub(scrub.steps()));
    }
    return proceed();
  }

  private Behavior<RoleProtocol> onReclaimSpace(LearnerMessage.ReclaimSpace reclaim) {
    work.runOrDefer(BlockingWork.ALWAYS, () -> snapshotting.reclaimSpace(reclaim.merges()));
    return proceed();
  }

  private Behavior<RoleProtocol> onSnapshotTaken(LearnerMessage.SnapshotTaken taken) {
    return perform(work.doOrDefer(BlockingWork.ALWAYS, () -> taken(taken.snapshot())));
  }

  private Behavior<RoleProtocol> onSnapshotKept(LearnerMessage.SnapshotKept kept) {
    return perform(execute(learner.snapshotKept(kept.snapshot(), kept.upTo(), node.now())));
  }

  private Behavior<RoleProtocol> onSnapshotVerified(LearnerMessage.SnapshotVerified verified) {
    long now = node.now();
    return perform(work.doOrDefer(BlockingWork.ALWAYS, () -> install(verified.snapshot(), now)));
  }

  private Behavior<RoleProtocol> onSnapshotUnusable(LearnerMessage.SnapshotUnusable unusable) {
    return perform(learner.snapshotFailed(unusable.snapshot(), unusable.reason(), node.now()));
  }

  private void scrub(int steps) {
    Optional<Boolean> isSound = machine.scrub(SCRUB_BYTES);
    if (!isSound.orElse(true)) {
      stopServing("the stored records don't match the log");
    } else if (isSound.isPresent()) {
      scrubAt = node.now() + SCRUB_REST * node.config().housekeeping().compareInterval().toNanos();
    } else if (steps > 1) {
      roles.learner().send(new LearnerMessage.Scrub(steps - 1));
    }
  }

  private boolean mayBlock(Effect.Apply values) {
    return backlog() > MAX_BACKLOG || !machine.isQuick(values.values()) || divergence().isPresent();
  }

  private Optional<String> divergence() {
    return machine.agreement().verdict(configuration.learners());
  }

  /** Records and applies chosen values, then passes the results to the gateway. */
  private List<Effect> apply(Effect.Apply values) {
    log.append(values.entries());
    long start = node.now();
    List<AppliedCommand> ours =
        applyToMachine(values.firstSlot(), values.values(), node.name()::equals);
    long applyNanos = node.now() - start;
    showState();
    membership.lineage(machine.lineage());
    divergence().ifPresent(this::stopServing);
    if (node.events().entriesWanted()) {
      node.events()
          .publish(new NodeEvent.EntriesApplied(node.name(), values.firstSlot(), values.values()));
    }
    // Publish the facts before sending results, because responses take their revision from them.
    publish();
    if (!ours.isEmpty()) {
      roles.gateway().send(new GatewayMessage.ResultsHere(ours));
    }
    roles.viewPublished();
    if (snapshotting.isDue(values.entries())) {
      work.runOrDefer(BlockingWork.ALWAYS, snapshotting::take);
    }
    boolean writes = machine.wantsWrite();
    work.runOrDefer(
        () -> writes, () -> node.load().committed(applyNanos + (writes ? writeIfDue() : 0)));
    return hasNewEpoch() ? continueInNewEpoch() : List.of();
  }

  // Epochs

  private boolean hasNewEpoch() {
    return machine.epoch().number() > configuration.epoch();
  }

  /**
   * Flushes the state and enters the new epoch. The new members' decisions depend on the earlier
   * log entries, so those entries must survive even if all nodes lose power.
   */
  private Configuration enterEpoch() {
    Configuration entered = membership.view().configuration(machine.epoch());
    if (machine.epoch().number() > membership.reached().number()) {
      node.storage().state().flush();
      membership.reach(machine.epoch());
    }
    membership.lineage(machine.lineage());
    return entered;
  }

  private List<Effect> continueInNewEpoch() {
    Set<String> before = configuration.learners();
    configuration = enterEpoch();
    if (!before.containsAll(configuration.learners())) {
      snapshotting.prepareForNewNode();
    }
    return execute(learner.enter(configuration, node.now()));
  }

  private List<AppliedCommand> applyToMachine(
      long slot, List<byte[]> values, Predicate<String> isWanted) {
    try {
      int version = machine.version();
      // The results are messages for the gateway.
      long maxRepeatedBytes = node.config().budget(HeapBudget.REPLICATION) / 8;
      List<AppliedCommand> results = machine.apply(slot, values, isWanted, maxRepeatedBytes);
      if (machine.version() > version) {
        // The version that this node reports must not decrease after a crash.
        node.storage().state().flush();
      }
      return results;
    } catch (CodecException e) {
      // If this replica skipped the entry, it would diverge from the replicas that can read it.
      throw new InvariantViolation(
          "the log can't be read at slot " + machine.applied() + ": " + e.getMessage());
    }
  }

  /**
   * Stops this replica, even across process restarts, until its state is fetched from another node.
   */
  private void stopServing(String reason) {
    node.views().close();
    DamageMark.write(node.storage().state(), reason);
    node.membership().reportDamage(reason);
    throw new InvariantViolation(
        "this replica must not serve: " + reason + " (slot " + machine.applied() + ")");
  }

  // Snapshots

  /**
   * Releases the chosen values up to the oldest snapshot, once the acceptor has trimmed them. A
   * node that fetches the oldest snapshot needs only later entries. The same is true of replay
   * after a restart, because the state was flushed before the snapshot was taken. The {@link
   * SnapshotReceivers} may need earlier entries.
   */
  private List<Effect> taken(Snapshot snapshot) {
    long below = Math.min(snapshots.oldestSlot(), machine.applied()) + 1;
    long needed = receivers.firstNeededSlot(node.state().space().diskUse(), node.now());
    log.releaseApplied(Math.min(below, needed), membership.view().holdsVotes());
    return learner.checkpointed(snapshot);
  }

  /** Replaces the replica with a verified snapshot, unless the snapshot is no longer needed. */
  private List<Effect> install(Snapshot snapshot, long now) {
    if (!learner.isFetching(snapshot)) {
      return List.of(); // the snapshot was verified for an earlier incarnation
    }
    if (snapshot.slot() <= machine.applied()) {
      return learner.snapshotFailed(snapshot, "the log caught up first", now);
    }
    digests.interrupt();
    String source = learner.snapshotSource();
    snapshots.install(snapshot);
    begin();
    learner.installedFrom(source, node.now());
    publish();
    roles.gateway().send(new GatewayMessage.ResultsLost());
    roles.viewPublished();
    snapshotting.makeStateAvailable(machine);
    return List.of(new Effect.Publish(new ProtocolEvent.SnapshotInstalled(machine.applied())));
  }

  // Time

  @Override
  boolean wantsFlush() {
    return digests.isWanted();
  }

  @Override
  List<Effect> flush(long now) {
    work.runOrDefer(BlockingWork.ALWAYS, () -> digests.step(machine));
    return List.of();
  }

  @Override
  List<Effect> tick(long now) {
    log.tick();
    // A tick may deliver values, which must be applied after the values of deferred messages.
    return work.doOrDefer(BlockingWork.NEVER, () -> execute(learner.tick(now)));
  }

  @Override
  long wakeUpAt() {
    return learner.wakeUpAt();
  }

  @Override
  void publish() {
    facts.show(learner, machine);
  }

  @Override
  void close() {
    digests.interrupt();
    log.flush();
    facts.ended();
  }
}
