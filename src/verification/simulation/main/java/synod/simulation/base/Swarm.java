package synod.simulation.base;

import java.time.Duration;
import java.util.ArrayList;
import java.util.EnumMap;
import java.util.EnumSet;
import java.util.List;
import java.util.Map;
import java.util.Set;
import java.util.SplittableRandom;
import synod.paxos.PaxosSettings;
import synod.paxos.Quorums;

/**
 * The parameters of one schedule: the cluster, its clients, and the enabled faults with their
 * intensity. All parameters are derived from the seed, so each schedule has a different mix of
 * faults.
 *
 * @param acceptors names of the nodes that run all roles
 * @param learners names of additional nodes that only learn and serve clients
 * @param spares names of additional nodes that run all roles but aren't initial acceptors; empty if
 *     the membership doesn't change
 * @param faults the mean time between two faults of each enabled kind, in nanoseconds
 * @param changes the number of chosen membership changes after which the faults end
 * @param pace the mean time that a client waits between two operations, in nanoseconds
 * @param commitBytes how many committed bytes a learner buffers before it writes them to disk
 */
public record Swarm(
    List<String> acceptors,
    List<String> learners,
    List<String> spares,
    Quorums quorums,
    PaxosSettings settings,
    Net net,
    Disk disk,
    Map<Fault, Long> faults,
    int clients,
    int operations,
    int changes,
    int keys,
    long pace,
    long commitBytes,
    Snapshots snapshots) {

  /** The faults that the nemesis can inject. */
  public enum Fault {
    /** A role stops and later restarts. */
    ROLE_STOP,
    /** A role or the whole process stops during a disk write, and restarts immediately. */
    STOP_IN_WRITE,
    NODE_CRASH,
    /** The process crashes after executing only some of the effects of a protocol step. */
    CRASH_MIDWAY,
    PARTITION,
    FLAPPING_LINK,
    /** All messages to or from a node are delayed. */
    LAG,
    /**
     * A leader is partitioned from the other nodes, its successor crashes, and the first leader is
     * reconnected.
     */
    TAKEOVER,
    /** A process is suspended and later resumes. */
    PAUSE,
    /** All processes are suspended at once, like the virtual machines of a paused host. */
    PAUSE_ALL,
    FAILED_WRITE,
    /** The work that the roles pass to storage threads does not return for a while. */
    HUNG_STORAGE,
    LOW_SPACE,
    CLOCK_JUMP,
    HANDOVER,
    /** All processes crash at once. */
    POWER_CUT,
    /** An operator adds and removes random nodes. */
    CHANGE,
    /** A node loses its disk and restarts with an empty one. */
    DISK_LOSS,
    /** A machine is lost permanently. */
    MACHINE_LOSS,
    /** A node's disk is copied, or is replaced with its earlier copy. */
    ROLLBACK,
    /**
     * Some acceptors miss writes. Another acceptor then returns to a copy from before these writes,
     * and cannot reach the acceptors that hold them.
     */
    HIDDEN_ROLLBACK,
    /** A node starts with an empty disk instead of its own, or gets its own disk back. */
    LATE_MOUNT,
    /** A second machine runs under a member's name, with a cloned or an empty disk. */
    TWIN,
    /** A node finds that its state or its log is damaged. */
    DAMAGE,
    /** A node starts on the disk of a one-member cluster. */
    FOREIGN_DISK,
    /** A machine is suspended for so long that the others take it for dead. */
    FREEZE,
    /** A machine that is not a member starts with an empty disk under another name. */
    RENAME,
    /**
     * All configurations begin to list a node. Only with this fault are lost disks replaced without
     * an operator.
     */
    JOIN
  }

  /** The faults that occur only in runs with membership changes. */
  private static final Set<Fault> OF_MEMBERS = EnumSet.range(Fault.CHANGE, Fault.JOIN);

  /**
   * The faults that have an effect only if they persist for some time, or if the cluster can
   * recover between them.
   */
  private static final Set<Fault> LASTING =
      EnumSet.of(
          Fault.PARTITION,
          Fault.LAG,
          Fault.TAKEOVER,
          Fault.PAUSE,
          Fault.PAUSE_ALL,
          Fault.HUNG_STORAGE,
          Fault.POWER_CUT);

  /**
   * Network behavior. Times are in nanoseconds.
   *
   * @param latePerMille how many messages in a thousand are delayed, by up to {@code lateBy}
   * @param slow the message types that are usually delayed
   */
  public record Net(
      long delay,
      long jitter,
      int lossPerMille,
      int doublePerMille,
      int latePerMille,
      long lateBy,
      Set<String> slow) {
    public Net healthy() {
      return new Net(delay, jitter, 0, 0, 0, 1, Set.of());
    }
  }

  /** Disk behavior. Times are in nanoseconds. */
  public record Disk(long latency, long jitter, int stallPerMille, long stallFor) {
    public Disk healthy() {
      return new Disk(latency, jitter, 0, 1);
    }
  }

  /**
   * @param everySlots the number of slots between a learner's snapshots
   * @param damagePerMille how many snapshot parts in a thousand are corrupted when they are written
   * @param failurePerMille how many snapshots in a thousand cannot be taken
   */
  public record Snapshots(long everySlots, int damagePerMille, int failurePerMille) {}

  public static final long MILLI = 1_000_000;

  public static Swarm draw(SplittableRandom random) {
    int n = pick(random, 1, 3, 3, 3, 5, 5, 5, 5, 5, 7);
    List<String> acceptors = names("n", n);
    int q1 = n / 2 + 1;
    int q2 = q1;
    if (n > 1 && random.nextInt(8) == 0) {
      q2 = 1 + random.nextInt(n);
      q1 = n - q2 + 1 + random.nextInt(q2);
    }
    int clients = 3 + random.nextInt(8);
    int operations = 200;
    return new Swarm(
        acceptors,
        names("z", random.nextInt(6) == 0 ? 1 : 0),
        List.of(),
        new Quorums(acceptors, q1, q2),
        settings(random),
        net(random),
        disk(random),
        faults(random),
        clients,
        operations,
        Integer.MAX_VALUE,
        1 + random.nextInt(5),
        4_000 * MILLI * clients / operations,
        pick(random, 0, 1_000, 10_000),
        new Snapshots(
            pick(random, 1, 7, 25, 100_000),
            random.nextInt(8) == 0 ? 20 : 0,
            pick(random, 0, 0, 0, 300)));
  }

  /**
   * Returns a copy of these parameters with membership changes and spare machines.
   *
   * @param repairs whether disks fail in all ways, and are replaced without an operator
   */
  public Swarm withChanges(SplittableRandom random, boolean repairs) {
    Map<Fault, Long> more = new EnumMap<>(Fault.class);
    more.putAll(faults);
    more.put(Fault.CHANGE, pick(random, 100, 300, 1_000) * MILLI);
    for (Fault loss : List.of(Fault.DISK_LOSS, Fault.MACHINE_LOSS)) {
      if (random.nextBoolean()) {
        more.put(loss, pick(random, 200, 1_000) * MILLI);
      }
    }
    // With the smallest part size, values are transferred one at a time. In a cluster of this size,
    // that would be too slow for a lagging replica to catch up between the end of the fault phase
    // and the deadline.
    PaxosSettings roomier =
        new PaxosSettings(
            settings.heartbeatInterval(),
            settings.electionTimeoutMin(),
            settings.electionTimeoutMax(),
            settings.retransmitInterval(),
            settings.pipelineDepth(),
            settings.maxBatchBytes(),
            Math.max(settings.partBytes(), 200));
    if (repairs) {
      more.put(Fault.CHANGE, pick(random, 300, 1_000, 3_000) * MILLI);
      for (Fault fault : EnumSet.range(Fault.ROLLBACK, Fault.JOIN)) {
        if (fault == Fault.JOIN || fault == Fault.ROLLBACK || random.nextBoolean()) {
          more.put(fault, (fault == Fault.FREEZE ? 4_000 : pick(random, 200, 500, 2_000)) * MILLI);
        }
      }
    }
    List<String> others = names("s", 1 + random.nextInt(4));
    return new Swarm(
        acceptors,
        learners,
        others,
        quorums,
        roomier,
        net,
        disk,
        more,
        clients,
        operations,
        changes,
        keys,
        pace,
        commitBytes,
        snapshots);
  }

  /**
   * Returns a copy of these parameters with few nodes, operations and membership changes, and more
   * frequent faults. The resulting schedule has about one ninth as many events as a full-size
   * schedule with membership changes.
   */
  Swarm small() {
    boolean fits = acceptors.size() <= 3;
    List<String> few = fits ? acceptors : acceptors.subList(0, 3);
    Map<Fault, Long> denser = new EnumMap<>(Fault.class);
    faults.forEach(
        (fault, mean) -> denser.put(fault, LASTING.contains(fault) ? mean / 2 : mean / 4));
    int fewClients = 2;
    int fewOperations = 12;
    return new Swarm(
        few,
        List.of(),
        spares.subList(0, Math.min(spares.size(), 1 + spares.size() / 4)),
        fits ? quorums : new Quorums(few, 2, 2),
        settings,
        net,
        disk,
        denser,
        fewClients,
        fewOperations,
        2,
        Math.min(keys, 2),
        500 * MILLI * fewClients / fewOperations,
        commitBytes,
        snapshots);
  }

  /** Whether lost and damaged disks are replaced without an operator. */
  public boolean repairs() {
    return faults.containsKey(Fault.JOIN) || !faults.containsKey(Fault.CHANGE);
  }

  /** The names of all nodes. */
  public List<String> nodes() {
    List<String> all = new ArrayList<>(acceptors);
    all.addAll(learners);
    all.addAll(spares);
    return all;
  }

  private static PaxosSettings settings(SplittableRandom random) {
    return new PaxosSettings(
        Duration.ofMillis(pick(random, 30, 60)),
        Duration.ofMillis(150),
        Duration.ofMillis(300),
        Duration.ofMillis(pick(random, 20, 50)),
        pick(random, 1, 4, 64, 64),
        pick(random, 60, 500, 10_000),
        pick(random, 30, 200, 10_000));
  }

  private static Net net(SplittableRandom random) {
    boolean lossy = random.nextInt(3) == 0;
    boolean doubling = random.nextInt(3) == 0;
    boolean late = random.nextInt(2) == 0;
    return new Net(
        pick(random, 100, 300, 2_000) * 1_000L,
        pick(random, 100, 1_000, 10_000) * 1_000L,
        lossy ? pick(random, 10, 50, 200) : 0,
        doubling ? pick(random, 10, 100, 300) : 0,
        late ? pick(random, 5, 20, 100) : 0,
        pick(random, 20, 200, 1_000) * MILLI,
        slow(random));
  }

  private static Set<String> slow(SplittableRandom random) {
    List<String> kinds =
        List.of(
            "Prepare",
            "Promise",
            "Accept",
            "Accepted",
            "Rejected",
            "Heartbeat",
            "HeartbeatAck",
            "Chosen",
            "Voted",
            "ShareVotes",
            "VotesQuery",
            "LastVote",
            "Unasked",
            "AcceptedEntries",
            "Submit",
            "ReadIndexRequest",
            "ReadIndex");
    return random.nextInt(3) == 0 ? Set.of(kinds.get(random.nextInt(kinds.size()))) : Set.of();
  }

  private static Disk disk(SplittableRandom random) {
    boolean stalls = random.nextInt(4) == 0;
    return new Disk(
        pick(random, 100, 500, 3_000) * 1_000L,
        pick(random, 100, 2_000, 10_000) * 1_000L,
        stalls ? pick(random, 5, 20) : 0,
        pick(random, 20, 100, 500) * MILLI);
  }

  private static Map<Fault, Long> faults(SplittableRandom random) {
    Map<Fault, Long> faults = new EnumMap<>(Fault.class);
    List<Fault> kinds = new ArrayList<>(EnumSet.complementOf(EnumSet.copyOf(OF_MEMBERS)));
    kinds.addAll(List.of(Fault.PARTITION, Fault.LAG, Fault.TAKEOVER, Fault.HANDOVER));
    for (int count = random.nextInt(6); count > 0; count--) {
      Fault fault = kinds.get(random.nextInt(kinds.size()));
      boolean lasting = LASTING.contains(fault);
      int mean = lasting ? pick(random, 300, 900, 2_000) : pick(random, 60, 150, 400, 1_000);
      faults.put(fault, mean * MILLI);
    }
    return faults;
  }

  private static List<String> names(String prefix, int count) {
    List<String> names = new ArrayList<>();
    for (int i = 1; i <= count; i++) {
      names.add(prefix + i);
    }
    return names;
  }

  private static int pick(SplittableRandom random, int... choices) {
    return choices[random.nextInt(choices.length)];
  }
}
