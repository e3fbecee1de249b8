package synod.actorkit;

import static java.nio.charset.StandardCharsets.UTF_8;
import static java.util.Objects.requireNonNull;

import akka.actor.testkit.typed.javadsl.ActorTestKit;
import akka.actor.testkit.typed.javadsl.TestProbe;
import com.typesafe.config.Config;
import com.typesafe.config.ConfigFactory;
import java.time.Duration;
import java.util.ArrayList;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.atomic.AtomicBoolean;
import java.util.function.BooleanSupplier;
import java.util.function.Predicate;
import java.util.stream.IntStream;
import org.jspecify.annotations.Nullable;
import synod.model.KeyValue;
import synod.model.internal.Command;
import synod.model.internal.Query;
import synod.model.request.Operation;
import synod.model.request.Outcome;
import synod.node.config.ConfigFiles;
import synod.node.config.ConfigReader;
import synod.node.health.NodeEvent;
import synod.node.message.RoleMessage;
import synod.paxos.Ballot;
import synod.paxos.Message;
import synod.paxos.ProtocolEvent;
import synod.store.ReadView;

/**
 * A cluster of Synod's production role actors in one {@link ActorTestKit}. The nodes are named n1,
 * n2 and so on. Their disks are in memory, and their members never change.
 *
 * <p>The roles run only on the test's thread, inside the methods of this class. Each method returns
 * when they are idle. Messages and disk writes take no time, and timers fire only when a method
 * advances the clock, so every run of a test is the same. Not thread-safe.
 *
 * <p>A method throws an {@link IllegalArgumentException} if it is given an unknown node, and an
 * {@link AssertionError} if a role has failed by itself or a predicate has thrown an exception.
 */
public final class PaxosTestKit implements AutoCloseable {
  /** The actors of a node. */
  public enum Role {
    /** Campaigns for leadership, and proposes values while it leads. */
    PROPOSER,
    /** Promises and votes. */
    ACCEPTOR,
    /** Applies the chosen values to the node's replica. */
    LEARNER,
    /** Sends the clients' writes to the leader, and retries them. */
    GATEWAY
  }

  /** A disturbance of the network, which lasts until it is ended. */
  public interface Fault {
    /** Ends the fault, and delivers any messages that it holds in their original order. */
    void end();
  }

  private static final int MAX_NODES = 9;
  private static final Duration STEP = Duration.ofMillis(1);
  private static final Duration TIMEOUT = Duration.ofMinutes(1);
  private static final Duration UNTIL_RESTARTED = Duration.ofDays(100);
  private static final String AKKA =
      """
      akka.actor.provider = local
      akka.loglevel = WARNING
      akka.scheduler.implementation = synod.actorkit.ManualScheduler
      synod.loop-dispatcher.executor = synod.actorkit.ManualExecutor
      synod.storage-dispatcher.executor = synod.actorkit.ManualExecutor
      synod.readers.short-reads.executor = synod.actorkit.ManualExecutor
      synod.readers.long-reads.executor = synod.actorkit.ManualExecutor
      """;

  private final ActorTestKit kit;
  private final ManualScheduler clock;
  private final TestNetwork network = new TestNetwork();
  private final Map<String, TestNode> nodes = new LinkedHashMap<>();

  /** The first failure on an actor's turn, which supervision would otherwise hide from the test. */
  private volatile @Nullable AssertionError failure;

  private PaxosTestKit(Config settings) {
    kit = ActorTestKit.create("synod", ConfigFactory.parseString(AKKA).withFallback(settings));
    clock = (ManualScheduler) kit.system().classicSystem().scheduler();
  }

  /**
   * Starts a cluster, and returns when n1 leads and every node has applied all chosen slots.
   *
   * @param size the number of nodes, from 1 to 9
   */
  public static PaxosTestKit start(int size) {
    if (size < 1 || size > MAX_NODES) {
      throw new IllegalArgumentException("a cluster has 1 to " + MAX_NODES + " nodes, not " + size);
    }
    List<String> names = IntStream.rangeClosed(1, size).mapToObj(number -> "n" + number).toList();
    Config settings = settings(names);
    PaxosTestKit paxos = new PaxosTestKit(settings);
    for (String name : names) {
      TestNode node =
          new TestNode(ConfigReader.read(settings, name), paxos.clock, paxos.network, paxos::node);
      node.context.events().listen(event -> paxos.noteFailure(name, event));
      node.spawnRoles(paxos.kit);
      paxos.nodes.put(name, node);
    }
    paxos.runUntil(() -> paxos.isLeader("n1"));
    // A gateway opens its session at its first write, which would surprise a test with an extra
    // slot.
    Command nothing = new Command.Delete(new byte[] {0}, new Command.Condition.None(), false);
    names.forEach(name -> paxos.runUntil(paxos.submit(name, nothing)::isDone));
    paxos.timePasses(Duration.ofSeconds(1));
    return paxos;
  }

  /** Returns the settings of a cluster. Nothing listens at its addresses. */
  private static Config settings(List<String> names) {
    List<Map<String, Object>> members = new ArrayList<>();
    for (String name : names) {
      members.add(
          Map.of(
              "name",
              name,
              "host",
              "127.0.0.1",
              "peer-port",
              25521 + members.size(),
              "client-port",
              8081 + members.size(),
              "roles",
              List.of("acceptor", "proposer", "learner", "gateway")));
    }
    return ConfigFiles.embedded(
        ConfigFactory.parseMap(
            Map.of(
                "synod.cluster.name",
                "synod",
                "synod.cluster.nodes",
                members,
                "synod.cluster.acceptors",
                names,
                "synod.cluster.seed-nodes",
                List.of("n1"),
                "synod.cluster.quorum.phase1",
                "majority",
                "synod.cluster.quorum.phase2",
                "majority")));
  }

  /** Returns Akka's test kit. The timers of actors that a test spawns in it use the manual time. */
  public ActorTestKit testKit() {
    return kit;
  }

  /** Advances the clock of all nodes. Heartbeats, retries and elections happen meanwhile. */
  public void timePasses(Duration duration) {
    if (duration.isNegative()) {
      throw new IllegalArgumentException("time cannot go back: " + duration);
    }
    clock.advance(duration.toNanos());
    AssertionError first = failure;
    if (first != null) {
      throw first;
    }
  }

  /**
   * Advances the clock in steps of a millisecond until a condition holds.
   *
   * @throws AssertionError if it does not hold within a minute of manual time
   */
  public void runUntil(BooleanSupplier condition) {
    long deadline = clock.now() + TIMEOUT.toNanos();
    while (!condition.getAsBoolean()) {
      if (clock.now() >= deadline) {
        throw new AssertionError("the condition does not hold after a minute of manual time");
      }
      timePasses(STEP);
    }
  }

  /**
   * Submits a write to a node's gateway. Wait for it with {@code runUntil(write::isDone)}, because
   * the roles do not run while the test's thread is blocked.
   *
   * @return the slot of the write. It fails with an {@link IllegalStateException} if the gateway
   *     refuses the write or gives up, in which case the write may still be chosen
   */
  public CompletableFuture<Long> put(String node, String key, String value) {
    byte[] bytes = value.getBytes(UTF_8);
    return submit(
        node, new Command.Put(key.getBytes(UTF_8), bytes, new Command.Condition.None(), false, 0));
  }

  private CompletableFuture<Long> submit(String node, Command command) {
    var outcome =
        node(node).requests.submitAsNode(new Operation.Write(command), null, TIMEOUT.dividedBy(2));
    settle();
    return outcome.thenApply(PaxosTestKit::slot).toCompletableFuture();
  }

  private static long slot(Outcome outcome) {
    if (outcome instanceof Outcome.Written written) {
      return written.slot();
    }
    throw new IllegalStateException("the write was not acknowledged: " + outcome);
  }

  /** Returns the value that a node's learner has applied for a key, without asking other nodes. */
  public Optional<String> valueAt(String node, String key) {
    try (ReadView view =
        requireNonNull(node(node).context.views().pin(), "the replica is closed")) {
      var answer = (Query.KeyAnswer) view.read(new Query.Get(key.getBytes(UTF_8)));
      return Optional.ofNullable(answer.found()).map(KeyValue::text);
    }
  }

  /** Returns whether a node's proposer believes that it leads. Several may believe so at once. */
  public boolean isLeader(String node) {
    return node(node).context.facts().view().leading();
  }

  /**
   * Makes a node's proposer send a prepare with a new ballot now, without waiting for a timeout.
   *
   * @throws IllegalStateException if the proposer is stopped, is far behind, or already has a
   *     ballot
   */
  public void campaign(String node) {
    TestNode candidate = node(node);
    AtomicBoolean hasStarted = new AtomicBoolean();
    Runnable stopListening =
        candidate
            .context
            .events()
            .listen(
                event -> {
                  if (event instanceof NodeEvent.Protocol step
                      && step.event() instanceof ProtocolEvent.CampaignStarted) {
                    hasStarted.set(true);
                  }
                });
    // A restarted proposer must first learn from its node's learner where the log ends.
    candidate.roles.learner().send(new RoleMessage.FromPeer(node, new Message.ProgressQuery()));
    settle();
    // A proposer takes over only from the leader that it knows. After a restart, it knows none.
    for (Ballot leader : List.of(candidate.context.facts().view().leader(), Ballot.NONE)) {
      if (!hasStarted.get()) {
        candidate
            .roles
            .proposer()
            .send(new RoleMessage.FromPeer(node, new Message.Handover(leader)));
        settle();
      }
    }
    stopListening.run();
    if (!hasStarted.get()) {
      throw new IllegalStateException(
          "the proposer of "
              + node
              + " cannot campaign: it is stopped, is far behind, or already campaigns or leads");
    }
  }

  /** Makes a role fail. It loses its memory and all messages until {@link #restart} is called. */
  public void stop(String node, Role role) {
    node(node).roles.get(internal(role)).send(new RoleMessage.Stop(UNTIL_RESTARTED));
    settle();
  }

  /**
   * Lets a stopped role recover from its disk, which may advance the clock by some milliseconds.
   */
  public void restart(String node, Role role) {
    TestNode target = node(node);
    target.roles.lifecycle(internal(role)).endDowntime();
    settle();
    // The supervisor delays the restart of a role that has only just stopped.
    runUntil(() -> target.context.facts().view().isUp(internal(role)));
  }

  /** Loses the matching messages. If several faults match a message, the oldest fault applies. */
  public Fault drop(Predicate<PaxosMessage> matches) {
    return network.intercept(guarded(matches), delivery -> {})::run;
  }

  /** Delays the matching messages until the fault ends. */
  public Fault hold(Predicate<PaxosMessage> matches) {
    List<Runnable> held = new ArrayList<>();
    Runnable remove = network.intercept(guarded(matches), held::add);
    return () -> {
      remove.run();
      held.forEach(Runnable::run);
      held.clear();
      settle();
    };
  }

  /**
   * Returns a probe that receives the matching messages from now on, when they are sent. It also
   * receives those that are then dropped or held.
   */
  public TestProbe<PaxosMessage> observe(Predicate<PaxosMessage> matches) {
    TestProbe<PaxosMessage> probe = kit.createTestProbe();
    Predicate<PaxosMessage> wanted = guarded(matches);
    network.observe(
        message -> {
          if (wanted.test(message)) {
            probe.getRef().tell(message);
          }
        });
    return probe;
  }

  /** Stops the actor system. */
  @Override
  public void close() {
    network.close();
    clock.release();
    kit.shutdownTestKit();
  }

  private void settle() {
    timePasses(Duration.ZERO);
  }

  private Predicate<PaxosMessage> guarded(Predicate<PaxosMessage> matches) {
    return message -> {
      try {
        return matches.test(message);
      } catch (RuntimeException | AssertionError e) {
        fail(new AssertionError("a predicate has failed for " + message, e));
        return false;
      }
    };
  }

  private void noteFailure(String node, NodeEvent event) {
    if (event instanceof NodeEvent.RoleFailed || event instanceof NodeEvent.RoleFailedForGood) {
      fail(new AssertionError("a role of " + node + " has failed: " + event));
    }
  }

  private void fail(AssertionError error) {
    if (failure == null) {
      failure = error;
    }
  }

  private TestNode node(String name) {
    TestNode node = nodes.get(name);
    if (node == null) {
      throw new IllegalArgumentException("there is no node " + name + ", only " + nodes.keySet());
    }
    return node;
  }

  private static synod.paxos.Role internal(Role role) {
    return synod.paxos.Role.valueOf(role.name());
  }
}
