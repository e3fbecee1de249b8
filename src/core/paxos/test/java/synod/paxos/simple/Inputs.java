package synod.paxos.simple;

import static synod.paxos.Effects.value;

import java.util.ArrayList;
import java.util.Arrays;
import java.util.Collections;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.Random;
import java.util.TreeSet;
import java.util.stream.IntStream;
import synod.paxos.Ballot;
import synod.paxos.Entry;
import synod.paxos.Quorums;

/**
 * The random inputs of one run. A run has few ballots, slots and values, so that its calls meet,
 * but it draws them from wide ranges. Every result is a new object, as if it had crossed a network.
 */
final class Inputs {
  private static final List<Long> NUMBERS =
      List.of(
          1L,
          2L,
          3L,
          9L,
          10L,
          11L,
          99L,
          126L,
          128L,
          255L,
          1000L,
          65_535L,
          (1L << 31) - 2,
          (1L << 32) - 1,
          (1L << 32) + 1,
          1L << 53,
          (1L << 53) + 1);
  private static final List<Long> INCARNATIONS =
      List.of(0L, 1L, 2L, -1L, 1L << 32, Long.MIN_VALUE, Long.MAX_VALUE);

  /** Values that look the same if code compares only their length, hash, text or beginning. */
  private static final List<List<byte[]>> LOOKALIKES =
      List.of(
          List.of(value("x"), value("X")),
          List.of(value("x"), value("xx")),
          List.of(value("Aa"), value("BB")),
          List.of(new byte[] {0}, value(" ")),
          List.of(new byte[] {-1}, new byte[] {-2}),
          List.of(value("x".repeat(5000) + "a"), value("x".repeat(5000) + "b")));

  private final Random random;
  private final boolean isWide;
  private final int size;
  private final long firstSlot;
  private final int window;
  private final List<Ballot> ballots;
  private final List<byte[]> values = new ArrayList<>(List.of(value("x"), value("y")));
  private final List<String> names;
  private final Map<List<Object>, byte[]> proposed = new HashMap<>();

  /**
   * @param isWide false for small numbers only, which are easier to read
   * @param size the number of calls that the run should have
   */
  Inputs(Random random, boolean isWide, int size) {
    this.random = random;
    this.isWide = isWide;
    this.size = size;
    firstSlot = number();
    window = 1 + below(chance(80) ? 4 : size);
    TreeSet<Ballot> drawn = new TreeSet<>(List.of(new Ballot(number(), "a", 0)));
    for (int count = 2 + below(chance(70) ? 4 : 20); drawn.size() < count; ) {
      drawn.add(neighbor(oneOf(List.copyOf(drawn))));
    }
    ballots = List.copyOf(drawn);
    if (isWide) {
      Collections.copy(values, oneOf(LOOKALIKES));
    }
    values.add(Entry.NO_OP);
    boolean isNumbered = isWide && chance(50);
    names =
        IntStream.range(0, 2 + below(isWide && chance(30) ? 11 : 5))
            .mapToObj(i -> isNumbered ? "n" + (i + 1) : Character.toString('a' + i))
            .toList();
  }

  private Ballot neighbor(Ballot of) {
    String proposer = oneOf(isWide ? List.of("a", "b", "B", "n9", "n10") : List.of("a", "b", "c"));
    long round = chance(50) ? number() : of.round() + 1;
    return switch (below(isWide ? 6 : 3)) {
      case 0 -> new Ballot(of.epoch(), round, of.proposer(), of.incarnation());
      case 1 -> new Ballot(of.epoch(), of.round(), proposer, of.incarnation());
      case 2 -> new Ballot(of.epoch(), round, proposer, of.incarnation());
      case 3 -> new Ballot(of.epoch(), of.round(), of.proposer(), oneOf(INCARNATIONS));
      case 4 -> new Ballot(number(), of.round(), of.proposer(), of.incarnation());
      default -> new Ballot(of.epoch() + 1, number(), proposer, of.incarnation());
    };
  }

  private long number() {
    return isWide && chance(70) ? oneOf(NUMBERS) : 1 + below(3);
  }

  int size() {
    return size;
  }

  int below(int bound) {
    return random.nextInt(bound);
  }

  boolean chance(int percent) {
    return below(100) < percent;
  }

  <T> T oneOf(List<T> choices) {
    return choices.get(below(choices.size()));
  }

  <T> List<T> shuffled(List<T> items) {
    List<T> copy = new ArrayList<>(items);
    Collections.shuffle(copy, random);
    return copy;
  }

  /** A number of slots. It is usually small, and sometimes in the thousands. */
  int distance() {
    return 1 + below(!isWide || chance(60) ? 5 : chance(70) ? 40 : chance(80) ? 300 : 2500);
  }

  long firstSlot() {
    return firstSlot;
  }

  /** A slot from the first slot on. */
  long slot() {
    return firstSlot + (chance(93) ? below(window) : distance());
  }

  /** Any slot except the given one. */
  long slotOtherThan(long slot) {
    long distance = isWide && chance(30) ? oneOf(List.of(256L, 1L << 32)) : 1 + below(2);
    return slot > distance && chance(50) ? slot - distance : slot + distance;
  }

  /** The ballots of this run, in ascending order. */
  List<Ballot> ballots() {
    return ballots;
  }

  Ballot ballot() {
    return Fixtures.copy(oneOf(ballots));
  }

  Ballot ballotOtherThan(Ballot ballot) {
    return Fixtures.copy(oneOf(ballots.stream().filter(other -> !other.equals(ballot)).toList()));
  }

  byte[] anyValue() {
    return oneOf(values).clone();
  }

  byte[] valueOtherThan(byte[] value) {
    return oneOf(values.stream().filter(other -> !Arrays.equals(other, value)).toList()).clone();
  }

  /** A vote for the only value that the ballot proposes in the slot. */
  Entry vote(long slot, Ballot ballot) {
    byte[] value = proposed.computeIfAbsent(List.of(slot, ballot), any -> anyValue());
    return new Entry(slot, Fixtures.copy(ballot), value.clone());
  }

  /** Quorums of any valid sizes. One of the results of {@link #name} is not an acceptor. */
  Quorums quorums() {
    List<String> acceptors = names.subList(0, names.size() - 1);
    int count = acceptors.size();
    int phase1 = 1 + below(count);
    return chance(50)
        ? Quorums.majority(acceptors)
        : new Quorums(acceptors, phase1, count - below(phase1));
  }

  String name() {
    return new String(oneOf(names).toCharArray());
  }
}
