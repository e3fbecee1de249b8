package synod.simulation;

import java.util.ArrayList;
import java.util.Iterator;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.SplittableRandom;
import java.util.function.Function;
import org.jspecify.annotations.Nullable;
import synod.checker.LinearizabilityChecker;
import synod.checker.Verdict;
import synod.checker.history.OperationHistory;
import synod.checker.search.Budget;
import synod.membership.Member;
import synod.membership.MemberState;
import synod.membership.Members;
import synod.model.internal.Command;
import synod.model.internal.Query;
import synod.model.request.Operation;
import synod.paxos.ProtocolEvent;
import synod.paxos.Role;
import synod.simulation.base.SimulationFailure;
import synod.simulation.base.Swarm;
import synod.simulation.base.TraceFormatter;
import synod.simulation.client.Client;
import synod.simulation.client.Workload;
import synod.simulation.fault.FaultLimits;
import synod.simulation.fault.Nemesis;
import synod.simulation.node.Computer;
import synod.simulation.node.World;
import synod.simulation.rule.Watchers;

/**
 * One deterministic run of a whole cluster and its clients, on one thread in virtual time. The
 * first phase injects faults and checks the rules after every step. The second phase has no faults,
 * and all pending work must finish within ten maximum election timeouts. The same seed gives the
 * same run. Subclasses define how nodes are built.
 *
 * <p>In one of seven schedules, only one node has a proposer. When the faults end, half of the
 * schedules keep random roles of a minority down, and the other voters must serve within ten
 * election timeouts. After that, all pending operations and repairs must complete within the same
 * time. The cluster must then fall quiet: for one election timeout, no member writes to its log or
 * uses a storage thread, and there are no more events than heartbeats and reports explain. Finally,
 * half of the schedules abandon a lease in the idle cluster while a minority keeps random roles
 * down. The lease must end, but not before its TTL has passed.
 */
public abstract class Schedule extends World implements Client.Harness {
  /** Maximum duration of the fault phase. */
  private static final long FAULTS_FOR = 8_000 * Swarm.MILLI;

  private static final int TIMEOUTS_TO_FINISH = 10;
  private static final long MAX_EVENTS = 3_000_000;
  private static final Budget BUDGET = new Budget(3_000_000, 100_000);

  private final OperationHistory history = new OperationHistory();
  private final Watchers watchers;

  private final Map<String, Client> clients = new LinkedHashMap<>();
  private @Nullable Computer home;
  private final Workload workload;
  private final Nemesis nemesis;

  private final FaultLimits limits;

  private int elections;
  private int installed;

  /**
   * Statistics of a run.
   *
   * @param hash a hash of all events
   * @param learnedEarly the number of slots that a follower learned before the leader; not counted
   *     in simulations with actors
   * @param changes the number of membership changes that were chosen
   * @param undecided whether the linearizability check ran out of budget
   * @param excused whether the run ended early, with a loss that the guarantee about disks allows
   */
  public record RunStatistics(
      long hash,
      long events,
      long virtualMillis,
      int elections,
      int installed,
      int learnedEarly,
      long changes,
      int operations,
      long unknown,
      boolean undecided,
      boolean excused,
      String trace) {}

  /**
   * @param raisesVersion whether a client raises the cluster's version, as nodes do some time after
   *     a cluster has formed
   * @param readable whether the report includes a readable trace
   */
  protected Schedule(
      SplittableRandom random, Swarm swarm, boolean raisesVersion, boolean readable) {
    super(random, swarm, readable);
    watchers = new Watchers(epochs());
    workload = new Workload(random, swarm.keys(), swarm.operations(), raisesVersion);
    limits = new FaultLimits(this);
    nemesis = new Nemesis(this, limits);
  }

  /** Makes the clients prefer one node to a random one. Must precede {@link #run}. */
  final void sendClientsTo(Computer node) {
    home = node;
  }

  /**
   * @throws SimulationFailure if a rule was broken
   */
  protected RunStatistics run() {
    trace().say("%s", swarm());
    nodes().forEach(node -> queue().after(random().nextLong(20 * Swarm.MILLI), node::start));
    boolean disturbsFormation = random().nextInt(4) == 0;
    if (disturbsFormation) {
      nemesis.start(rarityOfEnds());
    }
    long formedBy = queue().now() + FAULTS_FOR;
    while (!epochs().isFormed() && queue().now() < formedBy) {
      step();
    }
    for (int i = 1; i <= swarm().clients(); i++) {
      add(new Client(this, this, "c" + i, random().nextInt(3) > 0, home, workload::next));
    }
    clients.values().forEach(client -> client.start(random().nextLong(200 * Swarm.MILLI)));
    if (!disturbsFormation) {
      nemesis.start(rarityOfEnds());
    }
    long end = queue().now() + FAULTS_FOR;
    while (queue().now() < end
        && !workload.isUsedUp()
        && changes() < swarm().changes()
        && !watchers.allowsForks()) {
      step();
    }
    heal();
    long deadline = deadline();
    while (!watchers.allowsForks() && !isFinished()) {
      if (queue().now() > deadline) {
        throw new SimulationFailure("pending operations complete", "%s", pending());
      }
      step();
    }
    return report(judge());
  }

  /** The time by which work that begins now must have finished. */
  final long deadline() {
    return allAwakeAt() + TIMEOUTS_TO_FINISH * swarm().settings().electionTimeoutMax().toNanos();
  }

  /** Runs when the random faults have ended, before the final operations. */
  void afterFaults() {}

  /** Starts a client that checks whether a node is available. */
  final Client probe(String name, Computer node, boolean readsAll) {
    Iterator<Operation> last = lastOperations(readsAll).iterator();
    Function<Client, Optional<Operation>> plan =
        any -> last.hasNext() ? Optional.of(last.next()) : Optional.empty();
    Client client = new Client(this, this, name, false, node, plan);
    add(client);
    client.start(random().nextLong(50 * Swarm.MILLI));
    return client;
  }

  private long changes() {
    return epochs().changes();
  }

  private void add(Client client) {
    clients.put(client.name(), client);
  }

  /** Runs the next event, and checks the rules. */
  final void step() {
    if (!queue().step() || queue().happened() > MAX_EVENTS) {
      throw new SimulationFailure("virtual time advances", "after %d events", queue().happened());
    }
    watchers.check();
  }

  private void heal() {
    trace().say("no faults any more");
    endFaults();
    workload.stop();

    nemesis.stop();
    operator().replaceObsoletePeers();

    afterFaults();
    for (Computer node : replicas()) {
      probe("last-" + node, node, node == replicas().get(0));
    }
  }

  /**
   * Returns the final operations, which check that a node is available again. One of the clients
   * reads every key.
   */
  private List<Operation> lastOperations(boolean all) {
    List<Operation> operations = new ArrayList<>();
    byte[] key = Workload.key(random().nextInt(swarm().keys()));
    operations.add(new Operation.Write(new Command.Delete(key, Command.Condition.NONE, false)));
    for (int i = 0; i < (all ? swarm().keys() : 1); i++) {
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
    return nodes().stream().mapToLong(Computer::pausedUntil).reduce(queue().now(), Math::max);
  }

  private boolean isFinished() {
    if (!clients.values().stream().allMatch(Client::isFinished) || !unrepaired().isEmpty()) {
      return false;
    }
    long applied = replicas().get(0).servesUpTo();
    return applied >= 0 && replicas().stream().allMatch(node -> node.servesUpTo() == applied);
  }

  private String pending() {
    List<String> all = new ArrayList<>();
    clients.values().stream().filter(c -> !c.isFinished()).forEach(c -> all.add(c.pending()));
    present().forEach(node -> all.add(node + " serves up to slot " + node.servesUpTo()));
    all.addAll(unrepaired());
    return String.join("; ", all);
  }

  private Verdict judge() {
    Verdict verdict = LinearizabilityChecker.check(history, BUDGET);
    if (verdict.status() == Verdict.Status.VIOLATION && !watchers.allowsForks()) {
      if (!excusesHistory()) {
        throw new SimulationFailure("the history is linearizable", "%s", verdict);
      }
      watchers.allowForks();
    }
    return verdict;
  }

  /** Whether a history that is not linearizable may be due to a loss that the guarantee allows. */
  protected boolean excusesHistory() {
    return false;
  }

  private RunStatistics report(Verdict verdict) {
    return new RunStatistics(
        trace().hash(),
        queue().happened(),
        queue().now() / Swarm.MILLI - 1_000,
        elections,
        installed,
        watchers.earlyLearning().slots(),
        changes(),
        verdict.operations(),
        verdict.open(),
        verdict.status() == Verdict.Status.UNDECIDED,
        watchers.allowsForks(),
        trace().text());
  }

  @Override
  public final OperationHistory history() {
    return history;
  }

  @Override
  public final Watchers watch() {
    return watchers;
  }

  protected final Client client(String name) {
    return clients.get(name);
  }

  @Override
  public final void published(Computer node, ProtocolEvent event) {
    if (event instanceof ProtocolEvent.LeaderElected) {
      elections++;
      watchers.elected(node);
    } else if (event instanceof ProtocolEvent.SnapshotInstalled) {
      installed++;
    }
    limits.published(event);
    if (trace().isReadable()) {
      trace().say("%s  %s", node, TraceFormatter.of(event));
    }
  }

  @Override
  public final void fail(SimulationFailure failure) {
    watchers.broken(failure);
  }

  @Override
  public final boolean admitsChange(Computer from, Members next) {
    return limits.admit(from, next);
  }

  @Override
  public final boolean admitsClients(Computer node) {
    return limits.admitClients(node);
  }

  public FaultLimits limits() {
    return limits;
  }

  private List<String> unrepaired() {
    if (!epochs().isFormed()) {
      return List.of("the cluster has not formed");
    }
    Members members = epochs().latest();
    return present().stream()
        .filter(node -> node.isIn(members) && !isRepaired(node, members))
        .map(
            node ->
                node
                    + " in epoch "
                    + node.epoch()
                    + " of "
                    + members.epoch()
                    + " is "
                    + (node.isUp() ? node.view().state() : "down"))
        .toList();
  }

  private boolean isRepaired(Computer node, Members members) {
    Member member = members.node(node.name()).orElseThrow();
    if (!member.has(Role.ACCEPTOR)) {
      return node.is(MemberState.Kind.REPLICATING);
    } else if (!swarm().repairs()
        && members.isVoter(node.name())
        && !members.isVoterDisk(node.name(), node.disk().id())) {
      return node.is(MemberState.Kind.CATCHING_UP);
    }
    return node.is(MemberState.Kind.VOTING) && node.epoch() == members.epoch();
  }
}
