package synod.simulation.node;

import java.util.ArrayDeque;
import java.util.ArrayList;
import java.util.Collections;
import java.util.Deque;
import java.util.List;
import java.util.Optional;
import java.util.OptionalLong;
import synod.membership.DiskLineage;
import synod.membership.Members;
import synod.membership.NodeRecord;
import synod.paxos.Ballot;
import synod.paxos.DurableRecord;
import synod.paxos.PaxosSettings;
import synod.paxos.acceptor.AcceptorLog;
import synod.paxos.acceptor.MemoryAcceptorLog;
import synod.paxos.learner.ChosenRange;
import synod.simulation.base.SimulationFailure;
import synod.storage.NodeStorage;
import synod.storage.file.DiskUse;
import synod.storage.log.WalAppender;
import synod.storage.task.TaskFailures;
import synod.store.Epoch;
import synod.store.StoredPosition;
import synod.store.backend.MemoryStore;
import synod.store.backend.OrderedStore;

/**
 * An in-memory simulation of a node's disk. Log writes that are queued during a write form the next
 * batch, which becomes durable after a delay. After a failed write, no further writes complete
 * until the process restarts.
 *
 * <p>A crash loses all queued writes, as well as any unwritten records of chosen slots. A random
 * prefix of the batch in flight survives; each write is atomic. Any unflushed suffix of the writes
 * to the learner's state may be lost.
 */
public final class SimDisk implements NodeStorage {
  /** The ID of the cluster from which foreign disks come. */
  public static final String FOREIGN = "foreign";

  private final World sim;
  private final Computer computer;
  private final MemoryStore state = new MemoryStore();
  private TaskFailures failures = new TaskFailures();
  private final SimSnapshots snapshots;
  private MemoryAcceptorLog log = new MemoryAcceptorLog();
  private WalAppender walAppender = openWalAppender();
  private NodeRecord membership;

  /** The current process's view of the learner's state; null until first requested. */
  private OrderedStore opened;

  private final Deque<Write> queue = new ArrayDeque<>();
  private List<Write> inFlight = List.of();

  /** Counts crashes, so that completions scheduled before the last crash are ignored. */
  private int epoch;

  /** The number of disk IDs that this computer has generated. */
  private int ids;

  private int mounts;
  private Ballot promisedAtMount = Ballot.NONE;
  private long forgotUpTo = -1;
  private long epochAtStart;
  private Damage damage = Damage.NONE;

  /** The intact disk that is mounted late; null if there is none. */
  private Image unmounted;

  private boolean spaceLow;
  private boolean syncsHang;
  private boolean failed;
  private boolean failNext;
  private Runnable duringNextWrite;

  /** What is known to be wrong with a disk. */
  public enum Damage {
    NONE,
    /** The learner refuses its state, but the acceptor's log is intact. */
    STATE,
    /** The log fails its checksum, so the node cannot start. */
    LOG
  }

  private record Write(List<DurableRecord> records, Runnable onDurable) {}

  SimDisk(World sim, Computer computer) {
    this.sim = sim;
    this.computer = computer;
    this.snapshots = new SimSnapshots(sim, computer);
    membership = NodeRecord.empty(newId());
  }

  @Override
  public NodeRecord membership() {
    return membership;
  }

  @Override
  public void save(NodeRecord next) {
    NodeRecord before = membership;
    membership = NodeRecord.decode(next.encode()).withCopy(next.isCopy());
    if (!before.disk().equals(id())) {
      if (before.isFormed()) {
        sim.watch().renamed(computer, before);
      }
      if (!DiskLineage.continues(id(), before.disk())) {
        forgotUpTo = -1; // Nothing was promised under the new ID.
      }
    }
    sim.watch().saved(computer, membership);
  }

  @Override
  public Optional<String> whyNoRepair() {
    return Optional.empty();
  }

  // The acceptor's log

  @Override
  public AcceptorLog acceptorLog() {
    return log;
  }

  @Override
  public WalAppender walAppender() {
    return walAppender;
  }

  /** The slots whose chosen values are durable in the log. */
  public ChosenRange chosen() {
    return log.chosen();
  }

  /** Returns the value that the log has recorded as chosen in a slot; empty if there is none. */
  public byte[] chosenValue(long slot) {
    return log.values(slot, 1).stream().findFirst().orElse(new byte[0]);
  }

  private WalAppender openWalAppender() {
    return new WalAppender(
        log.chosen(), log.trimmedBelow(), PaxosSettings.FULL_BUFFER_BYTES, log, this::enqueue);
  }

  @Override
  public long round() {
    return log.round();
  }

  @Override
  public void write(List<DurableRecord> records, Runnable onDurable) {
    sim.watch().writing(computer, records);
    walAppender.write(records, onDurable);
  }

  private void enqueue(List<DurableRecord> records, Runnable onDurable) {
    if (!failed) {
      queue.add(new Write(records, onDurable));
      begin();
    }
  }

  @Override
  public void barrier(Runnable onEnd) {
    enqueue(List.of(), onEnd);
  }

  private void begin() {
    if (inFlight.isEmpty() && !queue.isEmpty() && !syncsHang) {
      inFlight = new ArrayList<>(queue);
      queue.clear();
      int planned = epoch;
      long latency = sim.diskLatency();
      if (duringNextWrite != null) {
        latency += computer.interruption();
        sim.queue().after(latency / 2, duringNextWrite);
        duringNextWrite = null;
      }
      sim.queue()
          .after(
              latency,
              () -> {
                if (planned == epoch) {
                  complete();
                }
              });
    }
  }

  private void complete() {
    List<Write> done = inFlight;
    inFlight = List.of();
    sim.trace().add(1, computer.index() * 1000L + done.size());
    if (failNext) {
      failNext = false;
      fail(done);
      return;
    }
    done.forEach(this::makeDurable);
    done.forEach(write -> computer.here(write.onDurable()));
    begin();
  }

  private void fail(List<Write> batch) {
    sim.trace().say("%s  a write fails", computer);
    if (sim.mutant().ignoresFailedWrites()) {
      batch.forEach(write -> computer.here(write.onDurable()));
      begin();
      return;
    }
    leaveSome(batch);
    if (sim.mutant().hidesFailedWrites()) {
      begin();
      return;
    }
    failed = true;
    walAppender.writesFailed();
    queue.clear();
    computer.here(computer::storageLost);
  }

  private void makeDurable(Write write) {
    if (!write.records().isEmpty()) {
      log.write(write.records());
      sim.watch().written(computer, write.records());
    }
  }

  /** Makes a random prefix of an interrupted batch durable. */
  private void leaveSome(List<Write> batch) {
    int left = sim.random().nextInt(batch.size() + 1);
    batch.subList(0, left).forEach(this::makeDurable);
  }

  /** Erases the acceptor's log. */
  public void wipe() {
    log = new MemoryAcceptorLog();
    walAppender = openWalAppender();
  }

  /** The ID under which this disk votes. A copy has the same ID. */
  public String id() {
    return membership.disk();
  }

  /** Returns an ID that no disk has had. */
  public String newId() {
    return computer.host() + "." + ids++;
  }

  /** The number of times that this computer has got another disk, or a copy of one. */
  public int mounts() {
    return mounts;
  }

  /** The epoch of the state on this disk. */
  public long storedEpoch() {
    return Epoch.load(state).number();
  }

  /** The promise that this disk held when it was last mounted. */
  public Ballot promisedAtMount() {
    return promisedAtMount;
  }

  /** Whether the data belongs to another cluster than the simulated one. */
  public boolean isForeign() {
    return membership.clusterId().equals(FOREIGN);
  }

  /** Whether this disk may lack promises and votes that were given under its ID in an epoch. */
  public boolean mayHaveForgotten(long epoch) {
    return epoch <= forgotUpTo;
  }

  /**
   * Whether another disk with this ID may have been further ahead when the process started. A copy
   * is current again once it has a new ID, or starts in an epoch that its original has never seen.
   */
  public boolean mayHaveStartedBehind() {
    return mayHaveForgotten(epochAtStart);
  }

  /** Records that no copy of this disk is used elsewhere in the epochs after the given one. */
  public void hasNoTwinAfter(long epoch) {
    forgotUpTo = Math.min(forgotUpTo, epoch);
  }

  public Damage damage() {
    return damage;
  }

  /** Damages this disk. No process may be running. */
  public void damage(Damage found) {
    damage = found;
  }

  /** Replaces this disk with an empty one. No process may be running. */
  public void replace() {
    replace(NodeRecord.empty(newId()));
  }

  /** Moves the data aside, and leaves only the given record. No process may be running. */
  public void replace(NodeRecord next) {
    mount(new Image(next, new MemoryAcceptorLog(), new MemoryStore(), 0, -1, Damage.NONE));
  }

  /**
   * The contents of a disk at one time.
   *
   * @param held the slot up to which the state is durable
   * @param forgotUpTo the last epoch for which {@link #mayHaveForgotten} holds; -1 if there is none
   */
  public record Image(
      NodeRecord membership,
      MemoryAcceptorLog log,
      MemoryStore state,
      long held,
      long forgotUpTo,
      Damage damage) {
    /** Returns this image as a copy whose original has been in use up to the given epoch. */
    public Image outdatedIn(long epoch) {
      return new Image(membership, log, state, held, epoch, damage);
    }

    /** Returns this image as a copy of its files, which a node can recognize. */
    public Image asFiles() {
      return new Image(
          membership.withCopy(membership.isFormed()), log, state, held, forgotUpTo, damage);
    }
  }

  /** Returns a copy of this disk, like a snapshot of its volume. */
  public Image image() {
    return new Image(membership, log.copy(), state.copy(), snapshots.held(), forgotUpTo, damage);
  }

  /** Replaces this disk with an image, which must not be used again. No process may be running. */
  public void mount(Image image) {
    mounts++;
    membership = image.membership();
    forgotUpTo = image.forgotUpTo();
    damage = image.damage();
    log = image.log();
    promisedAtMount = log.promised();
    walAppender = openWalAppender();
    state.become(image.state());
    epochAtStart = storedEpoch();
    opened = null;
    snapshots.wipe(image.held());
  }

  /**
   * Sets this disk aside and uses an empty one, or returns to the disk that was set aside. No
   * process may be running.
   */
  public void toggleMount() {
    if (unmounted == null) {
      unmounted = image();
      replace();
    } else {
      mount(unmounted);
      unmounted = null;
    }
  }

  /**
   * Returns the slot up to which this computer's disk that votes in an epoch holds the state, even
   * if it is not mounted. The result is empty if that disk is gone or was rolled back.
   */
  public OptionalLong heldIn(Members members) {
    if (members.isVoterDisk(computer.name(), id()) && !mayHaveForgotten(members.epoch())) {
      return OptionalLong.of(snapshots.held());
    }
    return unmounted != null
            && members.isVoterDisk(computer.name(), unmounted.membership().disk())
            && unmounted.forgotUpTo() < members.epoch()
        ? OptionalLong.of(unmounted.held())
        : OptionalLong.empty();
  }

  /** Returns a copy of the acceptor's current log. */
  public MemoryAcceptorLog copyOfLog() {
    return log.copy();
  }

  /** Replaces the acceptor's log with an earlier copy. No process may be running. */
  public void setBack(MemoryAcceptorLog copy) {
    log = copy;
    walAppender = openWalAppender();
  }

  // The learner's state

  /**
   * Returns the store with the learner's state. After a failed commit, the store is reopened and
   * may lack unflushed writes.
   */
  @Override
  public OrderedStore state() {
    if (state.hasStaged()) {
      state.crash(sim.random()::nextInt);
      opened = null;
    }
    if (opened == null) {
      state.wantWriteAfter(sim.swarm().commitBytes());
      opened = computer.opened(state);
    }
    return opened;
  }

  @Override
  public SimSnapshots snapshots() {
    return snapshots;
  }

  /** Flushes all committed state and returns a copy for a snapshot. */
  MemoryStore freeze() {
    state(); // Discards the staged changes of any failed commit.
    state.flush();
    return state.copy();
  }

  /** Replaces the state with the state of a snapshot. */
  void become(MemoryStore other) {
    sim.mutant().installing(state, other);
    state.become(other);
    opened = null;
  }

  // Disk usage and faults

  @Override
  public TaskFailures failures() {
    return failures;
  }

  @Override
  public DiskUse diskUse() {
    return new DiskUse(spaceLow, false, 0, Collections.emptySortedMap());
  }

  @Override
  public void close() {}

  /** Simulates the effect of a process crash on the disk. */
  void crash() {
    epoch++;
    leaveSome(inFlight);
    inFlight = List.of();
    queue.clear();
    failed = false;
    failNext = false;
    state.crash(sim.random()::nextInt);
    snapshots.crash();
    failures = new TaskFailures();
    epochAtStart = storedEpoch();
    log = log.copy();
    walAppender = openWalAppender();
    opened = null;
  }

  /**
   * Checks the disk after a crash. No slots may be missing between the learner's state and the log.
   * The state must also have reached the epoch that the crashed process had entered. A damaged
   * state is never opened again, so the log need not continue it.
   */
  void checkAfterCrash(long enteredEpoch) {
    long applied = StoredPosition.read(state).applied();
    long epoch = Epoch.load(state).number();
    boolean hasGap = damage == Damage.NONE && log.chosen().from() > applied + 1;
    if (hasGap || epoch < enteredEpoch) {
      sim.fail(
          new SimulationFailure(
              "a crash leaves enough state",
              "%s was in epoch %d, and has the state of slot %d (epoch %d) and a log from %d",
              computer,
              enteredEpoch,
              applied,
              epoch,
              log.chosen().from()));
    }
  }

  /** Runs an action halfway through the next write. */
  public void duringNextWrite(Runnable action) {
    duringNextWrite = action;
  }

  /** Sets whether writes to the log wait. Reads go on. */
  public void setSyncsHang(boolean hang) {
    syncsHang = hang;
    begin();
  }

  /** Sets whether the next write fails. */
  public void failNextWrite(boolean fails) {
    failNext = fails;
  }

  public boolean hasFailed() {
    return failed;
  }

  public void setSpaceLow(boolean low) {
    spaceLow = low;
  }
}
