package synod.sim.rule;

import java.nio.charset.StandardCharsets;
import java.util.ArrayList;
import java.util.Arrays;
import java.util.List;
import java.util.Set;
import java.util.SortedMap;
import java.util.TreeMap;
import java.util.TreeSet;
import synod.paxos.Ballot;
import synod.paxos.Configuration;
import synod.paxos.Quorums;
import synod.sim.SimulationFailure;
import synod.sim.Swarm;
import synod.sim.client.Watcher;
import synod.sim.node.SimDisk;
import synod.store.Epoch;
import synod.store.log.EntryCodec;

/**
 * Tracks the members of each epoch. Checks that all replicas agree on the members, and that each
 * slot is chosen only by a ballot of the epoch in effect at that slot.
 */
public final class Epochs implements Watcher {
  private static final String RULE = "each slot has one epoch";

  private final Swarm swarm;

  /** The configurations, indexed by epoch. */
  private final List<Configuration> all = new ArrayList<>();

  /** Maps each epoch to the slot of the value that ended the epoch. */
  private final TreeMap<Long, Long> ends = new TreeMap<>();

  /** The highest slot that was chosen in each epoch. */
  private final TreeMap<Long, Long> reached = new TreeMap<>();

  public Epochs(Swarm swarm) {
    this.swarm = swarm;
    all.add(with(new Epoch(0, 1, new byte[0]), swarm.quorums(), new TreeMap<>(), Set.of()));
  }

  public Configuration of(long epoch) {
    return all.get((int) epoch);
  }

  Configuration of(Ballot ballot) {
    return of(ballot.epoch());
  }

  public Configuration latest() {
    return all.get(all.size() - 1);
  }

  /**
   * Returns an epoch's configuration with only the members as learners. In {@link #of}, all nodes
   * learn, so that clients can use any node. Witnesses are listed like the other members.
   */
  public Configuration roster(long epoch) {
    Configuration members = of(epoch);
    TreeSet<String> all = new TreeSet<>(members.proposers());
    all.addAll(members.witnesses());
    TreeSet<String> learners = new TreeSet<>(all);
    learners.addAll(swarm.learners());
    return new Configuration(
        epoch, members.from(), members.quorums(), members.disks(), all, learners);
  }

  /** The nodes that were members before an epoch, but are not members in it. */
  public Set<String> removed(long epoch) {
    Set<String> removed = new TreeSet<>();
    all.subList(0, (int) epoch)
        .forEach(earlier -> removed.addAll(roster(earlier.epoch()).proposers()));
    removed.removeAll(roster(epoch).proposers());
    return removed;
  }

  /** The slot of the value that ended an epoch. */
  long endOf(long epoch) {
    return ends.getOrDefault(epoch, Long.MAX_VALUE);
  }

  /** The disks that may vote in an epoch. */
  List<String> disks(long epoch) {
    Configuration members = of(epoch);
    return members.quorums().acceptors().stream()
        .map(name -> members.disks().getOrDefault(name, SimDisk.firstOf(name)))
        .toList();
  }

  /** Records that a replica has entered an epoch, and returns that epoch's configuration. */
  public Configuration reached(Epoch epoch) {
    Configuration members =
        epoch.members().length == 0
            ? with(epoch, of(0).quorums(), new TreeMap<>(), Set.of())
            : decode(epoch);
    if (epoch.number() == all.size()) {
      all.add(members);
    }
    Configuration known = of(epoch.number());
    if (epoch.from() != known.from() || !members.disks().equals(known.disks())) {
      throw new SimulationFailure(RULE, "replicas disagree on epoch %d", epoch.number());
    }
    return known;
  }

  private Configuration with(
      Epoch epoch, Quorums quorums, SortedMap<String, String> disks, Set<String> joining) {
    TreeSet<String> proposers = new TreeSet<>(quorums.acceptors());
    proposers.addAll(joining);
    TreeSet<String> learners = new TreeSet<>(swarm.nodes());
    proposers.removeAll(swarm.witnesses());
    learners.removeAll(swarm.witnesses());
    return new Configuration(epoch.number(), epoch.from(), quorums, disks, proposers, learners)
        .withWitnesses(swarm.witnesses().stream().filter(quorums.acceptors()::contains).toList());
  }

  /**
   * Encodes a configuration as the quorum sizes followed by the acceptors' disk ids and the names
   * of the members that do not vote yet.
   */
  public static byte[] encode(int phase1, int phase2, List<String> disks) {
    return (phase1 + " " + phase2 + " " + String.join(" ", disks)).getBytes(StandardCharsets.UTF_8);
  }

  public static byte[] encode(Configuration members) {
    List<String> parts = new ArrayList<>();
    members.proposers().forEach(name -> parts.add(members.disks().getOrDefault(name, name)));
    return encode(members.quorums().phase1(), members.quorums().phase2(), parts);
  }

  public Configuration decode(Epoch epoch) {
    String[] parts = new String(epoch.members(), StandardCharsets.UTF_8).split(" ");
    SortedMap<String, String> disks = new TreeMap<>();
    Set<String> joining = new TreeSet<>();
    for (String part : Arrays.asList(parts).subList(2, parts.length)) {
      if (part.contains(".")) {
        disks.put(part.substring(0, part.indexOf('.')), part);
      } else {
        joining.add(part);
      }
    }
    int phase1 = Integer.parseInt(parts[0]);
    return with(
        epoch, new Quorums(disks.keySet(), phase1, Integer.parseInt(parts[1])), disks, joining);
  }

  @Override
  public void chosen(long slot, Ballot ballot, byte[] value) {
    long epoch = ballot.epoch();
    if (EntryCodec.endsEpoch(value, epoch)) {
      ends.putIfAbsent(epoch, slot);
    }
    reached.merge(epoch, slot, Math::max);
    if (reached.get(epoch) > endOf(epoch) || slot <= ends.getOrDefault(epoch - 1, 0L)) {
      throw new SimulationFailure(
          RULE, "slot %d was chosen at %s; epochs end at %s", slot, ballot, ends);
    }
  }
}
