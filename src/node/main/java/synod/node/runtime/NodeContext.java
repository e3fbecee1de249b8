package synod.node.runtime;

import java.util.List;
import java.util.function.LongSupplier;
import java.util.random.RandomGenerator;
import synod.model.internal.FormatVersion;
import synod.node.config.NodeConfig;
import synod.node.status.NodeEvents;
import synod.node.status.NodeStatus;
import synod.paxos.PaxosSettings;
import synod.storage.NodeStorage;
import synod.store.ReadViews;

/**
 * The fixed dependencies of a node's actors. Actors get time and randomness from this context, so
 * that a whole node can run on virtual time. Immutable; state that outlives an actor's restart is
 * in {@link LocalRoles}, {@link Participation} and {@link Peers}.
 *
 * @param nanoClock a monotonic clock; see {@link #now}
 * @param wallClock see {@link #wallMillis}
 * @param random must be thread-safe, unless all of the node's actors run on one thread
 * @param formatVersion the highest {@link FormatVersion} that this node supports; tests pass {@link
 *     FormatVersion#LATEST} + 1 to simulate a newer release
 * @param incarnation identifies this process, for example in the ballots of its proposer
 */
public record NodeContext(
    NodeConfig config,
    NodeStorage storage,
    LongSupplier nanoClock,
    LongSupplier wallClock,
    RandomGenerator random,
    int formatVersion,
    NodeStatus status,
    NodeEvents events,
    long incarnation) {
  /** Creates the context of a new process. */
  public NodeContext(
      NodeConfig config,
      NodeStorage storage,
      LongSupplier nanoClock,
      LongSupplier wallClock,
      RandomGenerator random,
      int formatVersion) {
    this(
        config,
        storage,
        nanoClock,
        wallClock,
        random,
        formatVersion,
        new NodeStatus(config.self().name(), config.self().roles()),
        new NodeEvents(),
        positive(random));
    // The node's own heap must limit its first request, which can precede all reports of heaps.
    status.load().heaps().reported(name(), config.admission().heap(), List.of(name()));
  }

  public String name() {
    return config.self().name();
  }

  /** The read views of this node's replica. */
  public ReadViews views() {
    return status.views();
  }

  /** The settings of the Paxos cores. */
  public PaxosSettings paxos() {
    return new PaxosSettings(
        config.timing().heartbeatInterval(),
        config.timing().electionTimeoutMin(),
        config.timing().electionTimeoutMax(),
        config.timing().retransmitInterval(),
        config.limits().pipelineDepth(),
        config.limits().maxBatchBytes(),
        config.limits().partBytes());
  }

  /** The current time of a monotonic clock, in nanoseconds. */
  public long now() {
    return nanoClock.getAsLong();
  }

  /** The wall-clock time, only for display: no replicated state or deadline may depend on it. */
  public long wallMillis() {
    return wallClock.getAsLong();
  }

  public long randomPositive() {
    return positive(random);
  }

  private static long positive(RandomGenerator random) {
    return random.nextLong(Long.MAX_VALUE - 1) + 1;
  }
}
