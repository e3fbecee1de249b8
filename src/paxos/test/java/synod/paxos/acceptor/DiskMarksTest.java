package synod.paxos.acceptor;

import static org.assertj.core.api.Assertions.assertThat;

import java.util.ArrayDeque;
import java.util.ArrayList;
import java.util.Deque;
import java.util.List;
import java.util.Map;
import java.util.Random;
import java.util.TreeMap;
import net.jqwik.api.ForAll;
import net.jqwik.api.Property;
import net.jqwik.api.constraints.IntRange;
import org.junit.jupiter.api.Test;
import synod.paxos.DiskHistory;
import synod.paxos.DurableRecord;
import synod.paxos.Quorums;

class DiskMarksTest {
  private static final long GRACE_PERIOD = DiskMarks.GRACE_PERIOD.toNanos();

  @Test
  void anAcceptorVotesOnceAllPeersWereAskedAndAQuorumHoldsItsMark() {
    World world = new World(3);
    world.start("a");
    assertThat(world.mayVote("a")).as("nobody was asked").isFalse();

    world.ask("a", "b");
    world.ask("a", "b");
    assertThat(world.mayVote("a")).as("c may know better").isFalse();

    world.ask("a", "c");
    assertThat(world.mayVote("a")).as("nobody holds its mark").isFalse();

    world.ask("a", "c");
    assertThat(world.mayVote("a")).isTrue();
  }

  @Test
  void anAcceptorWaitsOnlyBrieflyForPeersThatItDoesNotNeed() {
    World world = new World(5);
    world.start("a");
    world.ask("a", "b");
    world.now += GRACE_PERIOD;
    world.ask("a", "b");
    assertThat(world.mayVote("a")).as("two of five decide nothing").isFalse();

    world.ask("a", "c");
    world.now += GRACE_PERIOD;
    world.ask("a", "b");
    world.ask("a", "b");
    assertThat(world.mayVote("a")).as("two of five hold its mark").isFalse();

    world.ask("a", "c");
    assertThat(world.mayVote("a")).isTrue();
  }

  @Test
  void acceptorsThatStartTogetherDontWaitForEachOther() {
    World world = new World(3);
    world.names.forEach(world::start);
    for (int round = 0; round < 2; round++) {
      world.names.forEach(world::askAll);
    }

    assertThat(world.names).allMatch(world::mayVote);
  }

  @Test
  void anAcceptorThatIsAloneVotesAtOnce() {
    World world = new World(1);
    world.start("a");

    assertThat(world.mayVote("a")).isTrue();
  }

  @Test
  void anAcceptorThatLostItsDataCannotConfirmAnother() {
    World world = new World(3);
    world.start("a");
    DiskMarks marks = world.running.get("a").marks;
    marks.answered("b", false, Map.of(), 0);
    assertThat(marks.mayMark(2 * GRACE_PERIOD)).as("without c it decides nothing").isFalse();

    marks.answered("c", true, Map.of(), 0);
    assertThat(marks.mayMark(0)).isTrue();
  }

  @Test
  void aCopyOfAStoppedNodesDiskIsNoticed() {
    World world = new World(3);
    world.startAndMeetAll("a");
    MemoryAcceptorLog copy = world.disks.get("a").copy();
    world.startAndMeetAll("a");

    world.disks.put("a", copy);
    world.startAndMeetAll("a");

    assertThat(world.isSetBack("a")).isTrue();
    assertThat(world.mayVote("a")).isFalse();
  }

  @Test
  void aCopyOfARunningNodesDiskIsNoticedAfterItsNextMark() {
    World world = new World(3);
    world.startAndMeetAll("a");
    MemoryAcceptorLog copy = world.disks.get("a").copy();
    world.mark("a");
    world.ask("a", "b");

    world.disks.put("a", copy);
    world.start("a");
    world.ask("a", "b");

    assertThat(world.isSetBack("a")).isTrue();
  }

  @Test
  void anAcceptorForwardsTheMarksOfItsPeers() {
    World world = new World(3);
    world.startAndMeetAll("a");
    MemoryAcceptorLog copy = world.disks.get("a").copy();
    world.startAndMeet("a", "b");
    world.ask("c", "b");

    world.disks.put("a", copy);
    world.start("a");
    world.ask("a", "c");

    assertThat(world.isSetBack("a")).as("c was away, and has it from b").isTrue();
  }

  /** If only mark numbers were compared, the old copy would soon look like the current disk. */
  @Test
  void anOlderCopyIsNoticedHoweverOftenItWasUsed() {
    World world = new World(3);
    world.startAndMeetAll("a");
    MemoryAcceptorLog copy = world.disks.get("a").copy();
    world.startAndMeet("a", "b");
    world.startAndMeet("a", "b");

    world.disks.put("a", copy);
    for (int starts = 0; starts < 5; starts++) {
      world.startAndMeet("a", "c");
    }
    assertThat(world.mayVote("a")).as("only b knows better, and is away").isTrue();

    world.ask("a", "b");
    assertThat(world.isSetBack("a")).isTrue();
  }

  @Test
  void aRollbackIsDetectedAgainWithoutThePeersThatFirstExposedIt() {
    World world = new World(3);
    world.startAndMeetAll("a");
    MemoryAcceptorLog copy = world.disks.get("a").copy();
    world.startAndMeet("a", "b");

    world.disks.put("a", copy);
    world.start("a");
    world.ask("a", "b");
    world.startAndMeet("a", "c");

    assertThat(world.isSetBack("a")).isTrue();
  }

  @Test
  void marksOlderThanADisksHistoryAreAssumedToBeItsOwn() {
    World world = new World(3);
    world.startAndMeetAll("a");
    for (int starts = 0; starts < 2 * DiskHistory.PROCESSES; starts++) {
      world.startAndMeet("a", "b");
    }
    assertThat(world.disks.get("a").histories().get("a").marks()).hasSize(DiskHistory.PROCESSES);
    world.startAndMeetAll("a");

    assertThat(world.mayVote("a")).isTrue();
  }

  @Test
  void theLatestDiskStaysValidAfterAnOlderCopyWasStarted() {
    World world = new World(3);
    world.startAndMeetAll("a");
    MemoryAcceptorLog copy = world.disks.get("a").copy();
    world.startAndMeet("a", "b");
    MemoryAcceptorLog latest = world.disks.get("a");

    world.disks.put("a", copy);
    world.start("a");
    world.ask("a", "c");
    world.ask("a", "b");
    assertThat(world.isSetBack("a")).isTrue();

    world.disks.put("a", latest);
    world.startAndMeetAll("a");
    assertThat(world.mayVote("a")).isTrue();
  }

  @Test
  void ifBothCopiesVotedNeitherIsValid() {
    World world = new World(3);
    world.startAndMeetAll("a");
    MemoryAcceptorLog copy = world.disks.get("a").copy();
    world.startAndMeet("a", "b");
    MemoryAcceptorLog latest = world.disks.get("a");

    world.disks.put("a", copy);
    world.startAndMeet("a", "c");
    assertThat(world.mayVote("a")).as("only b knows better, and is away").isTrue();

    world.disks.put("a", latest);
    world.startAndMeetAll("a");
    assertThat(world.isSetBack("a")).isTrue();
  }

  /**
   * Interleaves starts, marks, slow writes and crashes with messages that are lost, duplicated,
   * delayed and reordered. A current disk is never mistaken for an old copy, even after a copy was
   * started. An old copy is detected before its acceptor votes, provided that every set of peers
   * that would let it start includes a peer that knows a later mark.
   */
  @Property(tries = 2_000)
  void exactlyTheRolledBackDisksAreDetectedInAnyInterleaving(
      @ForAll long seed, @ForAll @IntRange(min = 1, max = 5) int acceptors) {
    Random random = new Random(seed);
    World world = new World(acceptors);
    MemoryAcceptorLog copy = null;
    MemoryAcceptorLog latest = null;
    String victim = world.any(random);
    world.names.forEach(world::start);
    for (int step = 0; step < 400; step++) {
      world.step(random);
      if (latest != null) {
        if (random.nextInt(100) == 0) {
          world.crash(victim, random);
          world.disks.put(victim, latest);
          world.start(victim);
          latest = null;
          copy = null;
        }
      } else if (copy == null || random.nextInt(30) == 0) {
        copy = world.disks.get(victim).copy();
      } else if (random.nextInt(30) == 0 && world.isBetterKnown(victim, copy)) {
        world.crash(victim, random);
        latest = world.disks.put(victim, copy);
        world.start(victim);
      }
      for (String name : world.names) {
        if (latest != null && name.equals(victim)) {
          assertThat(world.mayVote(name)).isFalse();
        } else {
          assertThat(world.isSetBack(name)).isFalse();
        }
      }
    }
  }

  /** A simulated cluster of acceptors that query each other as real nodes do. */
  private static final class World {
    private final List<String> names;
    private final Quorums quorums;
    private final Map<String, MemoryAcceptorLog> disks = new TreeMap<>();
    private final Map<String, Process> running = new TreeMap<>();
    private final List<Report> inFlight = new ArrayList<>();
    private long processes;
    private long now;

    private static final class Process {
      private final long id;
      private final DiskMarks marks;
      private final Deque<List<DurableRecord>> writing = new ArrayDeque<>();
      private boolean marked;

      Process(long id, DiskMarks marks) {
        this.id = id;
        this.marks = marks;
      }
    }

    /**
     * @param asker the process whose query this message answers; 0 if the message is a query
     */
    private record Report(String from, String to, long asker, Map<String, DiskHistory> disks) {}

    World(int acceptors) {
      names = List.of("a", "b", "c", "d", "e").subList(0, acceptors);
      quorums = Quorums.majority(names);
      for (String name : names) {
        disks.put(name, new MemoryAcceptorLog());
        open(name);
      }
    }

    private void open(String name) {
      long id = ++processes;
      Map<String, DiskHistory> histories = disks.get(name).histories();
      running.put(name, new Process(id, new DiskMarks(name, quorums, id, histories, now)));
    }

    void start(String name) {
      open(name);
      proceed(name);
      endWrites(name);
    }

    /** Starts an acceptor that can reach only the given peer. */
    void startAndMeet(String name, String other) {
      start(name);
      ask(name, other);
      now += GRACE_PERIOD;
      ask(name, other);
      ask(name, other);
    }

    void startAndMeetAll(String name) {
      start(name);
      askAll(name);
      askAll(name);
    }

    void askAll(String name) {
      names.stream().filter(other -> !other.equals(name)).forEach(other -> ask(name, other));
    }

    void proceed(String name) {
      Process process = running.get(name);
      if (!process.marked && process.marks.mayMark(now)) {
        process.marked = true;
        mark(name);
      }
    }

    void mark(String name) {
      Process process = running.get(name);
      process.writing.add(List.of(process.marks.next()));
    }

    private void endWrites(String name) {
      while (!running.get(name).writing.isEmpty()) {
        endWrite(name);
      }
    }

    private void endWrite(String name) {
      List<DurableRecord> records = running.get(name).writing.remove();
      disks.get(name).write(records);
      running.get(name).marks.recorded(records);
    }

    /** Simulates a crash in which some pending writes reach the disk but are not reported. */
    void crash(String name, Random random) {
      Deque<List<DurableRecord>> writing = running.get(name).writing;
      while (!writing.isEmpty() && random.nextBoolean()) {
        disks.get(name).write(writing.remove());
      }
      writing.clear();
    }

    boolean mayVote(String name) {
      return running.get(name).marks.mayVote();
    }

    boolean isSetBack(String name) {
      return running.get(name).marks.isSetBack();
    }

    /** Delivers a query from one acceptor to another, and then the reply. */
    void ask(String one, String other) {
      endWrites(one);
      deliver(report(one, other, 0));
      endWrites(other);
      deliver(report(other, one, running.get(one).id));
      endWrites(one);
    }

    private Report report(String from, String to, long asker) {
      return new Report(from, to, asker, running.get(from).marks.histories());
    }

    private void deliver(Report report) {
      Process to = running.get(report.to());
      if (report.asker() == 0) {
        to.writing.add(to.marks.heard(report.disks()));
      } else if (report.asker() == to.id) {
        to.writing.add(to.marks.answered(report.from(), true, report.disks(), now));
      }
      proceed(report.to());
    }

    /**
     * Whether every set of peers that is large enough to let the acceptor start includes a peer
     * that knows a mark newer than those in the given disk copy.
     */
    boolean isBetterKnown(String name, MemoryAcceptorLog copy) {
      long last = latest(copy, name);
      long unaware =
          names.stream()
              .filter(other -> !other.equals(name))
              .filter(other -> latest(disks.get(other), name) <= last)
              .count();
      return names.size() > 1 && unaware < quorums.phase1() - 1;
    }

    private static long latest(MemoryAcceptorLog disk, String name) {
      return disk.histories().getOrDefault(name, DiskHistory.NONE).latest().number();
    }

    String any(Random random) {
      return names.get(random.nextInt(names.size()));
    }

    void step(Random random) {
      now += random.nextLong(GRACE_PERIOD / 2);
      String node = any(random);
      String other = any(random);
      Process process = running.get(node);
      switch (random.nextInt(20)) {
        case 0 -> {
          crash(node, random);
          open(node);
        }
        case 1 -> {
          if (process.marked && !process.marks.isSetBack()) {
            mark(node);
          }
        }
        case 2, 3, 4, 5, 6, 7 -> {
          if (!process.writing.isEmpty()) {
            endWrite(node);
          }
        }
        case 8, 9, 10 -> inFlight.add(report(node, other, 0));
        case 11, 12, 13 -> inFlight.add(report(node, other, running.get(other).id));
        default -> {
          if (!inFlight.isEmpty()) {
            Report report = inFlight.get(random.nextInt(inFlight.size()));
            if (random.nextInt(3) > 0) {
              inFlight.remove(report);
            }
            if (!report.from().equals(report.to())) {
              deliver(report);
            }
          }
        }
      }
    }
  }
}
