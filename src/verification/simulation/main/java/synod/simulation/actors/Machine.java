package synod.simulation.actors;

import com.typesafe.config.Config;
import com.typesafe.config.ConfigFactory;
import com.typesafe.config.ConfigValueFactory;
import java.util.Locale;
import java.util.Map;
import java.util.concurrent.ConcurrentHashMap;
import java.util.concurrent.atomic.AtomicLong;
import synod.node.config.ConfigFiles;
import synod.node.config.NodeConfig;
import synod.node.message.PaxosEnvelope;
import synod.node.peer.PeerTransport;
import synod.paxos.Role;
import synod.simulation.base.TraceFormatter;
import synod.simulation.node.SimDisk;

/**
 * One incarnation of a node's process. The threads, timers, mailboxes and connections of its actor
 * system run as events of the simulation. When the process ends, its scheduled events are
 * discarded.
 */
final class Machine {
  private static final String ID = "synod.sim.machine";

  private static final Config AKKA =
      ConfigFactory.parseString(
              """
              akka {
                loggers-dispatcher = akka.actor.internal-dispatcher
                loglevel = OFF
                stdout-loglevel = OFF
                log-dead-letters = off
                java-flight-recorder.enabled = false
                jvm-shutdown-hooks = off
                jvm-exit-on-fatal-error = off
                coordinated-shutdown.run-by-jvm-shutdown-hook = off
                scheduler.implementation = "synod.simulation.actors.MachineScheduler"
                actor {
                  provider = local
                  typed.library-extensions = []
                  typed.default-mailbox.mailbox-type = "synod.simulation.actors.WatchedMailbox"
                  default-dispatcher = ${synod.sim.dispatcher}
                  internal-dispatcher = ${akka.actor.default-dispatcher} { starts-system = on }
                }
              }
              synod.loop-dispatcher = ${synod.sim.dispatcher}
              synod.storage-dispatcher = ${synod.sim.dispatcher} { waits-for-disk = on }
              synod.readers.short-reads = ${synod.storage-dispatcher}
              synod.readers.long-reads = ${synod.storage-dispatcher}
              synod.sim.dispatcher {
                type = Dispatcher
                executor = "synod.actorkit.internal.VirtualExecutor"
                throughput = 1
                starts-system = off
                waits-for-disk = off
              }
              """)
          .withFallback(ConfigFiles.DEFAULT.load())
          .resolve();

  /**
   * The maximum time that a task waits for the disk, in nanoseconds. This limit exceeds the
   * shortest downtime of a role.
   */
  private static final long LONGEST_WAIT = 300_000_000;

  private static final AtomicLong LAST_ID = new AtomicLong();

  /**
   * The running machines, keyed by the id in their configuration. Akka's plugins receive only the
   * configuration, so they look up their machine here.
   */
  private static final Map<Long, Machine> RUNNING = new ConcurrentHashMap<>();

  private final long id = LAST_ID.incrementAndGet();
  private final ActorSimulation sim;
  private final Host host;

  /** The node, or null while it is starting. */
  private final VirtualNode node;

  Machine(Host host, NodeConfig config, PeerTransport transport) {
    this.sim = host.sim();
    this.host = host;
    RUNNING.put(id, this);
    node =
        new VirtualNode(
            config,
            host.disk(),
            host::now,
            host::wallMillis,
            sim.random(),
            host::happened,
            transport,
            host.disk().damage() == SimDisk.Damage.NONE ? "" : "a bit has flipped",
            AKKA.withValue(ID, ConfigValueFactory.fromAnyRef(id)));
  }

  /** Returns the machine that runs the actor system with the given configuration. */
  static Machine of(Config config) {
    return RUNNING.get(config.getLong(ID));
  }

  VirtualNode node() {
    return node;
  }

  /** Terminates the process. */
  void end() {
    RUNNING.remove(id);
  }

  /** Runs a task after a delay, as a thread pool would. */
  void execute(Runnable turn) {
    host.later(
        500 + sim.random().nextInt(20_000),
        () -> {
          sim.trace().add(1, host.index());
          turn.run();
          host.noticeEpoch();
          host.noticeState();
        });
  }

  /** Runs a task that may have to wait for the disk, occasionally for a long time. */
  void executeWaiting(Runnable turn) {
    long wait = sim.random().nextInt(100) == 0 ? sim.random().nextLong(LONGEST_WAIT) : 0;
    host.afterStorageWait(wait, () -> execute(turn));
  }

  /**
   * Runs one of Akka's internal tasks. Actor system startup blocks on some of these tasks, so they
   * run immediately until startup is complete.
   */
  void executeStart(Runnable turn) {
    if (node == null) {
      turn.run();
    } else {
      execute(turn);
    }
  }

  /** Runs an action after a delay, as measured by the process's clock. */
  void afterLocal(long nanos, Runnable action) {
    long wait = host.untilLocal(host.now() + nanos);
    host.later(wait + sim.random().nextInt(1_000_000), action);
  }

  /** Observes a message between two actors of this process, and returns whether it arrives. */
  boolean admitsHere(String actor, Object message) {
    if (!(message instanceof PaxosEnvelope local) || !local.from().equals(host.name())) {
      return true;
    }
    if (sim.trace().isReadable()) {
      sim.trace().say("%s  %s", host, TraceFormatter.of(local.message()));
    }
    return host.admits(
        SimulatedTransport.addressed(
            host.name(), Role.valueOf(actor.toUpperCase(Locale.ROOT)), local.message()));
  }
}
