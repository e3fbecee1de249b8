package synod.paxos.simple;

import java.util.ArrayList;
import java.util.HashMap;
import java.util.HashSet;
import java.util.List;
import java.util.Map;
import java.util.Set;
import java.util.TreeMap;
import java.util.function.Consumer;
import org.junit.jupiter.api.Test;
import synod.paxos.Ballot;
import synod.paxos.Entry;
import synod.paxos.Message;
import synod.paxos.Quorums;

/** Checks random calls to {@link Phase1} against the handout, {@code docs/learn/lab.md}. */
class Phase1PropertyTest {
  @Test
  void randomCallsKeepEveryRule() {
    RandomCalls.check(Phase1PropertyTest::generate);
  }

  private static RandomCalls<Run> generate(Inputs in) {
    List<Ballot> ballots = in.ballots();
    int lower = in.chance(50) ? ballots.size() - 1 : 1 + in.below(ballots.size() - 1);
    Ballot own = ballots.get(lower);
    long from = in.firstSlot();
    List<Consumer<Run>> calls = new ArrayList<>();
    // Each vote is a step of its own, so that shrinking also shortens the promises.
    for (int i = in.below(in.size()); i > 0; i--) {
      String name = in.name();
      Entry vote = in.vote(in.slot(), ballots.get(in.below(lower)));
      calls.add(run -> run.votesOf(name).put(vote.slot(), vote));
    }
    for (int i = 0; i < Math.min(in.size(), 40); i++) {
      String name = in.name();
      Ballot ballot = in.chance(85) ? Fixtures.copy(own) : in.ballotOtherThan(own);
      long first = in.chance(90) ? from : in.slotOtherThan(from);
      int percent = in.below(100);
      if (percent < 92) {
        calls.add(run -> run.promised(name, ballot, first, run.votesOf(name)));
      } else if (percent < 98) {
        Entry vote = in.vote(in.slot(), in.oneOf(ballots.subList(lower, ballots.size())));
        calls.add(run -> run.promisedWithHighVote(name, ballot, first, vote));
      } else {
        calls.add(Run::result);
      }
    }
    Quorums quorums = in.quorums();
    return new RandomCalls<>(trace -> new Run(trace, own, from, quorums), calls);
  }

  private static final class Run {
    private final Trace trace;
    private final Ballot own;
    private final long from;
    private final Quorums quorums;
    private final Phase1 phase1;
    private final Map<String, TreeMap<Long, Entry>> votes = new HashMap<>();
    private final Set<String> counted = new HashSet<>();

    Run(Trace trace, Ballot own, long from, Quorums quorums) {
      this.trace = trace;
      this.own = own;
      this.from = from;
      this.quorums = quorums;
      trace.call("new Phase1(%s, %s, %s)", own, from, quorums);
      phase1 = new Phase1(own, from, quorums);
      expectState();
    }

    TreeMap<Long, Entry> votesOf(String name) {
      return votes.computeIfAbsent(name, any -> new TreeMap<>());
    }

    void promised(String name, Ballot ballot, long first, TreeMap<Long, Entry> reported) {
      boolean counts = counts(name, ballot, first);
      trace.expect(
          "its result",
          send(name, ballot, first, reported),
          counts,
          "A promise counts exactly if it has this ballot and first slot, and is an acceptor's.");
      if (counts) {
        counted.add(name);
      }
      expectState();
    }

    void promisedWithHighVote(String name, Ballot ballot, long first, Entry vote) {
      TreeMap<Long, Entry> reported = new TreeMap<>(votesOf(name));
      reported.put(vote.slot(), vote);
      if (!counts(name, ballot, first)) {
        promised(name, ballot, first, reported);
      } else if (!counted.contains(name)) { // A solution need not read a repeated promise.
        trace.expectStop(
            () -> send(name, ballot, first, reported),
            "Stop if a promise that counts reports a vote whose ballot is not below your own.");
      }
    }

    void result() {
      if (counted.size() < quorums.phase1()) {
        trace.call("result()");
        trace.expectStop(phase1::result, "There is no result without a quorum.");
        return;
      }
      TreeMap<Long, Entry> highest = new TreeMap<>();
      for (String name : counted) {
        for (Entry vote : votesOf(name).values()) {
          highest.merge(vote.slot(), vote, (a, b) -> a.ballot().isAbove(b.ballot()) ? a : b);
        }
      }
      long upTo = highest.isEmpty() ? from - 1 : highest.lastKey();
      trace.expect(
          "result()",
          phase1.result(),
          new Phase1.Result(own, from, upTo, highest),
          "The result has the highest counted vote of each slot, and ends at the last such slot.");
    }

    private boolean counts(String name, Ballot ballot, long first) {
      return ballot.equals(own) && first == from && quorums.acceptors().contains(name);
    }

    private boolean send(String name, Ballot ballot, long first, TreeMap<Long, Entry> reported) {
      List<Entry> entries = List.copyOf(reported.tailMap(first).values());
      trace.call("promised(%s, Promise(%s, %s, %s))", name, ballot, first, entries);
      return phase1.promised(name, new Message.Promise(ballot, first, entries, 0, 1));
    }

    private void expectState() {
      trace.expect(
          "prepare()",
          phase1.prepare(),
          new Message.Prepare(own, from),
          "The request names the ballot and the first slot.");
      boolean hasQuorum = counted.size() >= quorums.phase1();
      trace.expect(
          "hasQuorum()",
          phase1.hasQuorum(),
          hasQuorum,
          "There is a quorum exactly if the promises of q1 different acceptors have counted.");
      if (hasQuorum) {
        result();
      }
    }
  }
}
