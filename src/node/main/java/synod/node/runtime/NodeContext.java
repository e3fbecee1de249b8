package synod.node.runtime;

import java.util.function.LongSupplier;
import java.util.random.RandomGenerator;
import synod.model.FormatVersion;
import synod.node.config.NodeConfig;
import synod.node.status.NodeEvents;
import synod.node.status.NodeStatus;
import synod.paxos.PaxosSettings;
import synod.storage.NodeStorage;

/**
 * The fixed dependencies of a node's actors. Time and randomness come from here, so that a whole
 * node can run on virtual time. Immutable; state that outlives an actor's restart is in {@link
 * LocalRoles}, {@link Participation} and {@link Peers}.
 */
public final class NodeContext {
  private final NodeConfig config;
  private final NodeStorage storage;
  private final LongSupplier nanoTime;
  private final LongSupplier wallMillis;
  private final RandomGenerator random;
  private final PaxosSettings paxos;
  private final int formatVersion;
  private final NodeStatus status;
  private final NodeEvents events = new NodeEvents();

  /** Identifies this process in the ballots of its proposer. */
  private final long incarnation;

  /**
   * @param random thread-safe, or confined to one thread with all of the node's actors
   */
  public NodeContext(
      NodeConfig config,
      NodeStorage storage,
      LongSupplier nanoTime,
      LongSupplier wallMillis,
      RandomGenerator random) {
    this(config, storage, nanoTime, wallMillis, random, FormatVersion.LATEST);
  }

  /**
   * @param formatVersion the highest version that this node supports; tests pass one above {@link
   *     FormatVersion#LATEST} to act as a newer program
   */
  public NodeContext(
      NodeConfig config,
      NodeStorage storage,
      LongSupplier nanoTime,
      LongSupplier wallMillis,
      RandomGenerator random,
      int formatVersion) {
    this.config = config;
    this.formatVersion = formatVersion;
    this.storage = storage;
    this.nanoTime = nanoTime;
    this.wallMillis = wallMillis;
    this.random = random;
    this.paxos =
        new PaxosSettings(
            config.timing().heartbeatInterval(),
            config.timing().electionTimeoutMin(),
            config.timing().electionTimeoutMax(),
            config.timing().retransmitInterval(),
            config.limits().pipelineDepth(),
            config.limits().maxBatchBytes(),
            config.limits().partBytes());
    this.status = new NodeStatus(config.self().name(), config.self().roles());
    this.incarnation = randomPositive();
  }

  public NodeConfig config() {
    return config;
  }

  public String name() {
    return config.self().name();
  }

  public NodeStorage storage() {
    return storage;
  }

  public PaxosSettings paxos() {
    return paxos;
  }

  /** The highest {@link FormatVersion} that this node supports. */
  public int formatVersion() {
    return formatVersion;
  }

  public NodeStatus status() {
    return status;
  }

  public NodeEvents events() {
    return events;
  }

  public long incarnation() {
    return incarnation;
  }

  /** Nanoseconds of a monotonic clock. */
  public long now() {
    return nanoTime.getAsLong();
  }

  /** Only for display: no replicated state and no deadline may depend on it. */
  public long wallMillis() {
    return wallMillis.getAsLong();
  }

  public RandomGenerator random() {
    return random;
  }

  public long randomPositive() {
    return random.nextLong(Long.MAX_VALUE - 1) + 1;
  }
}
