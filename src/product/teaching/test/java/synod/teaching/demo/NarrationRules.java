package synod.teaching.demo;

import java.util.HashMap;
import java.util.HashSet;
import java.util.List;
import java.util.Map;
import java.util.Set;
import java.util.TreeSet;
import java.util.function.Consumer;
import java.util.regex.Matcher;
import java.util.regex.Pattern;

/**
 * Reads a narration of five nodes as a critical reader would, with nothing but the text, and fails
 * at the first line that contradicts Paxos or an earlier line.
 */
final class NarrationRules {
  private static final int ACCEPTORS = 5;
  private static final int QUORUM = 3;
  private static final String NODES = "(n\\d(?:, n\\d)*)";
  private static final String BALLOT = "(\\d+\\.n\\d)";
  private static final String EARLIER = "(?: \\(" + NODES + " \\w+ before stopping\\))?";

  private final Map<Pattern, Consumer<Matcher>> rules =
      Map.of(
          Pattern.compile("(n\\d) sends prepare with ballot " + BALLOT + ".*"),
          this::prepare,
          Pattern.compile(NODES + " promises? " + BALLOT + ".*"),
          this::promise,
          Pattern.compile(
              "n\\d leads at " + BALLOT + " with the promises of " + NODES + EARLIER + ".*"),
          this::lead,
          Pattern.compile(NODES + " accepts? (.*) in slot (\\d+) at " + BALLOT + "(.*)"),
          this::accept,
          Pattern.compile(
              "n\\d learns that slot (\\d+) is chosen at " + BALLOT + " by " + NODES + EARLIER),
          this::learn,
          Pattern.compile("(n\\d)'s acceptor (stops|restarts).*; (\\d) of 5 \\w+ up(.*)"),
          this::changeAcceptor,
          Pattern.compile("(n\\d)'s proposer (stops|restarts)"),
          this::changeProposer,
          Pattern.compile("(n\\d) gives up ballot " + BALLOT + ".*"),
          this::abort);

  private static final class Broken extends RuntimeException {
    private static final long serialVersionUID = 1L;

    Broken(String rule) {
      super(rule);
    }
  }

  private final Set<String> downAcceptors = new HashSet<>();
  private final Map<String, Integer> stoppedAt = new HashMap<>();
  private final Set<String> prepared = new HashSet<>();
  private final Set<String> led = new HashSet<>();

  /** The ballots whose proposer has not stopped since it prepared them. */
  private final Set<String> living = new HashSet<>();

  private final Map<String, String> promised = new HashMap<>();

  /** The line number of each answer, by acceptor, ballot and slot. */
  private final Map<List<String>, Integer> answers = new HashMap<>();

  private int number;

  private NarrationRules() {}

  static void check(String name, List<String> lines) {
    NarrationRules reader = new NarrationRules();
    for (String line : lines) {
      try {
        reader.read(line);
      } catch (Broken broken) {
        throw new AssertionError(
            "%s: the last line breaks the rule that %s:%n%s"
                .formatted(
                    name, broken.getMessage(), String.join("\n", lines.subList(0, reader.number))),
            broken);
      }
    }
  }

  private void read(String line) {
    number++;
    for (Map.Entry<Pattern, Consumer<Matcher>> rule : rules.entrySet()) {
      Matcher matcher = rule.getKey().matcher(line);
      if (matcher.matches()) {
        rule.getValue().accept(matcher);
        return;
      }
    }
    throw new Broken("every line is of a known kind");
  }

  private void prepare(Matcher line) {
    require(prepared.add(line.group(2)), "a ballot is used once");
    living.add(line.group(2));
  }

  private void abort(Matcher line) {
    require(prepared.contains(line.group(2)), "a ballot ends after its prepare");
  }

  private void promise(Matcher line) {
    require(prepared.contains(line.group(2)), "a promise follows its prepare");
    answer(line.group(1), line.group(2), "promise");
  }

  private void lead(Matcher line) {
    require(living.contains(line.group(1)), "a stopped proposer wins no election");
    count(line.group(2), line.group(3), line.group(1), "promise");
    led.add(line.group(1));
  }

  private void accept(Matcher line) {
    String ballot = line.group(4);
    require(led.contains(ballot), "a vote follows the election of its ballot");
    require(
        living.contains(ballot) || line.group(5).contains("proposer stopped"),
        "a request from a stopped proposer is explained");
    answer(line.group(1), ballot, line.group(3));
  }

  private void learn(Matcher line) {
    require(living.contains(line.group(2)), "a stopped proposer counts no votes");
    count(line.group(3), line.group(4), line.group(2), line.group(1));
  }

  private void answer(String acceptors, String ballot, String slot) {
    for (String acceptor : names(acceptors)) {
      require(!downAcceptors.contains(acceptor), "an acceptor answers only while it is up");
      require(
          rank(promised.getOrDefault(acceptor, ballot)) <= rank(ballot),
          "an acceptor keeps its promise");
      promised.put(acceptor, ballot);
      answers.putIfAbsent(List.of(acceptor, ballot, slot), number);
    }
  }

  private void count(String acceptors, String remarked, String ballot, String slot) {
    require(names(acceptors).size() >= QUORUM, "a leader needs a quorum");
    Set<String> stoppedSince = new TreeSet<>();
    for (String acceptor : names(acceptors)) {
      Integer answeredAt = answers.get(List.of(acceptor, ballot, slot));
      require(answeredAt != null, "an answer is counted after it was given");
      if (stoppedAt.getOrDefault(acceptor, 0) > answeredAt) {
        stoppedSince.add(acceptor);
      }
    }
    require(stoppedSince.equals(names(remarked)), "an answer from before a stop is pointed out");
  }

  private void changeAcceptor(Matcher line) {
    String node = line.group(1);
    boolean stops = line.group(2).equals("stops");
    require(
        stops ? downAcceptors.add(node) : downAcceptors.remove(node),
        "stops and restarts alternate");
    if (stops) {
      stoppedAt.put(node, number);
    }
    // At the start, some acceptors may not have come up yet.
    require(
        Integer.parseInt(line.group(3)) <= ACCEPTORS - downAcceptors.size(),
        "a stopped acceptor is not counted as up");
  }

  private void changeProposer(Matcher line) {
    living.removeIf(ballot -> ballot.endsWith(line.group(1)));
  }

  private static long rank(String ballot) {
    return Long.parseLong(ballot.replace(".n", ""));
  }

  private static Set<String> names(String list) {
    return list == null ? Set.of() : new TreeSet<>(List.of(list.split(", ", -1)));
  }

  private static void require(boolean holds, String rule) {
    if (!holds) {
      throw new Broken(rule);
    }
  }
}
