package synod.simulation.node;

import java.util.ArrayList;
import java.util.List;
import java.util.Objects;
import java.util.Set;
import java.util.function.Consumer;
import synod.membership.Address;
import synod.membership.ChangeRequest;
import synod.membership.ChangeResult;
import synod.membership.ClusterDiscovery;
import synod.membership.Member;
import synod.membership.MemberState;
import synod.membership.Members;
import synod.membership.MembershipSettings;
import synod.membership.MembershipView;
import synod.membership.PeerReport;
import synod.paxos.Effect;
import synod.paxos.Message;
import synod.paxos.Role;
import synod.store.LeaderHistory;
import synod.store.backend.MemoryStore;
import synod.store.backend.OrderedStore;

/**
 * A simulated computer that hosts one node. Its disk and clocks outlive the node's successive
 * processes. Its monotonic clock runs slightly faster or slower than virtual time.
 */
public abstract class Computer {
  private final World sim;
  private final String host;
  private String name;
  private final int index;
  private final SimDisk disk;
  private final long clockOffset;

  /** The clock rate, in thousandths of real time (1000 means no drift). */
  private final long clockRate;

  private long wallSkewMillis;
  private long pausedUntil;

  /** The roles' storage work that waits for the end of a hang; null while nothing hangs. */
  private List<Runnable> hungWork;

  /** The total duration of all pauses, measured by the monotonic clock. */
  private long paused;

  /**
   * The number of processes that have terminated on this computer. Actions scheduled by a
   * terminated process are discarded.
   */
  private int processesEnded;

  private boolean isLost;
  private long startedAt;
  private long silence;

  protected Computer(World sim, String name, int index) {
    this.sim = sim;
    this.host = name;
    this.name = name;
    this.index = index;
    this.disk = new SimDisk(sim, this);
    this.clockOffset = sim.random().nextLong(-1L << 50, 1L << 50);
    this.clockRate = 950 + sim.random().nextInt(101);
  }

  /** The simulation that this computer belongs to. */
  public World sim() {
    return sim;
  }

  /** The name of the node that runs here, which is the host name unless it was renamed. */
  public final String name() {
    return name;
  }

  public final String host() {
    return host;
  }

  /** Gives the node another name. No process may be running. */
  public final void rename(String other) {
    name = other;
  }

  /** Whether an epoch lists this node under its name and at its host. */
  public final boolean isIn(Members members) {
    return members.node(name).filter(member -> member.host().equals(host)).isPresent();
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

  /** Returns this computer's monotonic time, excluding pauses. */
  public final long activeNanos() {
    return now() - paused;
  }

  /** Returns the delay until this computer's clock reaches the given time. */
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

  /**
   * Schedules an action. The action is deferred while the process is paused, and dropped if the
   * process has ended.
   */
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

  /** Like {@link #later}, for a storage thread, which also waits for as long as the disk hangs. */
  public final void afterStorageWait(long delay, Runnable action) {
    int planned = processesEnded;
    later(
        delay,
        () -> {
          if (hungWork == null) {
            action.run();
          } else {
            hungWork.add(() -> whenAwake(planned, action));
          }
        });
  }

  /** Makes all work on storage threads hang. Writes to the log have their own thread, and go on. */
  public final void hangStorageWork() {
    if (hungWork == null) {
      hungWork = new ArrayList<>();
    }
  }

  public final void resumeStorageWork() {
    if (hungWork != null) {
      hungWork.forEach(work -> sim.queue().after(0, work));
      hungWork = null;
    }
  }

  /** Schedules an action to run soon in the current process. */
  public abstract void here(Runnable action);

  // The process

  public abstract boolean isUp();

  /** Starts the node's process unless it is already running. */
  public final void start() {
    if (!isUp() && !isLost) {
      note("starts");
      if (disk.damage() == SimDisk.Damage.LOG && !repairLog()) {
        restartLater();
        return;
      }
      startedAt = now();
      silence = sim.operator().settings(this).suspectTimeout();
      started();
    }
  }

  /** Asks the peers whether an unreadable disk may be moved aside, as {@code DiskRepair} does. */
  private boolean repairLog() {
    List<PeerReport> reports =
        sim.nodes().stream()
            .filter(other -> sim.canReach(this, other.host()))
            .map(other -> other.links().latest())
            .filter(Objects::nonNull)
            .toList();
    ClusterDiscovery.repair(member(), disk().membership().clusterId(), reports, disk().newId())
        .ifPresent(disk()::replace);
    return disk().damage() == SimDisk.Damage.NONE;
  }

  protected abstract void started();

  /** Kills the process, which loses everything that isn't on disk. */
  public final void crash() {
    if (isUp()) {
      note("crashes");
      processesEnded++;
      pausedUntil = 0;
      long entered = epoch();
      ReportLinks links = links();
      ended();
      if (sim.random().nextBoolean()) {
        // The machine is still up although the process has exited, so connection attempts are
        // refused.
        for (Computer other : sim.nodes()) {
          if (!sim.network().isCut(this, other)) {
            links.reset(other);
          }
          seemDownTo(other);
        }
      }
      links.end(silence);
      disk.crash();
      disk.checkAfterCrash(entered);
      restartLater();
    }
  }

  protected abstract void ended();

  /** Acts as the service manager, which restarts a process that has ended. */
  private void restartLater() {
    sim.queue().after(sim.millis(5, 400), this::start);
  }

  /** Ends a process whose disk has failed, so that it restarts with a working disk. */
  public final void crashIfDiskFailed() {
    if (disk.hasFailed()) {
      crash();
    }
  }

  /** Destroys this machine permanently. */
  public final void lose() {
    note("is lost");
    isLost = true;
    crash();
  }

  public final boolean isLost() {
    return isLost;
  }

  /** The epoch that the current process has entered. */
  public long epoch() {
    return 0;
  }

  /**
   * Suspends the process. Events that occur during the pause are handled when the process resumes.
   */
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

  /** An id of the current process, unique on this computer. */
  public final int process() {
    return processesEnded;
  }

  // Membership

  public Address address() {
    return new Address(host(), 1);
  }

  /** This node as its own configuration describes it. */
  public Member member() {
    return new Member(name(), host(), address().port(), 2, roles());
  }

  /** Whether a process runs, and is in the given state. */
  public boolean is(MemberState.Kind state) {
    return isUp() && view().state().kind() == state;
  }

  /** The time for which the current process has run, on its own clock. */
  public long uptime() {
    return now() - startedAt;
  }

  /** See {@link MembershipSettings#suspectTimeout}. */
  public final long suspectTimeout() {
    return silence;
  }

  /** The roles that the node runs. */
  protected abstract Set<Role> roles();

  /** The conclusions of the membership core. A process must be running. */
  public abstract MembershipView view();

  /** The report connections. A process must be running. */
  protected abstract ReportLinks links();

  /** The leader history of the applied log; null until the current process has read its state. */
  public abstract LeaderHistory leaderHistory();

  /** Makes the current process read its configuration again. */
  public abstract void reconfigure();

  /** Passes an operator's change to the current process. */
  public abstract void change(ChangeRequest request, Consumer<ChangeResult> asker);

  // Node state and fault injection

  /** Returns the last slot that the node has applied, or -1 while the node is unavailable. */
  public abstract long servesUpTo();

  public abstract boolean isLeading();

  /** An id of the proposer's current incarnation, unique on this computer. */
  public abstract long proposerIncarnation();

  /**
   * Stops a role and restarts it after the downtime. The role loses its in-memory state and all
   * messages that arrive while it is down.
   */
  public abstract void stop(Role role, long downtime);

  /**
   * Makes the process crash in the middle of a role's step, after the given number of additional
   * effects have been executed.
   */
  public abstract void crashAfter(long effects);

  public abstract void transferLeadership();

  /**
   * Makes the observer believe that this node's process has terminated, whether or not that is
   * true.
   */
  public final void seemDownTo(Computer observer) {
    if (isUp() && !sim.network().isCut(this, observer)) {
      links().reset(observer);
    }
    String sender = name;
    Message.ProposerDown down = new Message.ProposerDown();
    for (Effect.Send evidence :
        List.of(
            new Effect.ToAcceptor(observer.name, down),
            new Effect.ToProposer(observer.name, down))) {
      sim.network()
          .carry(
              this,
              observer,
              evidence.message(),
              () ->
                  observer.here(
                      () -> {
                        MembershipView.Route route = observer.view().peers().get(sender);
                        if (route != null && route.address().equals(address())) {
                          observer.deliver(sender, evidence);
                        }
                      }));
    }
  }

  /** Passes a message to a role of the current process. */
  protected abstract void deliver(String from, Effect.Send send);

  final void storageLost() {
    note("storage lost");
    sim.queue().after(sim.millis(5, 400), this::crashIfDiskFailed);
    storageFailed();
  }

  /** Handles a failed write: the roles that write to the disk stop until the process restarts. */
  protected abstract void storageFailed();

  /** Sets whether the disk is nearly full. */
  public abstract void setLowSpace(boolean low);

  /** Returns the maximum time that the node needs to notice that its disk is nearly full. */
  public long spaceCheckInterval() {
    return 0;
  }

  /** Cancels all faults that are pending for this node. */
  public void recoverFully() {
    setLowSpace(false);
    resumeStorageWork();
    disk.failNextWrite(false);
    disk.duringNextWrite(null);
  }

  /** Returns the store through which the current process accesses the learner's state on disk. */
  protected abstract OrderedStore opened(MemoryStore state);

  /**
   * Returns the extra latency of a write that is in flight when a role or process stops. The delay
   * lets the role restart before the write completes.
   */
  protected long interruption() {
    return 0;
  }

  protected final void note(String what) {
    sim.trace().add(3, index * 1000L + what.hashCode());
    sim.trace().say("%s  %s", this, what);
  }

  @Override
  public final String toString() {
    return name.equals(host) ? name : name + "@" + host;
  }
}
