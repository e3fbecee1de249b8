package synod.simulation.node;

import java.util.ArrayList;
import java.util.Collections;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.SplittableRandom;
import synod.membership.Members;
import synod.paxos.ProtocolEvent;
import synod.simulation.base.EventQueue;
import synod.simulation.base.SimulationFailure;
import synod.simulation.base.Swarm;
import synod.simulation.base.Trace;

/**
 * The machines, the network and the time of one simulated run. The world reports what happens to a
 * {@link Watcher}, and does not know the invariants, clients and faults that act on it.
 */
public abstract class World {
  private final SplittableRandom random;
  private final Swarm swarm;
  private final EventQueue queue = new EventQueue();
  private final Trace trace;
  private final Epochs epochs = new Epochs();
  private final SimNetwork network;
  private final Operator operator;
  private final List<Computer> nodes = new ArrayList<>();
  private final Map<String, Computer> byName = new HashMap<>();
  private Swarm.Disk disk;
  private boolean healed;

  protected World(SplittableRandom random, Swarm swarm, boolean readable) {
    this.random = random;
    this.swarm = swarm;
    trace = new Trace(queue, readable);
    disk = swarm.disk();
    network = new SimNetwork(this, swarm.nodes().size());
    operator = new Operator(this);
  }

  /** The observer of all steps. */
  public abstract Watcher watch();

  /** Handles an event that a node's core published. */
  public abstract void published(Computer node, ProtocolEvent event);

  /** Fails the run after the current step. */
  public abstract void fail(SimulationFailure failure);

  /** Whether a node may submit a change of members. */
  public abstract boolean admitsChange(Computer from, Members next);

  /** Whether clients reach a node. */
  public abstract boolean admitsClients(Computer node);

  /** Ends the fault phase. */
  protected final void endFaults() {
    healed = true;
    disk = disk.healthy();
  }

  /** Runs an action after a delay in nanoseconds, unless the fault phase has ended by then. */
  public final void duringFaults(long delay, Runnable action) {
    queue.after(
        delay,
        () -> {
          if (!healed) {
            action.run();
          }
        });
  }

  /** Draws a duration between two numbers of milliseconds, and returns it in nanoseconds. */
  public final long millis(int least, int most) {
    return (least + random.nextInt(most - least)) * Swarm.MILLI;
  }

  public final Epochs epochs() {
    return epochs;
  }

  protected final void add(Computer node) {
    nodes.add(node);
    byName.put(node.host(), node);
  }

  public final SplittableRandom random() {
    return random;
  }

  public final Swarm swarm() {
    return swarm;
  }

  /** The deliberately injected bug. */
  public Mutant mutant() {
    return Mutant.NONE;
  }

  public final EventQueue queue() {
    return queue;
  }

  public final Trace trace() {
    return trace;
  }

  public final SimNetwork network() {
    return network;
  }

  public Operator operator() {
    return operator;
  }

  public final List<Computer> nodes() {
    return Collections.unmodifiableList(nodes);
  }

  /** Returns the nodes whose machines have not been permanently destroyed. */
  public final List<Computer> present() {
    return nodes.stream().filter(node -> !node.isLost()).toList();
  }

  /** Returns the present members. */
  public final List<Computer> replicas() {
    return nodes.stream()
        .filter(node -> !node.isLost())
        .filter(
            node ->
                epochs.isFormed()
                    ? node.isIn(epochs.latest())
                    : !swarm.spares().contains(node.host()))
        .toList();
  }

  /**
   * Returns the node at a host. Also accepts the name of a renamed node, which is its host, an
   * underscore and a number.
   */
  public Computer node(String name) {
    int suffix = name.indexOf('_');
    return byName.get(suffix < 0 ? name : name.substring(0, suffix));
  }

  public final Computer anyNode() {
    return present().get(random.nextInt(present().size()));
  }

  /** Returns a node for a client's request. During faults, it is occasionally not a member. */
  public final Computer anyReplica() {
    List<Computer> replicas = !healed && random.nextInt(8) == 0 ? present() : replicas();
    return replicas.get(random.nextInt(replicas.size()));
  }

  /** Whether the fault phase is over. */
  public final boolean isHealed() {
    return healed;
  }

  /** Returns the latency of the next disk write. */
  public final long diskLatency() {
    long latency = disk.latency() + random.nextLong(disk.jitter());
    boolean stalls = disk.stallPerMille() > 0 && random.nextInt(1000) < disk.stallPerMille();
    return stalls ? latency + random.nextLong(disk.stallFor()) : latency;
  }

  /** Whether two nodes can currently exchange messages. */
  public boolean canReach(Computer node, String other) {
    Computer there = node(other);
    return there.isUp() && !network().isCut(node, there) && !network().isCut(there, node);
  }
}
