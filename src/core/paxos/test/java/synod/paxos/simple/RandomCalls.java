package synod.paxos.simple;

import java.util.ArrayList;
import java.util.Comparator;
import java.util.List;
import java.util.Optional;
import java.util.Random;
import java.util.function.Consumer;
import java.util.function.Function;
import synod.paxos.Seeds;

/**
 * A run of random calls to one class. Each call works out from the lab's handout what must happen,
 * so a run stays valid when calls are removed from it. That is how a failure is made short.
 *
 * @param start creates the class under test, together with the test's own record of its state
 */
record RandomCalls<S>(Function<Trace, S> start, List<Consumer<S>> calls) {
  private static final int RUNS = 4_000;

  /** The number of failed runs that are shrunk, of which the shortest is shown. */
  private static final int CANDIDATES = 10;

  /** Checks many runs. Those with few calls and small numbers come first. */
  static void check(Function<Inputs, RandomCalls<?>> generator) {
    Random random = new Random(Seeds.FIRST);
    List<AssertionError> failures = new ArrayList<>();
    for (int run = 0; run < RUNS && failures.size() < CANDIDATES; run++) {
      int size = 4 + random.nextInt(run > RUNS / 2 && run % 20 == 0 ? 400 : 40);
      RandomCalls<?> calls = generator.apply(new Inputs(random, run > RUNS / 5, size));
      if (calls.run().isPresent()) {
        failures.add(calls.shrink().run().map(Trace::toError).orElseThrow());
      }
    }
    if (!failures.isEmpty()) {
      failures.sort(Comparator.comparingInt(failure -> failure.getMessage().length()));
      throw failures.get(0);
    }
  }

  /** Returns the trace if the run fails. */
  private Optional<Trace> run() {
    Trace trace = new Trace();
    try {
      S state = start.apply(trace);
      for (int i = 0; i < calls.size() && !trace.hasStopped(); i++) {
        calls.get(i).accept(state);
      }
      return Optional.empty();
    } catch (RuntimeException | AssertionError | StackOverflowError e) {
      trace.failed(e);
      return Optional.of(trace);
    }
  }

  /** Removes ever shorter stretches of calls, until each remaining call is needed to fail. */
  private RandomCalls<S> shrink() {
    RandomCalls<S> shortest = this;
    for (int length = calls.size(); length > 0; length = length > 4 ? length / 2 : length - 1) {
      for (int from = shortest.calls.size() - length; from >= 0; from--) {
        List<Consumer<S>> fewer = new ArrayList<>(shortest.calls);
        fewer.subList(from, from + length).clear();
        RandomCalls<S> candidate = new RandomCalls<>(start, fewer);
        if (candidate.run().isPresent()) {
          shortest = candidate;
          from = Math.min(from, fewer.size() - length + 1);
        } else if (length > 4) {
          from -= length - 1;
        }
      }
    }
    return shortest.calls.size() < calls.size() ? shortest.shrink() : this;
  }
}
