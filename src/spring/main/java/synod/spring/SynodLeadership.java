package synod.spring;

import java.time.Duration;
import java.util.Optional;
import java.util.concurrent.CountDownLatch;
import org.jspecify.annotations.Nullable;
import org.springframework.context.SmartLifecycle;
import org.springframework.scheduling.concurrent.ExecutorConfigurationSupport;
import synod.client.SynodClient;
import synod.client.recipe.LeaderElection;
import synod.client.recipe.Ownership;

/**
 * This application instance's participation in a leader election. The instance is a candidate while
 * its application context is running, even during outages of the store. At shutdown it hands over
 * leadership after its scheduled tasks have finished.
 *
 * <p>Thread-safe. Only {@link #stop} blocks.
 */
public final class SynodLeadership implements SmartLifecycle {
  /**
   * The lifecycle phase. This bean starts before Spring's schedulers and executors, and stops after
   * them.
   */
  public static final int PHASE = ExecutorConfigurationSupport.DEFAULT_PHASE - 1024;

  private final SynodClient client;
  private final String prefix;
  private final String name;
  private final Duration ttl;
  private final Iterable<LeaderElection.Listener> listeners;

  /** The election while the context runs, otherwise null. */
  private volatile @Nullable LeaderElection election;

  /**
   * Creates a candidate that campaigns once it is started.
   *
   * @param prefix the prefix of the election's keys
   * @param name the election's name, which must be the same in all instances
   * @param ttl how long leadership outlasts a crashed or paused leader; at least one second
   * @param listeners notified when this instance gains or loses leadership; read at each start
   */
  public SynodLeadership(
      SynodClient client,
      String prefix,
      String name,
      Duration ttl,
      Iterable<LeaderElection.Listener> listeners) {
    this.client = client;
    this.prefix = prefix;
    this.name = name;
    this.ttl = ttl;
    this.listeners = listeners;
  }

  /** Returns the election's name. */
  public String name() {
    return name;
  }

  /**
   * Returns whether this instance is currently the leader. A process can be paused right after this
   * check, so writes to other systems should carry the fencing token of {@link #current}.
   */
  public boolean isLeader() {
    return current().isPresent();
  }

  /**
   * Returns this instance's leadership with its fencing token, or empty if it is not the leader.
   */
  public Optional<Ownership> current() {
    return Optional.ofNullable(election).flatMap(LeaderElection::leadership);
  }

  /** Gives up leadership, if this instance has it, and moves to the end of the candidate queue. */
  public void resign() {
    Optional.ofNullable(election).ifPresent(LeaderElection::resign);
  }

  @Override
  public synchronized void start() {
    if (election == null) {
      // The first listener blocks the other listeners until the election field is set, which
      // isLeader() reads.
      CountDownLatch started = new CountDownLatch(1);
      LeaderElection.Builder builder =
          LeaderElection.builder(client, KeyNames.key(prefix, name))
              .ttl(ttl)
              .listener(leadership -> started.await());
      listeners.forEach(builder::listener);
      election = builder.start();
      started.countDown();
    }
  }

  /**
   * Notifies the listeners, leaves the election, and waits until the store has recorded the
   * departure.
   */
  @Override
  public synchronized void stop() {
    LeaderElection running = election;
    if (running != null) {
      election = null;
      running.close();
    }
  }

  @Override
  public boolean isRunning() {
    return election != null;
  }

  @Override
  public int getPhase() {
    return PHASE;
  }
}
