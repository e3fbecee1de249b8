package synod.paxos.simple;

import java.util.AbstractMap;
import java.util.ArrayList;
import java.util.Collections;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.Set;
import java.util.function.Consumer;
import org.junit.jupiter.api.Test;
import synod.paxos.Ballot;
import synod.paxos.Entry;
import synod.paxos.Message;

/** Checks random calls to {@link Learner} against the handout, {@code docs/learn/lab.md}. */
class LearnerPropertyTest {
  @Test
  void randomCallsKeepEveryRule() {
    RandomCalls.check(LearnerPropertyTest::generate);
  }

  private static RandomCalls<Run> generate(Inputs in) {
    History history = new History(in);
    long applied = in.firstSlot() - (in.chance(85) ? 1 : 0);
    int chosenPercent = in.oneOf(List.of(0, 5, 25));
    List<Consumer<Run>> calls = new ArrayList<>();
    for (int i = 0; i < in.size(); i++) {
      long slot = in.slot();
      Ballot ballot = in.ballot();
      int percent = in.below(100);
      if (in.chance(chosenPercent)) {
        Entry entry = new Entry(slot, in.chance(80) ? ballot : Ballot.NONE, history.chosen(slot));
        byte[] other = in.valueOtherThan(entry.value());
        calls.add(percent < 85 ? run -> run.chosen(entry) : run -> run.contradict(entry, other));
      } else if (percent < 45) {
        Entry vote = history.vote(slot, ballot);
        calls.add(run -> run.accepted(vote));
      } else if (percent < 75) {
        Message.Chosen slots = history.announcement(ballot);
        calls.add(run -> run.announced(slots));
      } else if (percent < 97) {
        calls.add(Run::next);
      } else if (percent < 99) {
        calls.add(run -> run.drop(slot));
      } else {
        List<Entry> votes = new ArrayList<>();
        for (int k = in.distance(); k >= 0; k--) {
          votes.add(history.vote(in.firstSlot() + k, ballot));
        }
        calls.add(run -> run.acceptedAll(votes));
      }
    }
    calls.add(Run::applyAll);
    return new RandomCalls<>(trace -> new Run(trace, applied), calls);
  }

  /** What the leaders have chosen. It keeps P2b, so the learner gets only possible messages. */
  private static final class History {
    private final Inputs in;
    private final List<Message.Chosen> terms = new ArrayList<>();

    History(Inputs in) {
      this.in = in;
      for (Ballot ballot : in.ballots()) {
        long from = in.chance(40) ? in.firstSlot() : in.slot();
        terms.add(new Message.Chosen(ballot, from, from + in.distance() - in.below(2) - 1));
      }
    }

    byte[] chosen(long slot) {
      return in.vote(slot, Ballot.NONE).value();
    }

    Entry vote(long slot, Ballot ballot) {
      Entry vote = in.vote(slot, ballot);
      return proves(terms, vote) ? new Entry(slot, vote.ballot(), chosen(slot)) : vote;
    }

    Message.Chosen announcement(Ballot ballot) {
      Message.Chosen term = terms.get(in.ballots().indexOf(ballot));
      long upTo = term.upTo() - (in.chance(60) ? 0 : in.below(3));
      return new Message.Chosen(ballot, term.from(), Math.max(upTo, term.from() - 1));
    }
  }

  private static boolean proves(List<Message.Chosen> announcements, Entry vote) {
    for (Message.Chosen slots : announcements) {
      if (slots.from() <= vote.slot()
          && vote.slot() <= slots.upTo()
          && !vote.ballot().isBelow(slots.ballot())) {
        return true;
      }
    }
    return false;
  }

  /** A map that can be changed only by key, as in a real node. */
  private static final class KeyedMap extends AbstractMap<Long, Learner.Heard> {
    private final Map<Long, Learner.Heard> values = new HashMap<>();

    @Override
    public Learner.Heard get(Object slot) {
      return values.get(slot);
    }

    @Override
    public boolean containsKey(Object slot) {
      return values.containsKey(slot);
    }

    @Override
    public Learner.Heard put(Long slot, Learner.Heard value) {
      return values.put(slot, value);
    }

    @Override
    public Learner.Heard remove(Object slot) {
      return values.remove(slot);
    }

    @Override
    public Set<Map.Entry<Long, Learner.Heard>> entrySet() {
      return Collections.unmodifiableMap(values).entrySet();
    }
  }

  private static final class Run {
    private final Trace trace;
    private final KeyedMap heard = new KeyedMap();
    private final Learner learner;
    private final List<Message.Chosen> announcements = new ArrayList<>();

    /** Has a key for each slot that waits, even if it has only a chosen entry. */
    private final Map<Long, List<Entry>> votes = new HashMap<>();

    private final Map<Long, Entry> firstChosen = new HashMap<>();
    private long applied;

    Run(Trace trace, long applied) {
      this.trace = trace;
      this.applied = applied;
      trace.call("new Learner(%s, heard)", applied);
      learner = new Learner(applied, heard);
    }

    void accepted(Entry vote) {
      trace.call("accepted(%s)", vote);
      learner.accepted(vote);
      if (vote.slot() > applied && !firstChosen.containsKey(vote.slot())) {
        votes.computeIfAbsent(vote.slot(), any -> new ArrayList<>()).add(vote);
      }
      expectState(vote.slot());
    }

    void acceptedAll(List<Entry> descending) {
      trace.summarize(
          "accepted(...) with a vote at %s for each slot from %d down to %d"
              .formatted(
                  Trace.show(descending.get(0).ballot()),
                  descending.get(0).slot(),
                  descending.get(descending.size() - 1).slot()),
          () -> descending.forEach(this::accepted));
    }

    void announced(Message.Chosen slots) {
      trace.call("announced(%s)", slots);
      learner.announced(slots);
      announcements.add(slots);
    }

    void chosen(Entry entry) {
      trace.call("chosen(%s)", entry);
      learner.chosen(entry);
      if (entry.slot() > applied && firstChosen.putIfAbsent(entry.slot(), entry) == null) {
        // A vote that is already proven has the same value, so a solution may keep it.
        votes
            .computeIfAbsent(entry.slot(), any -> new ArrayList<>())
            .removeIf(vote -> !proves(announcements, vote));
      }
      expectState(entry.slot());
    }

    void contradict(Entry entry, byte[] other) {
      Entry rival = new Entry(entry.slot(), entry.ballot(), other);
      if (entry.slot() <= applied) {
        chosen(rival);
      } else if (firstChosen.containsKey(entry.slot())) {
        trace.call("chosen(%s)", rival);
        trace.expectStop(
            () -> learner.chosen(rival),
            "Stop if chosen receives another value for a slot before it is applied.");
      }
    }

    void drop(long slot) {
      trace.call("the caller drops slot %s from heard", slot);
      heard.remove(slot);
      votes.remove(slot);
      firstChosen.remove(slot);
    }

    void applyAll() {
      trace.summarize(
          "next() until it is empty",
          () -> {
            long before;
            do {
              before = applied;
              next();
            } while (applied > before);
          });
    }

    void next() {
      long slot = applied + 1;
      List<Entry> known = new ArrayList<>();
      Optional.ofNullable(firstChosen.get(slot)).ifPresent(known::add);
      votes.getOrDefault(slot, List.of()).stream()
          .filter(vote -> proves(announcements, vote))
          .forEach(known::add);
      trace.call("next()");
      Optional<Entry> next = learner.next();
      if (next.filter(known::contains).isEmpty()) {
        trace.expect(
            "its result",
            next,
            known.stream().findFirst(),
            "The next slot is returned exactly if chosen has received it, or if one announcement"
                + " covers it with a ballot that is not above its vote's.");
      } else {
        applied = slot;
        votes.remove(slot);
        firstChosen.remove(slot);
        Map<?, ?> kept = (Map<?, ?>) Trace.field(learner, "announcements");
        trace.expect(
            "the list of announcements that cover only applied slots",
            kept.values().stream().filter(old -> ((Message.Chosen) old).upTo() <= slot).toList(),
            List.of(),
            "Remove the announcements that cover only applied slots.");
      }
      expectState(slot);
    }

    private void expectState(long slot) {
      trace.expect(
          "applied()",
          learner.applied(),
          applied,
          "applied advances by one when next returns an entry, and at no other time.");
      if (heard.containsKey(slot) != votes.containsKey(slot)
          || heard.values.size() != votes.size()) {
        trace.expect(
            "the set of slots in heard",
            heard.keySet(),
            votes.keySet(),
            "heard has a value for each slot that was received and is not applied yet.");
      }
    }
  }
}
