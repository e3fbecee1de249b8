package synod.checker;

import static org.assertj.core.api.Assertions.assertThat;

import java.util.ArrayList;
import java.util.List;
import java.util.Random;
import net.jqwik.api.ForAll;
import net.jqwik.api.Property;
import net.jqwik.api.constraints.IntRange;
import net.jqwik.api.statistics.Statistics;
import net.jqwik.api.statistics.StatisticsReport;
import synod.checker.TextModel.Kind;
import synod.checker.history.Bytes;
import synod.checker.history.Invocation;
import synod.checker.history.Invocation.Condition;
import synod.checker.history.ObservedKey;
import synod.checker.history.OperationHistory;
import synod.checker.history.Response;
import synod.checker.search.Budget;
import synod.checker.search.Interval;
import synod.checker.search.Model;
import synod.checker.search.Search;

/** Compares the checker with a brute-force search on small valid and invalid histories. */
class AgreementWithBruteForceTest {
  private static final Bytes KEY = Bytes.utf8("k");

  @StatisticsReport(onFailureOnly = true)
  @Property(tries = 20_000)
  void onHistoriesOfAStoreInWhichOneAnswerWasExchanged(
      @ForAll Random random, @ForAll @IntRange(min = 2, max = 6) int operations) {
    OperationHistory history =
        SimulatedStore.run(
            random, new SimulatedStore.Load(operations, 1, 1 + random.nextInt(4), 0.3, 0.4, 0));
    assertAgreement(withoutStoreRevisions(history, random));
  }

  @StatisticsReport(onFailureOnly = true)
  @Property(tries = 20_000)
  void onArbitraryHistories(
      @ForAll Random random, @ForAll @IntRange(min = 1, max = 5) int operations) {
    assertAgreement(arbitrary(random, operations));
  }

  @StatisticsReport(onFailureOnly = true)
  @Property(tries = 20_000)
  void onArbitraryHistoriesOfARegister(
      @ForAll Random random, @ForAll @IntRange(min = 1, max = 6) int operations) {
    TextModel model = new TextModel("nil");
    List<Interval<TextModel.Op>> intervals = new ArrayList<>();
    for (int i = 0; i < operations; i++) {
      intervals.add(interval(model, registerOperation(random), random, i));
    }
    assertAgreement(model, intervals);
  }

  @StatisticsReport(onFailureOnly = true)
  @Property(tries = 10_000)
  void onArbitraryHistoriesOfATextThatIsAppendedTo(
      @ForAll Random random, @ForAll @IntRange(min = 1, max = 6) int operations) {
    TextModel model = new TextModel("");
    List<Interval<TextModel.Op>> intervals = new ArrayList<>();
    for (int i = 0; i < operations; i++) {
      intervals.add(interval(model, appendOperation(random), random, i));
    }
    assertAgreement(model, intervals);
  }

  /** Counts each verdict. The comparison is meaningful only if both verdicts occur often enough. */
  private static void collect(boolean linearizable) {
    Statistics.label("linearizable")
        .collect(linearizable)
        .coverage(
            checker -> {
              checker.check(true).percentage(share -> share > 10);
              checker.check(false).percentage(share -> share > 10);
            });
  }

  private static void assertAgreement(OperationHistory history) {
    boolean expected = BruteForce.linearizable(history.entries());
    collect(expected);
    Verdict verdict = LinearizabilityChecker.check(history);
    assertThat(verdict.status())
        .as(() -> history.entries() + "\n" + verdict)
        .isEqualTo(expected ? Verdict.Status.OK : Verdict.Status.VIOLATION);
  }

  private static <S, O> void assertAgreement(Model<S, O> model, List<Interval<O>> intervals) {
    boolean expected = BruteForce.linearizable(model, intervals);
    collect(expected);
    assertThat(new Search<>(model, intervals, Budget.DEFAULT).run())
        .as(intervals::toString)
        .isEqualTo(
            expected ? Search.Linearizability.LINEARIZABLE : Search.Linearizability.VIOLATION);
  }

  /**
   * Returns a copy of the history in which reads report no store revision. In most cases, one
   * response is also altered.
   */
  private static OperationHistory withoutStoreRevisions(OperationHistory right, Random random) {
    List<OperationHistory.Entry> entries = right.entries();
    List<Response> outcomes = new ArrayList<>();
    for (OperationHistory.Entry entry : entries) {
      Response outcome = entry.outcome();
      outcomes.add(
          outcome instanceof Response.Read read ? new Response.Read(read.seen()) : outcome);
    }
    for (int attempt = 0; attempt < 3; attempt++) {
      int changed = random.nextInt(entries.size());
      Response other = altered(outcomes.get(changed), entries, random);
      if (!other.equals(outcomes.get(changed))) {
        outcomes.set(changed, other);
        break;
      }
    }
    return rebuilt(right, outcomes);
  }

  private static Response altered(
      Response outcome, List<OperationHistory.Entry> entries, Random random) {
    if (outcome instanceof Response.Applied applied) {
      long revision = Math.max(1, applied.revision() + random.nextInt(3) - 1);
      return new Response.Applied(revision, applied.previous());
    }
    if (!(outcome instanceof Response.Read)) {
      return outcome;
    }
    OperationHistory.Entry other = entries.get(random.nextInt(entries.size()));
    return other.operation() instanceof Invocation.Put put
            && other.outcome() instanceof Response.Applied applied
        ? new Response.Read(new ObservedKey(put.value(), applied.revision()))
        : new Response.Read(ObservedKey.ABSENT);
  }

  private static OperationHistory rebuilt(OperationHistory original, List<Response> outcomes) {
    OperationHistory history = new OperationHistory();
    for (OperationHistory.Event event : OperationHistory.events(original.entries())) {
      OperationHistory.Entry entry = event.entry();
      if (event.invocation()) {
        // Ids are assigned in call order. Replaying the events preserves that order, so the ids
        // must match.
        assertThat(
                history.invoke(entry.process(), entry.node(), entry.operation(), entry.invokedAt()))
            .isEqualTo(entry.id());
      } else {
        history.complete(entry.id(), outcomes.get((int) entry.id()), entry.completedAt());
      }
    }
    return history;
  }

  private static OperationHistory arbitrary(Random random, int operations) {
    OperationHistory history = new OperationHistory();
    List<Long> running = new ArrayList<>();
    int left = operations;
    long time = 0;
    while (left > 0 || !running.isEmpty()) {
      time += random.nextInt(2);
      if (left > 0 && (running.isEmpty() || random.nextBoolean())) {
        left--;
        running.add(history.invoke("c" + left, "n1", keyOperation(random), time));
      } else {
        long id = running.remove(random.nextInt(running.size()));
        Invocation operation = history.entries().get((int) id).operation();
        history.complete(id, outcome(operation, random), time);
      }
    }
    return history;
  }

  private static Invocation keyOperation(Random random) {
    Condition condition =
        switch (random.nextInt(6)) {
          case 0 -> Condition.ABSENT;
          case 1 -> Condition.PRESENT;
          case 2 -> Condition.modRevision(revision(random));
          default -> Condition.NONE;
        };
    return switch (random.nextInt(5)) {
      case 0, 1 -> new Invocation.Put(KEY, value(random), condition);
      case 2 -> new Invocation.Delete(KEY, condition);
      default -> new Invocation.Get(KEY);
    };
  }

  private static Response outcome(Invocation operation, Random random) {
    Response outcome =
        switch (random.nextInt(7)) {
          case 0, 1 -> new Response.Unknown("test");
          case 2 -> new Response.NotFound();
          case 3 -> new Response.ConditionFailed(random.nextInt(4) == 0 ? -1 : random.nextInt(4));
          case 4 ->
              new Response.Applied(revision(random), random.nextBoolean() ? null : seen(random));
          case 5 -> new Response.Applied(revision(random));
          default -> new Response.Read(seen(random));
        };
    return outcome.fits(operation) ? outcome : outcome(operation, random);
  }

  private static ObservedKey seen(Random random) {
    return switch (random.nextInt(4)) {
      case 0 -> ObservedKey.ABSENT;
      case 1 -> new ObservedKey(value(random), Response.UNREPORTED);
      default -> new ObservedKey(value(random), revision(random));
    };
  }

  private static Bytes value(Random random) {
    return Bytes.utf8(random.nextBoolean() ? "a" : "b");
  }

  private static long revision(Random random) {
    return 1 + random.nextInt(4);
  }

  /** Each call and each return has its own position in a single total order of events. */
  private static <O> Interval<O> interval(
      Model<?, O> model, O operation, Random random, int index) {
    int call = 10 * random.nextInt(10) + index;
    int end = call + 10 * (1 + random.nextInt(5));
    return new Interval<>(
        operation, 2 * call, model.open(operation) ? Interval.OPEN : 2 * end + 1, index);
  }

  private static TextModel.Op registerOperation(Random random) {
    String a = "" + random.nextInt(3);
    String b = "" + random.nextInt(3);
    return switch (random.nextInt(8)) {
      case 0 -> operation(Kind.WRITE, null, a, false);
      case 1, 2 -> operation(Kind.WRITE, null, a, true);
      case 3 -> operation(Kind.CAS, a, b, false);
      case 4, 5 -> operation(Kind.CAS, a, b, true);
      case 6 -> operation(Kind.FAILED_CAS, a, b, false);
      default -> operation(Kind.READ, random.nextInt(5) == 0 ? "nil" : a, null, false);
    };
  }

  private static TextModel.Op appendOperation(Random random) {
    String a = "" + random.nextInt(2);
    return switch (random.nextInt(6)) {
      case 0 -> operation(Kind.WRITE, null, a, false);
      case 1 -> operation(Kind.WRITE, null, a, true);
      case 2 -> operation(Kind.APPEND, null, a, false);
      case 3 -> operation(Kind.APPEND, null, a, true);
      default ->
          operation(
              Kind.READ, Integer.toBinaryString(random.nextInt(16)).substring(1), null, false);
    };
  }

  private static TextModel.Op operation(Kind kind, String expected, String value, boolean open) {
    return new TextModel.Op(kind, expected, value, open, kind + " " + expected + " " + value);
  }
}
