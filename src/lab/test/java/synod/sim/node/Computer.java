package synod.sim.node;

import synod.paxos.Role;
import synod.sim.Schedule;
import synod.store.backend.MemoryStore;
import synod.store.backend.OrderedStore;

/**
 * A computer of a simulation: its disk and its clocks outlive the processes that run on it, one
 * after the other, as the same node. Its monotonic clock runs a little faster or slower than time.
 */
public abstract class Computer {
  private final Schedule sim;
  private final String name;
  private final int index;
  private final SimDisk disk;
  private final long clockOffset;

  /** In thousandths. */
  private final long clockRate;

  private long wallSkewMillis;
  private long pausedUntil;

  /** The sum of all pauses, by the monotonic clock. */
  private long paused;

  /** How many processes have ended here: what they had planned is void. */
  private int processesEnded;

  private boolean isLost;

  protected Computer(Schedule sim, String name, int index) {
    this.sim = sim;
    this.name = name;
    this.index = index;
    this.disk = new SimDisk(sim, this);
    this.clockOffset = sim.random().nextLong(-1L << 50, 1L << 50);
    this.clockRate = 950 + sim.random().nextInt(101);
  }

  /** The simulation that this computer belongs to. */
  public Schedule sim() {
    return sim;
  }

  public final String name() {
    return name;
  }

  public final int index() {
    return index;
  }

  public final SimDisk disk() {
    return disk;
  }

  // Time

  /** This computer's monotonic clock, in nanoseconds. */
  public final long now() {
    return clockOffset + sim.queue().now() / 1000 * clockRate;
  }

  /** This computer's monotonic clock without the pauses. */
  public final long awake() {
    return now() - paused;
  }

  /** How long it takes until this computer's clock shows this time. */
  public final long untilLocal(long time) {
    long wait = time - now();
    return wait > Long.MAX_VALUE / 2000 ? Long.MAX_VALUE / 2000 : wait * 1000 / clockRate + 1000;
  }

  public final long wallMillis() {
    return Math.max(0, 1_700_000_000_000L + sim.queue().now() / 1_000_000 + wallSkewMillis);
  }

  public final void setWallSkew(long millis) {
    wallSkewMillis = millis;
  }

  /** Does this later, if the present process still lives then, and when it isn't paused. */
  public final void later(long delay, Runnable action) {
    int planned = processesEnded;
    sim.queue().after(delay, () -> whenAwake(planned, action));
  }

  private void whenAwake(int planned, Runnable action) {
    if (planned == processesEnded && isUp()) {
      if (isPaused()) {
        sim.queue().at(pausedUntil, () -> whenAwake(planned, action));
      } else {
        action.run();
      }
    }
  }

  /** Does this as one of the next things of the present process. */
  public abstract void here(Runnable action);

  // The process

  public abstract boolean isUp();

  /** Starts a process, if there is none. */
  public final void start() {
    if (!isUp() && !isLost) {
      note("starts");
      started();
    }
  }

  protected abstract void started();

  /** The process ends at once, with everything that isn't on disk. */
  public final void crash() {
    if (isUp()) {
      note("crashes");
      processesEnded++;
      pausedUntil = 0;
      ended();
      disk.crash();
      sim.nemesis().crashed(this);
    }
  }

  protected abstract void ended();

  /** This machine never comes back. */
  public final void lose() {
    note("is lost");
    isLost = true;
    crash();
  }

  public final boolean isLost() {
    return isLost;
  }

  /** The epoch that the present process has come to. */
  public long epoch() {
    return 0;
  }

  /** The process stands still; it will do afterwards what came meanwhile. */
  public final void pause(long duration) {
    note("pauses");
    long from = Math.max(pausedUntil, sim.queue().now());
    pausedUntil = Math.max(pausedUntil, sim.queue().now() + duration);
    paused += (pausedUntil - from) / 1000 * clockRate;
  }

  public final long pausedUntil() {
    return pausedUntil;
  }

  protected final boolean isPaused() {
    return sim.queue().now() < pausedUntil;
  }

  /** A number for the present process, different from those of all others of this computer. */
  protected final int process() {
    return processesEnded;
  }

  // What nodes do, and what is done to them

  /** The last slot that the node has applied; -1 while it doesn't serve. */
  public abstract long servesUpTo();

  public abstract boolean isLeading();

  /** A number for the present incarnation of the proposer, different from all others here. */
  public abstract long proposerIncarnation();

  /** A role stops, loses its memory and every message of its downtime, and comes back. */
  public abstract void stop(Role role, long downtime);

  /** The process will crash in the middle of what a role does. */
  public abstract void crashAfter(long effects);

  public abstract void handOver();

  final void storageLost() {
    note("storage lost");
    sim.nemesis().storageLost(this);
    storageFailed();
  }

  /** A write failed: whoever writes there stops until the process is started anew. */
  protected abstract void storageFailed();

  /** The disk is nearly full, or has room again. */
  public abstract void setLowSpace(boolean low);

  /** How long it may take until the node notices that its disk is nearly full. */
  public long spaceCheckInterval() {
    return 0;
  }

  /** Whatever is planned against this node is called off. */
  public void recoverFully() {
    setLowSpace(false);
    disk.failNextWrite(false);
    disk.duringNextWrite(null);
  }

  /** The learner's state on disk, as the present process uses it. */
  protected abstract OrderedStore opened(MemoryStore state);

  /**
   * By how much a write takes longer while which something stops, so that a role may be back before
   * the write has ended.
   */
  protected long interruption() {
    return 0;
  }

  protected final void note(String what) {
    sim.trace().add(3, index * 1000L + what.hashCode());
    sim.trace().say("%s  %s", name, what);
  }

  @Override
  public final String toString() {
    return name;
  }
}
