package synod.store;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import java.util.ArrayList;
import java.util.Collections;
import java.util.List;
import java.util.OptionalLong;
import java.util.stream.IntStream;
import net.jqwik.api.Arbitraries;
import net.jqwik.api.Arbitrary;
import net.jqwik.api.Example;
import net.jqwik.api.ForAll;
import net.jqwik.api.Property;
import net.jqwik.api.Provide;
import net.jqwik.api.constraints.IntRange;
import synod.model.bytes.ByteReader;
import synod.model.bytes.ByteWriter;
import synod.model.bytes.CodecException;
import synod.model.internal.AccessControl;
import synod.model.internal.Command;
import synod.model.internal.SessionId;
import synod.store.backend.MemoryStore;
import synod.store.log.EntryCodec;
import synod.store.log.SessionCommand;

/** A log is written as the list of its authors, in which 0 is a no-op. */
class LeaderHistoryTest {
  /** There are few authors, so that they have several runs and forked logs agree again later. */
  @Provide
  Arbitrary<List<Integer>> logs() {
    return Arbitraries.integers().between(0, 3).list().ofMaxSize(30);
  }

  @Property
  void prefixesOfOneLogNeverFork(
      @ForAll("logs") List<Integer> log, @ForAll @IntRange(max = 30) int cut) {
    List<LeaderHistory> others = everyViewOf(log.subList(0, Math.min(cut, log.size())));
    for (LeaderHistory one : everyViewOf(log)) {
      assertThat(others).allMatch(other -> fork(one, other).isEmpty());
    }
  }

  @Property
  void aForkIsFoundExactlyInTheWindowsAndAsZeroBeforeThem(
      @ForAll("logs") List<Integer> common,
      @ForAll("logs") List<Integer> left,
      @ForAll("logs") List<Integer> right) {
    List<Integer> one = join(common, left);
    List<Integer> other = join(common, right);
    int shared = Math.min(one.size(), other.size());
    OptionalLong first =
        IntStream.range(0, shared)
            .filter(i -> !one.get(i).equals(other.get(i)))
            .mapToLong(i -> i + 1)
            .findFirst();
    assertThat(fork(of(one), of(other))).isEqualTo(first);

    int window = recentStart(other);
    OptionalLong expected =
        window > shared
            ? OptionalLong.empty()
            : first.stream().map(slot -> slot < window ? 0 : slot).findFirst();
    assertThat(fork(of(one), of(other).recent())).isEqualTo(expected);
    for (LeaderHistory view : everyViewOf(other)) {
      assertThat(fork(of(one), view).orElse(0)).isLessThanOrEqualTo(first.orElse(0));
    }
  }

  @Example
  void aLogWithAnotherOriginSeesAForkButNotWhereItBegan() {
    LeaderHistory later = extend(LeaderHistory.startingAfter(2), List.of(1, 0));
    assertThat(fork(later, of(List.of(1, 1, 1, 1)))).hasValue(0);
  }

  @Example
  void theWindowIsBounded() {
    List<Integer> log = IntStream.rangeClosed(1, 1000).boxed().toList();
    assertThat(fork(of(log), of(join(log.subList(0, 744), List.of(0))))).hasValue(745);
    assertThat(fork(of(log), of(join(log.subList(0, 743), List.of(0))))).isEmpty();
    assertThat(encode(of(log)).length).isLessThan(8 << 10);
    assertThat(encode(of(log).recent()).length).isLessThan(300);
  }

  @Property(tries = 200)
  void encodingsComeBackAndDamagedOnesAreRefusedOrHarmless(
      @ForAll("logs") List<Integer> log, @ForAll @IntRange(max = 999) int at, @ForAll byte noise) {
    for (LeaderHistory leaderHistory : everyViewOf(log)) {
      byte[] bytes = encode(leaderHistory);
      assertThat(LeaderHistory.read(new ByteReader(bytes))).isEqualTo(leaderHistory);
      bytes[at % bytes.length] = noise;
      try {
        fork(LeaderHistory.read(new ByteReader(bytes)), leaderHistory);
      } catch (CodecException refused) {
        assertThat(refused).hasMessageStartingWith("malformed");
      }
    }
  }

  @Example
  void tooManyRunsAreRefused() {
    byte[] bytes = new ByteWriter().varint(999).varint(0).varint(1).varint(257).toBytes();
    assertThatThrownBy(() -> LeaderHistory.read(new ByteReader(bytes)))
        .hasMessageContaining("257 runs");
  }

  @Property(tries = 100)
  void theLeaderHistoryIsReplicatedState(
      @ForAll("logs") List<Integer> log, @ForAll @IntRange(min = 1, max = 5) int step) {
    List<byte[]> entries =
        log.stream()
            .map(a -> a == 0 ? new byte[0] : EntryCodec.encode(0, a, 0, List.of()))
            .toList();
    InMemoryReplica steady = new InMemoryReplica();
    entries.forEach(steady::apply);
    InMemoryReplica restarting = new InMemoryReplica();
    for (int i = 0; i < log.size(); i += step) {
      restarting.machine.apply(i + 1, entries.subList(i, Math.min(i + step, log.size())));
      restarting.restart();
    }
    assertThat(restarting.machine.leaderHistory())
        .isEqualTo(steady.machine.leaderHistory())
        .isEqualTo(of(log));
    assertThat(restarting.machine.digest()).isEqualTo(steady.machine.digest());
    assertThat(restarting.machine.scrub(Long.MAX_VALUE)).hasValue(true);
  }

  @Example
  void onlyWritesOfClientsCount() {
    InMemoryReplica replica = new InMemoryReplica();
    SessionId session = replica.open(60_000);
    assertThat(replica.machine.leaderHistory().lastWrite()).isZero();
    replica.apply(InMemoryReplica.sent(session, 1, 0, InMemoryReplica.delete("k")));
    replica.apply(
        InMemoryReplica.sent(session, 2, 0, new Command.Tick()),
        InMemoryReplica.sent(session, 3, 0, new Command.Compact(1)),
        InMemoryReplica.sent(session, 4, 0, new Command.KeepAlive()),
        new SessionCommand(0, null, 0, 0, new Command.ChangeMembers(0, new byte[1])));
    replica.restart();
    assertThat(replica.machine.leaderHistory().lastWrite()).isEqualTo(2);
    replica.apply(InMemoryReplica.sent(session, 6, 0, new Command.SetAccess(AccessControl.NONE)));
    assertThat(replica.machine.leaderHistory().lastWrite()).isEqualTo(4);
  }

  @Example
  void aRestoreStartsANewLeaderHistory() {
    MemoryStore store = new MemoryStore();
    new StateBuilder(store, 0, 0).finish(40, 1, AccessControl.NONE);
    LeaderHistory restored = new KvStateMachine(store).leaderHistory();
    assertThat(restored).isEqualTo(LeaderHistory.startingAfter(40));
    assertThat(fork(extend(restored, List.of(1, 1)), extend(restored, List.of(1, 2)))).hasValue(42);
    assertThat(fork(extend(restored, List.of(1)), of(Collections.nCopies(50, 1)))).isEmpty();
  }

  private static OptionalLong fork(LeaderHistory one, LeaderHistory other) {
    assertThat(one.forkWith(other)).isEqualTo(other.forkWith(one));
    return one.forkWith(other);
  }

  /**
   * Returns the leader histories of a log on nodes that applied it all, skipped, or were restored.
   */
  private static List<LeaderHistory> everyViewOf(List<Integer> log) {
    List<LeaderHistory> views = new ArrayList<>(List.of(of(log), of(log).recent()));
    for (int slot : new int[] {log.size() / 3, log.size() / 2, log.size()}) {
      List<Integer> rest = log.subList(slot, log.size());
      views.add(extend(LeaderHistory.startingAfter(slot), rest));
      views.add(extend(LeaderHistory.startingAfter(slot), rest).recent());
    }
    return views;
  }

  /** Returns the first slot of the latest eight runs. */
  private static int recentStart(List<Integer> log) {
    int runs = 0;
    for (int i = log.size() - 1; i > 0; i--) {
      if (!log.get(i).equals(log.get(i - 1)) && ++runs == LeaderHistory.RECENT_RUNS) {
        return i + 1;
      }
    }
    return 1;
  }

  private static LeaderHistory of(List<Integer> log) {
    return extend(LeaderHistory.EMPTY, log);
  }

  private static LeaderHistory extend(LeaderHistory start, List<Integer> log) {
    LeaderHistory leaderHistory = start;
    for (int author : log) {
      leaderHistory = author == 0 ? leaderHistory.afterNoOp() : leaderHistory.after(author, false);
    }
    return leaderHistory;
  }

  private static List<Integer> join(List<Integer> first, List<Integer> second) {
    List<Integer> both = new ArrayList<>(first);
    both.addAll(second);
    return both;
  }

  private static byte[] encode(LeaderHistory leaderHistory) {
    ByteWriter to = new ByteWriter();
    leaderHistory.write(to);
    return to.toBytes();
  }
}
