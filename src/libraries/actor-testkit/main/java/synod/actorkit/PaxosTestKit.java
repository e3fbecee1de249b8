package synod.actorkit;

import static java.nio.charset.StandardCharsets.UTF_8;
import static java.util.Objects.requireNonNull;

import akka.Done;
import akka.actor.testkit.typed.javadsl.ActorTestKit;
import akka.actor.testkit.typed.javadsl.TestProbe;
import akka.actor.typed.ActorRef;
import akka.actor.typed.Behavior;
import akka.actor.typed.Props;
import akka.actor.typed.RecipientRef;
import akka.actor.typed.javadsl.AskPattern;
import akka.pattern.StatusReply;
import com.typesafe.config.Config;
import com.typesafe.config.ConfigFactory;
import java.time.Duration;
import java.util.ArrayList;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.Set;
import java.util.TreeSet;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.CompletionException;
import java.util.concurrent.CompletionStage;
import java.util.function.BooleanSupplier;
import java.util.function.Consumer;
import java.util.function.Function;
import java.util.function.Predicate;
import java.util.function.Supplier;
import java.util.stream.IntStream;
import java.util.stream.Stream;
import org.jspecify.annotations.Nullable;
import synod.actorkit.Trace.Fate;
import synod.akka.ClientActor;
import synod.client.access.InternalClient;
import synod.model.KeyValue;
import synod.model.internal.Command;
import synod.model.internal.Query;
import synod.model.request.Operation;
import synod.model.request.Outcome;
import synod.node.config.ConfigReader;
import synod.node.health.NodeEvent;
import synod.paxos.PaxosSettings;
import synod.paxos.ProtocolEvent;
import synod.platform.text.Durations;
import synod.store.ReadView;

/**
 * A cluster of Synod's production role actors in one {@link ActorTestKit}. The nodes are named n1,
 * n2 and so on. Their disks are in memory, and their members never change.
 *
 * <p>All actors, including the test's own, run on the test's thread: inside the methods of this
 * class, and inside a {@code tell} from the test. Each of these returns when the actors are idle.
 * Messages and disk writes take no time, and timers fire only when a method advances the clock, so
 * every run of a test is the same. Not thread-safe.
 *
 * <p>A method throws an {@link IllegalArgumentException} if it is given an unknown node, and an
 * {@link AssertionError} if two values are chosen for a slot, a role has failed by itself, or a
 * predicate has thrown an exception. Such an error carries the {@link Trace}. A predicate runs in
 * the middle of an actor's turn, so it must not call the methods that change the cluster.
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
    GATEWAY;

    synod.paxos.Role internal() {
      return synod.paxos.Role.valueOf(name());
    }
  }

  /** A disturbance of the network or the roles, which lasts until it is ended. */
  public interface Fault {
    /** Ends the fault, and delivers any messages that it has kept in their original order. */
    void end();
  }

  private static final int MAX_NODES = 9;
  private static final Duration STEP = Duration.ofMillis(1);
  private static final Duration TIMEOUT = Duration.ofMinutes(1);

  /**
   * Long enough for a learner to fetch a value that it has missed, but too short for an election.
   */
  private static final Duration CATCH_UP = PaxosSettings.DEFAULT.electionTimeoutMin().dividedBy(2);

  private static final Duration REQUEST_TIMEOUT = TIMEOUT.dividedBy(2);
  private static final int CLIENT_WAITING_MAX = 16_384;
  private static final String AKKA =
      """
      akka.actor.provider = local
      akka.loglevel = WARNING
      akka.scheduler.implementation = synod.actorkit.ManualScheduler
      akka.actor.default-dispatcher.executor = synod.actorkit.internal.VirtualExecutor
      akka.actor.default-blocking-io-dispatcher.executor = synod.actorkit.internal.VirtualExecutor
      synod.loop-dispatcher.executor = synod.actorkit.internal.VirtualExecutor
      synod.storage-dispatcher.executor = synod.actorkit.internal.VirtualExecutor
      synod.readers.short-reads.executor = synod.actorkit.internal.VirtualExecutor
      synod.readers.long-reads.executor = synod.actorkit.internal.VirtualExecutor
      """;

  private final ActorTestKit kit;
  private final ManualScheduler clock;
  private final Trace trace;
  private final TestNetwork network;
  private final TestQuorums quorums;
  private final Votes votes;
  private final RuleBreaker ruleBreaker;
  private final Outages outages;
  private final Map<String, TestNode> nodes = new LinkedHashMap<>();

  /** The first failure on an actor's turn, which supervision would otherwise hide from the test. */
  private volatile @Nullable AssertionError failure;

  private volatile boolean isClosed;
  private boolean isInPredicate;
  private int faults;

  /** Shows the trace below the stack trace of a failure. */
  private static final class TraceOfTheTest extends RuntimeException {
    private static final long serialVersionUID = 1;

    TraceOfTheTest(Trace trace) {
      super("the steps until the failure, without heartbeats:\n" + trace, null, false, false);
    }
  }

  private PaxosTestKit(Config settings, List<String> names, TestQuorums quorums) {
    kit = ActorTestKit.create("synod", ConfigFactory.parseString(AKKA).withFallback(settings));
    clock = (ManualScheduler) kit.system().classicSystem().scheduler();
    clock.takeOver();
    trace = new Trace(names, clock::now);
    outages = new Outages(this, trace);
    network = new TestNetwork(names, trace);
    this.quorums = quorums;
    votes = new Votes(quorums, trace, this::violated);
    ruleBreaker = new RuleBreaker(this, quorums);
  }

  /**
   * {@linkplain #start Starts} a cluster, runs a test with it, and closes it. If the test fails,
   * the {@link Trace} is attached to its exception, so that the test report shows it.
   */
  public static void run(int size, Consumer<PaxosTestKit> test) {
    try (PaxosTestKit paxos = start(size)) {
      try {
        test.accept(paxos);
      } catch (RuntimeException | AssertionError failed) {
        paxos.withTrace(failed);
        throw failed;
      }
    }
  }

  /**
   * Starts a cluster, and returns when n1 leads and every node has applied all chosen slots. Prefer
   * {@link #run}, because {@link #close} cannot see that one of the test's own assertions has
   * failed.
   *
   * @param size the number of nodes, from 1 to 9
   */
  public static PaxosTestKit start(int size) {
    if (size < 1 || size > MAX_NODES) {
      throw new IllegalArgumentException("a cluster has 1 to " + MAX_NODES + " nodes, not " + size);
    }
    List<String> names = IntStream.rangeClosed(1, size).mapToObj(number -> "n" + number).toList();
    Config settings = TestNode.settings(names);
    TestQuorums quorums = new TestQuorums(names);
    PaxosTestKit paxos = new PaxosTestKit(settings, names, quorums);
    for (String name : names) {
      TestNode node =
          new TestNode(
              ConfigReader.read(settings, name), quorums, paxos.clock, paxos.network, paxos::node);
      node.context.events().listen(event -> paxos.onEvent(name, event));
      node.spawnRoles(paxos.kit);
      paxos.nodes.put(name, node);
    }
    paxos.runUntil(() -> paxos.isLeader("n1"));
    // A gateway opens its session at its first write, which would surprise a test with an extra
    // slot.
    Command nothing = new Command.Delete(new byte[] {0}, new Command.Condition.None(), false);
    names.forEach(name -> paxos.await(paxos.write(name, "open a session", nothing)));
    paxos.timePasses(Duration.ofSeconds(1));
    paxos.trace.restart();
    return paxos;
  }

  /**
   * Returns Akka's test kit. Its actors and probes run on the test's thread, and their timers use
   * the manual time. The clock stands still while a probe waits, so use {@link #await(TestProbe)}
   * for a message that takes time.
   */
  public ActorTestKit testKit() {
    return kit;
  }

  /** Returns what has happened since the start. The result keeps growing with the test. */
  public Trace trace() {
    return trace;
  }

  /** Returns the ways to violate a rule of Paxos in this cluster. */
  public RuleBreaker breakRule() {
    return ruleBreaker;
  }

  /** Advances the clock of all nodes. Heartbeats, retries and elections happen meanwhile. */
  public void timePasses(Duration duration) {
    if (duration.isNegative()) {
      throw new IllegalArgumentException(
          "time cannot go back, so the duration must not be negative");
    }
    requireOutsidePredicate();
    clock.advance(duration.toNanos());
    AssertionError first = failure;
    if (first != null) {
      throw withTrace(first);
    }
  }

  /**
   * Advances the clock in steps of a millisecond until a condition holds. To wait for a request,
   * use {@link #await}, because {@code isDone} is also true if it has failed.
   *
   * @throws AssertionError if it does not hold within a minute of manual time
   */
  public void runUntil(BooleanSupplier condition) {
    runWhile(
        () -> Optional.of("the condition does not hold").filter(_ -> !condition.getAsBoolean()));
  }

  private void runWhile(Supplier<Optional<String>> obstacle) {
    long deadline = clock.now() + TIMEOUT.toNanos();
    for (Optional<String> why = obstacle.get(); why.isPresent(); why = obstacle.get()) {
      if (clock.now() >= deadline) {
        throw withTrace(new AssertionError(why.get() + " after a minute of manual time"));
      }
      timePasses(STEP);
    }
  }

  /**
   * Advances the clock until a request has ended and every running learner has applied it, and
   * returns its result. Followers usually need 10 ms. The wait for them ends after 300 ms, or after
   * 10 ms while a {@link Fault} lasts. To skip it, use {@code runUntil(request::isDone)}.
   *
   * <p>The roles do not run while the test's thread is blocked. The methods {@code join} and {@code
   * get} of an unfinished request therefore throw an {@link IllegalStateException}.
   *
   * @throws AssertionError if the request has failed
   */
  public <T> T await(CompletableFuture<T> request) {
    runUntil(request::isDone);
    letFollowersLearn();
    try {
      return request.join();
    } catch (CompletionException e) {
      throw withTrace(new AssertionError(requireNonNull(e.getCause()).getMessage(), e.getCause()));
    }
  }

  /** Like {@link #await(CompletableFuture)}, for the result of Akka's {@code AskPattern}. */
  public <T> T await(CompletionStage<T> request) {
    return await(request.toCompletableFuture());
  }

  /**
   * Advances the clock until a probe has a message, and takes that message.
   *
   * @throws AssertionError if none arrives within a minute of manual time
   */
  public <M> M await(TestProbe<M> probe) {
    List<M> received = new ArrayList<>();
    runWhile(
        () -> {
          try {
            received.add(probe.receiveMessage(Duration.ZERO));
            return Optional.empty();
          } catch (AssertionError _) { // A probe has no other way to say so.
            return Optional.of("the probe has no message");
          }
        });
    return received.getFirst();
  }

  /**
   * Returns the behavior of the real {@link ClientActor}, for {@link #testKit} or another actor to
   * spawn. Its operations go to the given nodes in turn, except to those whose gateway is down. As
   * with {@link #put}, the gateway retries each operation for 30 seconds.
   *
   * @param through the nodes to use; none for all nodes
   */
  public Behavior<ClientActor.Command> clientActor(String... through) {
    List<TestNode> targets =
        through.length == 0
            ? List.copyOf(nodes.values())
            : Stream.of(through).map(this::node).toList();
    return ClientActor.create(
        () -> {
          TestClient client = new TestClient(targets, clock, trace, REQUEST_TIMEOUT);
          return InternalClient.create(client, client);
        },
        CLIENT_WAITING_MAX,
        REQUEST_TIMEOUT);
  }

  /**
   * Asks an actor that answers with a {@link StatusReply}, such as the {@linkplain #clientActor
   * client actor}, and {@linkplain #await(CompletableFuture) awaits} the value.
   *
   * @throws AssertionError if the reply is an error, or takes a minute of manual time
   */
  public <M, T> T ask(RecipientRef<M> actor, Function<ActorRef<StatusReply<T>>, M> message) {
    return await(AskPattern.<M, T>askWithStatus(actor, message::apply, TIMEOUT, kit.scheduler()));
  }

  private void letFollowersLearn() {
    long slot = nodes.values().stream().mapToLong(TestNode::appliedSlot).max().orElseThrow();
    // A fault may keep a follower behind on purpose, and a long wait would disturb that scenario.
    Duration limit = network.hasFaults() ? PaxosSettings.NOTICE_DELAY : CATCH_UP;
    long deadline = clock.now() + limit.toNanos();
    List<TestNode> learners =
        nodes.values().stream().filter(node -> node.isUp(synod.paxos.Role.LEARNER)).toList();
    runUntil(
        () ->
            clock.now() >= deadline
                || learners.stream().allMatch(node -> node.appliedSlot() >= slot));
  }

  /**
   * Submits a write to a node's gateway. Wait for it with {@link #await}.
   *
   * @return the slot of the write. It fails with an {@link IllegalStateException} if the gateway
   *     refuses the write or gives up after 30 seconds, in which case the write may still be chosen
   */
  public CompletableFuture<Long> put(String node, String key, String value) {
    byte[] bytes = value.getBytes(UTF_8);
    Command put = new Command.Put(key.getBytes(UTF_8), bytes, Command.Condition.NONE, false, 0);
    return write(node, "put " + key + "=" + value, put);
  }

  /** Like {@link #put}, but deletes the key if it exists. */
  public CompletableFuture<Long> delete(String node, String key) {
    Command delete = new Command.Delete(key.getBytes(UTF_8), Command.Condition.NONE, false);
    return write(node, "delete " + key, delete);
  }

  /**
   * Submits a linearizable read to a node's gateway. It needs a quorum of acceptors, and sees every
   * write that was acknowledged before. Wait for it with {@link #await}.
   *
   * @return the key's value, or empty if the key does not exist. It fails with an {@link
   *     IllegalStateException} if the gateway refuses the read or gives up after 30 seconds
   */
  public CompletableFuture<Optional<String>> get(String node, String key) {
    Operation read = new Operation.LinearizableRead(new Query.Get(key.getBytes(UTF_8)));
    return submit(node, "get " + key, read, outcome -> text(((Outcome.Answered) outcome).answer()));
  }

  private CompletableFuture<Long> write(String node, String what, Command command) {
    return submit(
        node, what, new Operation.Write(command), outcome -> ((Outcome.Written) outcome).slot());
  }

  private <T> CompletableFuture<T> submit(
      String node, String what, Operation operation, Function<Outcome, T> result) {
    TestNode target = node(node);
    String request = what + " through " + node;
    trace.action(request);
    CompletableFuture<T> answer =
        SimulatedFuture.of(target.api.execute(operation, REQUEST_TIMEOUT))
            .thenApply(outcome -> answered(request, outcome, result));
    settle();
    return answer;
  }

  private <T> T answered(String request, Outcome outcome, Function<Outcome, T> result) {
    if (outcome instanceof Outcome.Written || outcome instanceof Outcome.Answered) {
      T value = result.apply(outcome);
      note(request + " returns " + (outcome instanceof Outcome.Written ? "slot " : "") + value);
      return value;
    }
    String problem = request + " has failed: " + outcome;
    note(problem);
    throw new IllegalStateException(problem);
  }

  private static Optional<String> text(Query.Answer answer) {
    return Optional.ofNullable(((Query.KeyAnswer) answer).found()).map(KeyValue::text);
  }

  /**
   * Describes the values that are chosen for a slot, such as {@code color=red} or {@code no-op}, in
   * the order of their choice. A value is chosen once a quorum has voted for it at one ballot, even
   * if no node knows that. Paxos guarantees that there is at most one.
   */
  public List<String> chosenIn(long slot) {
    return votes.in(slot);
  }

  /**
   * Returns the value that a node's learner has applied for a key, without asking other nodes. A
   * follower can lack a write that has already ended, unless you have called {@link #await}.
   */
  public Optional<String> valueAt(String node, String key) {
    try (ReadView view = node(node).replica()) {
      return text(view.read(new Query.Get(key.getBytes(UTF_8))));
    }
  }

  /**
   * Advances the clock until all replicas have applied the same slots, and asserts that they are
   * equal. It also asserts what keeps them equal after any change of the leader: each slot has one
   * chosen value, and the disks of a quorum of acceptors still hold it. This applies after {@link
   * #breakRule} too.
   *
   * @return the keys and values on which the replicas agree
   */
  public Map<String, String> assertReplicasAgree() {
    Agreement agreement = new Agreement(nodes.values(), votes, quorums);
    runWhile(agreement::whyNotCaughtUp);
    Optional<String> violation = agreement.violation();
    if (violation.isPresent()) {
      throw withTrace(new AssertionError(violation.get()));
    }
    return agreement.keys();
  }

  /** Returns whether a node's proposer believes that it leads. Several may believe so at once. */
  public boolean isLeader(String node) {
    return node(node).wiring.monitor().summary().leading();
  }

  /**
   * Makes a node's proposer send a prepare with a new ballot now, without waiting for a timeout.
   *
   * @throws IllegalStateException if the proposer is stopped, is far behind, or already has a
   *     ballot
   */
  public void campaign(String node) {
    TestNode candidate = node(node);
    trace.action(node + " campaigns");
    Optional<String> refusal = candidate.campaign(this::settle);
    if (refusal.isPresent()) {
      throw new IllegalStateException(
          "the proposer of " + node + " cannot campaign: " + refusal.get());
    }
  }

  /**
   * Makes a role fail. It loses its memory and all messages until {@link #restart} is called. A
   * leader announces that it stops, so that another proposer takes over without a timeout.
   */
  public void stop(String node, Role role) {
    TestNode target = node(node);
    trace.action("stop " + Outages.name(node, role.internal()));
    outages.stop(target, List.of(role.internal()), Outages.UNTIL_RESTARTED);
  }

  /**
   * Makes a role fail, as the chaos scheduler does. Its supervisor restarts it, and it recovers
   * from its disk when the downtime is over, but no sooner than after 50 ms. If the role is down
   * already, this downtime replaces the rest of the earlier one.
   *
   * @throws IllegalArgumentException unless the downtime is from a millisecond to a day
   */
  public void stop(String node, Role role, Duration downtime) {
    TestNode target = node(node);
    Outages.requireUsable(downtime, "a downtime");
    trace.action(
        "stop " + Outages.name(node, role.internal()) + " for " + Durations.readable(downtime));
    outages.stop(target, List.of(role.internal()), downtime);
  }

  /**
   * Starts the real chaos scheduler on every node. It stops roles at random while the clock
   * advances. After the end of the fault, the roles that are down return when their downtime is
   * over.
   */
  public Fault chaos(ChaosSchedule schedule) {
    requireOutsidePredicate();
    String name = "fault " + ++faults + " (chaos stops " + schedule + ")";
    trace.action("begin " + name);
    // ActorTestKit.spawn would block if an actor of the test calls this method.
    ActorRef<Done> parent =
        kit.system()
            .systemActorOf(
                Outages.chaos(nodes.values(), schedule), "chaos-" + faults, Props.empty());
    settle();
    return () -> {
      trace.action("end " + name);
      parent.tell(Done.done());
      settle();
    };
  }

  /** Returns whether a role is running, and so neither stopped nor recovering. */
  public boolean isUp(String node, Role role) {
    return node(node).isUp(role.internal());
  }

  /**
   * Advances the clock until a role is up again after its downtime. Returns at once if it is up.
   *
   * @throws IllegalStateException if the role was stopped without a downtime
   */
  public void awaitRestart(String node, Role role) {
    outages.awaitRestart(node(node), role.internal());
  }

  /**
   * Stops all roles of a node without a word, like a power cut. The other nodes notice only the
   * silence. The node keeps its disk.
   */
  public void crash(String node) {
    TestNode target = node(node);
    trace.action(node + " crashes");
    target.isSilent = true;
    outages.stop(target, List.of(synod.paxos.Role.values()), Outages.UNTIL_RESTARTED);
    target.isSilent = false;
  }

  /**
   * Lets a stopped role recover from its disk, which may advance the clock by some milliseconds.
   *
   * @throws IllegalStateException if the role is running
   */
  public void restart(String node, Role role) {
    outages.restart(node(node), Outages.name(node, role.internal()), List.of(role.internal()));
  }

  /**
   * Restarts all stopped roles of a node, for example after a {@link #crash}.
   *
   * @throws IllegalStateException if all its roles are running
   */
  public void restart(String node) {
    outages.restart(node(node), node, List.of(synod.paxos.Role.values()));
  }

  /** Loses the matching messages. If several faults match a message, the oldest fault applies. */
  public Fault drop(Predicate<PaxosMessage> matches) {
    return fault("drop messages", matches, Fate.DROPPED);
  }

  /** Delays the matching messages until the fault ends. No other fault applies to them then. */
  public Fault hold(Predicate<PaxosMessage> matches) {
    return fault("hold messages", matches, Fate.HELD);
  }

  /**
   * Delivers the matching messages as usual, and a second time when the fault ends. A message that
   * another fault drops or holds is not duplicated.
   */
  public Fault duplicate(Predicate<PaxosMessage> matches) {
    return fault("duplicate messages", matches, Fate.DUPLICATED);
  }

  /**
   * Loses all messages between the given nodes and the other nodes, in both directions.
   *
   * @throws IllegalArgumentException if either side would be empty
   */
  public Fault partition(String... side) {
    Set<String> names = new TreeSet<>(List.of(side));
    names.forEach(this::node);
    if (names.isEmpty() || names.size() == nodes.size()) {
      throw new IllegalArgumentException("name some but not all of the nodes " + nodes.keySet());
    }
    return fault(
        "cut off " + names,
        message -> names.contains(message.from()) != names.contains(message.to()),
        Fate.DROPPED);
  }

  private Fault fault(String what, Predicate<PaxosMessage> matches, Fate fate) {
    requireOutsidePredicate();
    String name = "fault " + ++faults + " (" + what + ")";
    trace.action("begin " + name);
    Runnable end = network.intercept(failSafe(matches), fate);
    return () -> {
      trace.action("end " + name);
      end.run();
      settle();
    };
  }

  /**
   * Returns a probe that receives the matching messages from now on, when they are sent. It also
   * receives those that are then dropped or held.
   */
  public TestProbe<PaxosMessage> observe(Predicate<PaxosMessage> matches) {
    requireOutsidePredicate();
    TestProbe<PaxosMessage> probe = kit.createTestProbe();
    Predicate<PaxosMessage> wanted = failSafe(matches);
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
    isClosed = true;
    network.close();
    kit.shutdownTestKit();
  }

  private void settle() {
    timePasses(Duration.ZERO);
  }

  private Predicate<PaxosMessage> failSafe(Predicate<PaxosMessage> matches) {
    return message -> {
      isInPredicate = true;
      try {
        return matches.test(message);
      } catch (RuntimeException | AssertionError e) {
        fail(
            new AssertionError("a predicate has failed for " + message + ": " + e.getMessage(), e));
        return false;
      } finally {
        isInPredicate = false;
      }
    };
  }

  private void requireOutsidePredicate() {
    if (isInPredicate) {
      throw new IllegalStateException(
          "a predicate cannot change the cluster; hold the message, and act in the test instead");
    }
  }

  private void onEvent(String node, NodeEvent event) {
    if (isClosed) {
      return;
    }
    outages.onEvent(event);
    if (event instanceof NodeEvent.RoleFailed || event instanceof NodeEvent.RoleFailedPermanently) {
      violated("a role of " + node + " has failed: " + event);
    } else if (event instanceof NodeEvent.RoleStopped stopped
        && stopped.role() == synod.paxos.Role.ACCEPTOR) {
      ruleBreaker.onAcceptorStopped(node);
    } else if (event instanceof NodeEvent.Protocol step) {
      if (step.event() instanceof ProtocolEvent.EntryAccepted vote) {
        votes.cast(node, vote.entry());
      } else if (step.event() instanceof ProtocolEvent.LeaderElected elected) {
        note(node + " leads at ballot " + elected.ballot());
      } else if (step.event() instanceof ProtocolEvent.SteppedDown down) {
        note(node + " gives up ballot " + down.ballot() + ": " + down.reason());
      }
    }
  }

  /** The end of the actor system is no part of the test. */
  private void note(String text) {
    if (!isClosed) {
      trace.note(text);
    }
  }

  /** Fails the test, unless the test has asked for trouble. */
  private void violated(String problem) {
    note("VIOLATION: " + problem);
    if (!ruleBreaker.isUsed()) {
      fail(new AssertionError(problem));
    }
  }

  private <T extends Throwable> T withTrace(T failed) {
    if (Stream.of(failed.getSuppressed()).noneMatch(TraceOfTheTest.class::isInstance)) {
      failed.addSuppressed(new TraceOfTheTest(trace));
    }
    return failed;
  }

  private void fail(AssertionError error) {
    if (failure == null) {
      failure = error;
    }
  }

  TestNode node(String name) {
    return requireNonNull(nodes.get(PaxosMessage.requireKnown(name, nodes.keySet())));
  }
}
