package synod.paxos.simple;

import java.util.ArrayList;
import java.util.Collections;
import java.util.HashSet;
import java.util.List;
import java.util.Set;
import java.util.TreeMap;
import java.util.function.Consumer;
import java.util.stream.IntStream;
import org.junit.jupiter.api.Test;
import synod.paxos.Ballot;
import synod.paxos.Entry;
import synod.paxos.Message;
import synod.paxos.Quorums;

/** Checks random calls to {@link Phase2} against the handout, {@code docs/learn/lab.md}. */
class Phase2PropertyTest {
  @Test
  void randomCallsKeepEveryRule() {
    RandomCalls.check(Phase2PropertyTest::generate);
  }

  private static RandomCalls<Run> generate(Inputs in) {
    List<Ballot> lower = in.ballots().subList(0, 1 + in.below(in.ballots().size() - 1));
    Ballot own = in.ballots().get(lower.size());
    Quorums quorums = in.quorums();
    List<Consumer<Run>> calls = new ArrayList<>();
    for (int i = 0; i < in.size(); i++) {
      byte[] value = in.anyValue();
      int which = in.below(in.chance(50) ? 2 : 1000);
      String name = in.name();
      int percent = in.below(100);
      if (i == 0 || percent < 20) {
        calls.add(run -> run.propose(value));
      } else if (percent < 75) {
        Ballot ballot = in.chance(85) ? Fixtures.copy(own) : in.ballotOtherThan(own);
        long offset = in.chance(90) ? 0 : in.slotOtherThan(in.firstSlot()) - in.firstSlot();
        calls.add(run -> run.vote(which, name, ballot, offset));
      } else if (percent < 92) {
        calls.add(run -> run.choose(which));
      } else if (percent < 94) {
        List<Integer> slots = IntStream.range(0, in.distance()).boxed().toList();
        List<Integer> order = in.chance(50) ? slots : in.shuffled(slots);
        calls.add(run -> run.proposeAndChoose(order, value));
      } else if (percent < 97) {
        List<Entry> piece = reported(in, lower);
        calls.add(run -> run.recover(piece, in.firstSlot()));
      } else if (percent < 99) {
        calls.add(run -> run.proposeWrongly(value));
      } else {
        Ballot other = in.ballotOtherThan(own);
        Ballot voted = in.oneOf(List.of(own, other));
        calls.add(run -> run.voteForForeignProposal(other, name, voted));
      }
    }
    List<Entry> reported = in.chance(50) ? List.of() : reported(in, lower);
    return new RandomCalls<>(
        trace -> new Run(trace, own, in.firstSlot(), reported, quorums), calls);
  }

  private static List<Entry> reported(Inputs in, List<Ballot> lower) {
    return IntStream.range(0, 1 + in.below(4))
        .mapToObj(i -> in.vote(in.slot(), in.oneOf(lower)))
        .toList();
  }

  private static final class Run {
    private final Trace trace;
    private final Ballot own;
    private final long from;
    private final Quorums quorums;
    private final Phase2 phase2;
    private final TreeMap<Long, Entry> reported = new TreeMap<>();
    private final List<Phase2.Proposal> proposals = new ArrayList<>();
    private final List<Set<String>> voters = new ArrayList<>();
    private long recoverUpTo;

    /** The number of proposals before the first one that is not chosen. */
    private int chosen;

    Run(Trace trace, Ballot own, long from, List<Entry> votes, Quorums quorums) {
      this.trace = trace;
      this.own = own;
      this.from = from;
      this.quorums = quorums;
      recoverUpTo = from - 1;
      Phase1.Result result = nextResult(votes, from);
      trace.call("new Phase2(%s, %s)", result, quorums);
      phase2 = new Phase2(result, quorums);
      expectAnnouncement();
    }

    /** Returns a result of phase 1 with the votes, moved from {@code first} to the next slots. */
    private Phase1.Result nextResult(List<Entry> votes, long first) {
      long begin = recoverUpTo + 1;
      TreeMap<Long, Entry> highest = new TreeMap<>();
      for (Entry vote : votes) {
        long slot = vote.slot() - first + begin;
        highest.put(slot, new Entry(slot, vote.ballot(), vote.value()));
        recoverUpTo = Math.max(recoverUpTo, slot);
      }
      reported.putAll(highest);
      return new Phase1.Result(
          own, begin, recoverUpTo, Collections.unmodifiableNavigableMap(highest));
    }

    void recover(List<Entry> votes, long first) {
      if (nextSlot() <= recoverUpTo + 1) {
        Phase1.Result result = nextResult(votes, first);
        trace.call("recover(%s)", result);
        phase2.recover(result);
      }
    }

    private long nextSlot() {
      return from + proposals.size();
    }

    void propose(byte[] value) {
      long slot = nextSlot();
      boolean isRecovering = slot <= recoverUpTo;
      Entry vote = reported.remove(slot);
      byte[] expected = !isRecovering ? value : vote == null ? Entry.NO_OP : vote.value();
      Phase2.Proposal proposal = propose(isRecovering, value);
      Message.Accept request = proposal.request();
      trace.expect(
          "the proposal",
          new Entry(request.slot(), request.ballot(), request.value()),
          new Entry(slot, own, expected),
          "The next slot gets its reported value, a no-op in a gap, or else the new value.");
      proposals.add(proposal);
      voters.add(new HashSet<>());
      trace.expect(
          "unrecovered()",
          phase2.unrecovered(),
          new Phase1.Result(own, slot + 1, recoverUpTo, reported),
          "A proposal takes one slot, and only the vote of that slot leaves reported.");
      expectAnnouncement();
    }

    private Phase2.Proposal propose(boolean isReported, byte[] value) {
      if (isReported) {
        trace.call("proposeReported()");
        return phase2.proposeReported();
      }
      trace.call("proposeNew(%s)", (Object) value);
      return phase2.proposeNew(value.clone());
    }

    void proposeWrongly(byte[] value) {
      trace.expectStop(
          () -> propose(nextSlot() > recoverUpTo, value),
          "proposeReported stops unless the leader isRecovering, and proposeNew stops if it is.");
    }

    void vote(int which, String name, Ballot ballot, long offset) {
      if (!proposals.isEmpty()) {
        count(which % proposals.size(), name, ballot, offset);
        expectNoAnnouncedSlotIsKept();
      }
    }

    void choose(int which) {
      if (!proposals.isEmpty()) {
        int index = which % proposals.size();
        trace.summarize(
            "accepted(...) with a quorum of votes for slot " + (from + index),
            () -> countQuorum(index));
        expectNoAnnouncedSlotIsKept();
      }
    }

    /** Chooses many slots, which may have to wait for an earlier one. */
    void proposeAndChoose(List<Integer> order, byte[] value) {
      int first = proposals.size();
      trace.summarize(
          "%d more proposals, up to slot %d, each of which then gets a quorum of votes"
              .formatted(order.size(), nextSlot() + order.size() - 1),
          () -> {
            order.forEach(any -> propose(value));
            order.forEach(index -> countQuorum(first + index));
          });
      expectNoAnnouncedSlotIsKept();
    }

    void voteForForeignProposal(Ballot other, String name, Ballot voted) {
      Phase2 rival = new Phase2(new Phase1.Result(other, from, from - 1, new TreeMap<>()), quorums);
      Message.Accepted vote = new Message.Accepted(voted, from);
      trace.call("accepted(a proposal of %s for slot %s, %s, %s)", other, from, name, vote);
      Phase2.Proposal proposal = rival.proposeNew(Entry.NO_OP);
      trace.expectStop(
          () -> phase2.accepted(proposal, name, vote),
          "Stop if the proposal has another leader's ballot.");
    }

    private void countQuorum(int index) {
      quorums.acceptors().stream()
          .limit(quorums.phase2())
          .forEach(name -> count(index, name, own, 0));
    }

    private void count(int index, String name, Ballot ballot, long offset) {
      Message.Accepted vote = new Message.Accepted(ballot, from + index + offset);
      if (ballot.equals(own) && offset == 0 && quorums.acceptors().contains(name)) {
        voters.get(index).add(name);
      }
      trace.call("accepted(the proposal for slot %s, %s, %s)", from + index, name, vote);
      trace.expect(
          "its result",
          phase2.accepted(proposals.get(index), name, vote),
          isChosen(index),
          "A proposal is chosen exactly if q2 acceptors have voted for its ballot and slot.");
      while (chosen < proposals.size() && isChosen(chosen)) {
        chosen++;
      }
      expectAnnouncement();
    }

    private boolean isChosen(int index) {
      return voters.get(index).size() >= quorums.phase2();
    }

    private void expectAnnouncement() {
      trace.expect(
          "announcement()",
          phase2.announcement(),
          new Message.Chosen(own, from, from + chosen - 1),
          "The announcement begins at from, and ends before the first slot that is not chosen.");
    }

    private void expectNoAnnouncedSlotIsKept() {
      Set<?> kept = (Set<?>) Trace.field(phase2, "chosenAfterGap");
      trace.expect(
          "the list of announced slots in chosenAfterGap",
          kept.stream().filter(slot -> (Long) slot < from + chosen).toList(),
          List.of(),
          "Keep a slot in chosenAfterGap only while an earlier slot is not chosen.");
    }
  }
}
