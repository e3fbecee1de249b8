package synod.sim;

import java.util.ArrayList;
import java.util.Collections;
import java.util.HashMap;
import java.util.Iterator;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.SplittableRandom;
import java.util.function.Function;
import synod.checker.LinearizabilityChecker;
import synod.checker.Verdict;
import synod.checker.history.OperationHistory;
import synod.checker.search.Budget;
import synod.model.internal.Command;
import synod.model.internal.Query;
import synod.model.request.Operation;
import synod.model.request.Request;
import synod.paxos.ProtocolEvent;
import synod.sim.client.Client;
import synod.sim.client.Watchers;
import synod.sim.client.Workload;
import synod.sim.mutant.Mutant;
import synod.sim.node.Computer;
import synod.sim.node.SimNetwork;

/**
 * One deterministic run of a whole cluster and its clients, on one thread in virtual time. The
 * first phase injects faults and checks the rules after every step. The second phase has no faults,
 * and all pending work must finish within ten maximum election timeouts. The same seed gives the
 * same run. Subclasses define how nodes are built.
 */
public abstract class Schedule {
  /** Maximum duration of the fault phase. */
  private static final long FAULTS_FOR = 8_000 * Swarm.MILLI;

  private static final int TIMEOUTS_TO_FINISH = 10;
  private static final long MAX_EVENTS = 3_000_000;
  private static final Budget BUDGET = new Budget(3_000_000, 100_000);

  private final SplittableRandom random;
  private final Swarm swarm;
  private final EventQueue queue = new EventQueue();
  private final Trace trace;
  private final OperationHistory history = new OperationHistory();
  private final Watchers watchers;
  private final SimNetwork network;
  private final List<Computer> nodes = new ArrayList<>();
  private final Map<String, Computer> byName = new HashMap<>();
  private final Map<String, Client> clients = new LinkedHashMap<>();
  private final Workload workload;
  private final Nemesis nemesis;
  private Swarm.Disk disk;
  private boolean healed;
  private int elections;
  private int installed;

  /**
   * Statistics of a run.
   *
   * @param hash a hash of all events
   * @param changes the number of membership changes that were chosen
   * @param undecided whether the linearizability check ran out of budget
   */
  public record RunStatistics(
      long hash,
      long events,
      long virtualMillis,
      int elections,
      int installed,
      long changes,
      int operations,
      long unknown,
      boolean undecided,
      String trace) {}

  /**
   * @param raisesVersion whether a client raises the cluster's version, as nodes do some time after
   *     a cluster has formed
   * @param readable whether the report includes a readable trace
   */
  protected Schedule(
      SplittableRandom random, Swarm swarm, boolean raisesVersion, boolean readable) {
    this.random = random;
    this.swarm = swarm;
    trace = new Trace(queue, readable);
    watchers = new Watchers(swarm);
    disk = swarm.disk();
    network = new SimNetwork(this, swarm.nodes().size());
    workload = new Workload(random, swarm.keys(), swarm.operations(), raisesVersion);
    nemesis = new Nemesis(this);
  }

  protected final void add(Computer node) {
    nodes.add(node);
    byName.put(node.name(), node);
  }

  /**
   * Sends a client's request to a node. Responses are passed to {@link Client#answered}.
   *
   * @return whether a second node also receives the request, in which case the request may take
   *     effect even if one node refuses it
   */
  public abstract boolean ask(Client client, Computer gateway, Request request);

  /**
   * @throws SimulationFailure if a rule was broken
   */
  protected RunStatistics run() {
    trace.say("%s", swarm);
    nodes.forEach(node -> queue.after(random.nextLong(20 * Swarm.MILLI), node::start));
    for (int i = 1; i <= swarm.clients(); i++) {
      add(new Client(this, "c" + i, random.nextInt(3) > 0, null, workload::next));
    }
    clients.values().forEach(client -> client.start(random.nextLong(200 * Swarm.MILLI)));
    nemesis.start();
    long end = queue.now() + FAULTS_FOR;
    while (queue.now() < end && !workload.isUsedUp() && changes() < swarm.changes()) {
      step();
    }
    heal();
    long deadline =
        allAwakeAt() + TIMEOUTS_TO_FINISH * swarm.settings().electionTimeoutMax().toNanos();
    while (!isFinished()) {
      if (queue.now() > deadline) {
        throw new SimulationFailure("what is pending comes to its end", "%s", pending());
      }
      step();
    }
    return report(judge());
  }

  private long changes() {
    return watchers.epochs().latest().epoch();
  }

  private void add(Client client) {
    clients.put(client.name(), client);
  }

  private void step() {
    if (!queue.step() || queue.happened() > MAX_EVENTS) {
      throw new SimulationFailure("time goes on", "after %d events", queue.happened());
    }
    watchers.check();
  }

  private void heal() {
    trace.say("no faults any more");
    healed = true;
    workload.stop();
    disk = disk.healthy();
    nemesis.stop();
    for (Computer node : replicas()) {
      Iterator<Operation> last = lastOperations(node == replicas().get(0)).iterator();
      Function<Client, Optional<Operation>> plan =
          any -> last.hasNext() ? Optional.of(last.next()) : Optional.empty();
      Client client = new Client(this, "last-" + node, false, node, plan);
      add(client);
      client.start(random.nextLong(50 * Swarm.MILLI));
    }
  }

  /**
   * Returns the final operations, which check that a node is available again. One of the clients
   * reads every key.
   */
  private List<Operation> lastOperations(boolean all) {
    List<Operation> operations = new ArrayList<>();
    byte[] key = Workload.key(random.nextInt(swarm.keys()));
    operations.add(new Operation.Write(new Command.Delete(key, Command.Condition.NONE, false)));
    for (int i = 0; i < (all ? swarm.keys() : 1); i++) {
      operations.add(new Operation.LinearizableRead(new Query.Get(Workload.key(i))));
    }
    return operations;
  }

  /** Returns the factor by which to reduce the process crash rate configured in {@link Swarm}. */
  protected int rarityOfEnds() {
    return 1;
  }

  /**
   * Returns the time by which all paused processes will have resumed and all scheduled role
   * downtimes will have ended.
   */
  protected long allAwakeAt() {
    return nodes.stream().mapToLong(Computer::pausedUntil).reduce(queue.now(), Math::max);
  }

  private boolean isFinished() {
    if (!clients.values().stream().allMatch(Client::isFinished) || !isRepaired()) {
      return false;
    }
    long applied = replicas().get(0).servesUpTo();
    return applied >= 0 && replicas().stream().allMatch(node -> node.servesUpTo() == applied);
  }

  /** Whether no acceptor is waiting for a repair. */
  boolean isRepaired() {
    return true;
  }

  private String pending() {
    List<String> all = new ArrayList<>();
    clients.values().stream().filter(c -> !c.isFinished()).forEach(c -> all.add(c.pending()));
    present().forEach(node -> all.add(node + " serves up to slot " + node.servesUpTo()));
    if (!isRepaired()) {
      all.add("an acceptor has not got its vote back, or a witness has not caught up");
    }
    return String.join("; ", all);
  }

  private Verdict judge() {
    Verdict verdict = LinearizabilityChecker.check(history, BUDGET);
    if (verdict.status() == Verdict.Status.VIOLATION) {
      throw new SimulationFailure("the history is linearizable", "%s", verdict);
    }
    return verdict;
  }

  private RunStatistics report(Verdict verdict) {
    return new RunStatistics(
        trace.hash(),
        queue.happened(),
        queue.now() / Swarm.MILLI - 1_000,
        elections,
        installed,
        changes(),
        verdict.operations(),
        verdict.open(),
        verdict.status() == Verdict.Status.UNDECIDED,
        trace.text());
  }

  // Accessors for the components of the simulation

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

  public final OperationHistory history() {
    return history;
  }

  public final Watchers watch() {
    return watchers;
  }

  public final SimNetwork network() {
    return network;
  }

  public final Nemesis nemesis() {
    return nemesis;
  }

  public final List<Computer> nodes() {
    return Collections.unmodifiableList(nodes);
  }

  /** Returns the nodes whose machines have not been permanently destroyed. */
  public final List<Computer> present() {
    return nodes.stream().filter(node -> !node.isLost()).toList();
  }

  /** Returns the present nodes that are not witnesses. */
  final List<Computer> replicas() {
    return present().stream().filter(node -> !node.isWitness()).toList();
  }

  /** Injects a membership change, or the loss of a disk or machine. */
  void strikeMembers(Swarm.Fault fault, Computer victim) {
    throw new IllegalStateException("the members don't change here");
  }

  /** Returns the node with the given name, or null if there is none. */
  public Computer node(String name) {
    return byName.get(name);
  }

  public final Computer anyNode() {
    return present().get(random.nextInt(present().size()));
  }

  public final Computer anyReplica() {
    List<Computer> replicas = replicas();
    return replicas.get(random.nextInt(replicas.size()));
  }

  protected final Client client(String name) {
    return clients.get(name);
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

  /** Handles an event that a node's core published. */
  public final void published(Computer node, ProtocolEvent event) {
    if (event instanceof ProtocolEvent.LeaderElected) {
      elections++;
    } else if (event instanceof ProtocolEvent.SnapshotInstalled) {
      installed++;
    }
    happened(event);
    if (trace.isReadable()) {
      trace.say("%s  %s", node, Lines.of(event));
    }
  }

  protected void happened(ProtocolEvent event) {}
}
