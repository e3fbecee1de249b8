package synod.teaching.sandbox;

import java.util.ArrayList;
import java.util.Arrays;
import java.util.Collections;
import java.util.List;
import java.util.Locale;
import java.util.Random;
import java.util.stream.Collectors;

/**
 * A step of a schedule. A step specifies which participant acts and which acceptors it can reach,
 * but not the outcome. The same schedule can therefore be run with a rule obeyed or broken.
 *
 * @param who a proposer, or an acceptor for {@link Kind#RESTARTS} and {@link Kind#WIPED}
 * @param reached the acceptors that the proposer can communicate with; messages to all other
 *     acceptors are lost
 */
record Step(String who, Kind kind, List<String> reached) {
  static final List<String> ACCEPTORS = List.of("A", "B", "C");
  static final List<String> PROPOSERS = List.of("p", "q");

  private static final int SHORTEST = 4;
  private static final int LONGEST = 5;

  /** The action of a step. */
  enum Kind {
    /** Runs phase 1 for all slots, then phase 2 for the values that the promises report. */
    LEADS,
    /** Runs phase 2 for a client's write. */
    WRITES,
    RESTARTS,
    /** Restarts an acceptor with an empty disk. */
    WIPED;

    private String word() {
      return name().toLowerCase(Locale.ROOT);
    }
  }

  /**
   * Parses comma-separated steps in the format of {@link #toString}.
   *
   * @throws IllegalArgumentException if a step is invalid; the message shows the expected format
   */
  static List<Step> parse(String schedule) {
    return Arrays.stream(schedule.split(",")).map(String::strip).map(Step::parseOne).toList();
  }

  private static Step parseOne(String text) {
    List<String> words = List.of(text.split("\\s+"));
    for (Kind kind : Kind.values()) {
      boolean isRestart = kind == Kind.RESTARTS || kind == Kind.WIPED;
      if (words.size() >= 2
          && words.get(1).equals(kind.word())
          && (isRestart ? ACCEPTORS : PROPOSERS).contains(words.get(0))
          && words.size() > 2 != isRestart
          && ACCEPTORS.containsAll(words.subList(2, words.size()))) {
        return new Step(words.get(0), kind, words.stream().skip(2).distinct().sorted().toList());
      }
    }
    throw new IllegalArgumentException(
        "\""
            + text
            + "\" is not a step; steps look like \"p leads A B\", \"q writes B C\", \"C restarts\", \"C wiped\"");
  }

  /**
   * Generates a schedule deterministically from a seed. The proposers take turns as leader, and a
   * former leader may keep writing without knowing that it was replaced.
   */
  static List<Step> draw(long seed) {
    Random random = new Random(seed);
    List<Step> steps = new ArrayList<>();
    steps.add(new Step("p", Kind.LEADS, majority(random)));
    int length = SHORTEST + random.nextInt(LONGEST - SHORTEST + 1);
    int leaders = 1;
    while (steps.size() < length) {
      steps.add(
          switch (random.nextInt(4)) {
            case 0 -> new Step(PROPOSERS.get(leaders++ % 2), Kind.LEADS, majority(random));
            case 1 ->
                new Step(ACCEPTORS.get(random.nextInt(ACCEPTORS.size())), Kind.RESTARTS, List.of());
            default ->
                new Step(
                    PROPOSERS.get(random.nextInt(Math.min(leaders, 2))),
                    Kind.WRITES,
                    majority(random));
          });
    }
    return steps;
  }

  private static List<String> majority(Random random) {
    List<String> all = new ArrayList<>(ACCEPTORS);
    Collections.shuffle(all, random);
    return all.stream().limit(2).sorted().toList();
  }

  static String text(List<Step> schedule) {
    return schedule.stream().map(Step::toString).collect(Collectors.joining(", "));
  }

  @Override
  public String toString() {
    return (who + " " + kind.word() + " " + String.join(" ", reached)).strip();
  }
}
