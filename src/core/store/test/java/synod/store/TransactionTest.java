package synod.store;

import static java.nio.charset.StandardCharsets.UTF_8;
import static org.assertj.core.api.Assertions.assertThat;
import static synod.store.InMemoryReplica.bytes;

import java.util.Collections;
import java.util.List;
import java.util.Optional;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Test;
import synod.model.KeyChange;
import synod.model.KeyRange;
import synod.model.KeyValue;
import synod.model.internal.Command;
import synod.model.internal.Query;
import synod.model.internal.RequestLimits;
import synod.model.internal.Result;
import synod.model.internal.Selection;
import synod.model.internal.Transaction;
import synod.model.internal.Transaction.CompareTarget;
import synod.model.internal.Transaction.Comparison;
import synod.model.internal.Transaction.Relation;
import synod.model.internal.Transaction.Step;
import synod.model.internal.TransactionAnalysis;

/** Tests that transactions follow etcd's semantics. */
class TransactionTest {
  private static final int MIB = 1024 * 1024;

  private static final KeyRange ALL = new KeyRange(new byte[] {0}, new byte[] {0});

  private final InMemoryReplica replica = new InMemoryReplica();
  private final InMemoryReplica.Client client = replica.client();

  @BeforeEach
  void raise() {}

  @Test
  void allChangesHaveOneRevisionAndKeepTheirOrder() {
    client.put("old", "1");
    assertThat(apply(put("b", "2"), put("a", "3"), delete("old")))
        .isEqualTo(new Result.Transacted(3, 3, List.of(true), List.of(1)));

    assertThat(replica.machine.revision()).isEqualTo(3);
    assertThat(replica.changes("", 3, 1))
        .containsExactly(
            new KeyChange(3, bytes("b"), bytes("2"), 3, 1, 0),
            new KeyChange(3, bytes("a"), bytes("3"), 3, 1, 0),
            KeyChange.deletion(3, bytes("old")));
    client.put("c", "4");
    assertThat(replica.page("", 1, 1).next()).isEqualTo(3);
    assertThat(replica.page("", 1, 2).next()).isEqualTo(3);
    assertThat(replica.page("", 1, 2).position()).isEqualTo(1);
    assertThat(replica.page("", 3, 3).next()).isEqualTo(4);
    assertThat(replica.page("", 3, 3).position()).isZero();
  }

  @Test
  void nothingChangedMakesNoRevision() {
    client.put("a", "1");
    assertThat(apply(delete("b"), read(0)))
        .isEqualTo(new Result.Transacted(2, 0, List.of(true), List.of(0)));
    assertThat(client.put("a", "2")).isEqualTo(new Result.Applied(3, 2, null));
  }

  @Test
  void aMissingKeyHasZerosAndNoValue() {
    assertThat(holds("a", CompareTarget.CREATE_REVISION, Relation.EQUAL, 0, "")).isTrue();
    assertThat(holds("a", CompareTarget.VERSION, Relation.LESS, 1, "")).isTrue();
    assertThat(holds("a", CompareTarget.MOD_REVISION, Relation.GREATER, 0, "")).isFalse();
    for (Relation relation : Relation.values()) {
      assertThat(holds("a", CompareTarget.VALUE, relation, 0, "x")).isFalse();
    }
    client.put("a", "1");
    assertThat(holds("a", CompareTarget.VALUE, Relation.NOT_EQUAL, 0, "x")).isTrue();
    client.delete("a");
    assertThat(holds("a", CompareTarget.CREATE_REVISION, Relation.EQUAL, 0, "")).isTrue();
    assertThat(holds("a", CompareTarget.VALUE, Relation.EQUAL, 0, "1")).isFalse();
  }

  @Test
  void aViewEvaluatesAReadOnlyTransactionInItsOwnState() {
    client.apply(new Command.GrantLease(7, 5_000));
    apply(new Transaction.Put(bytes("a"), bytes("1"), 7, false));
    Comparison isLeased =
        new Comparison(
            KeyRange.of(bytes("a")), CompareTarget.LEASE, Relation.EQUAL, 7, new byte[0]);
    Transaction look = new Transaction(List.of(isLeased), List.of(read(2)), List.of(read(9)));
    try (ReadView before = replica.views.pin()) {
      client.apply(new Command.RevokeLease(7));
      client.apply(new Command.Compact(3));
      assertThat(before.path(look).readOnlyResult())
          .isEqualTo(new Result.Transacted(2, 0, List.of(true), List.of()));
    }
    try (ReadView after = replica.views.pin()) {
      assertThat(after.path(look).readOnlyResult()).isEqualTo(new Result.Unreadable(9, 3));
    }
  }

  /** The result in the log must stay that of release 3.0.0, whose replicas may apply it too. */
  @Test
  void onlyAViewReadsTheCurrentRevisionAfterItsCompaction() {
    client.put("a", "1");
    client.apply(new Command.Compact(2));
    Transaction look = new Transaction(List.of(), List.of(read(2)), List.of());

    try (ReadView view = replica.views.pin()) {
      assertThat(view.path(look).readOnlyResult())
          .isEqualTo(new Result.Transacted(2, 0, List.of(true), List.of()));
    }
    assertThat(apply(read(2))).isEqualTo(new Result.Unreadable(2, 2));
  }

  /** Comparisons must not see the transaction's own changes. */
  @Test
  void nestedComparisonsAreMadeBeforeAnyStep() {
    Comparison isAbsent =
        new Comparison(
            KeyRange.of(bytes("a")), CompareTarget.VERSION, Relation.EQUAL, 0, new byte[0]);
    Transaction nested =
        new Transaction(List.of(isAbsent), List.of(put("b", "absent")), List.of(put("b", "there")));
    assertThat(apply(put("a", "1"), new Transaction.NestedTransaction(nested)))
        .isEqualTo(new Result.Transacted(2, 2, List.of(true, true), List.of()));
    assertThat(replica.get("b").value()).isEqualTo(bytes("absent"));
  }

  @Test
  void aFaultyStepRefusesTheWhole() {
    client.put("a", "1");
    Step keepsValue = new Transaction.Put(bytes("none"), new byte[0], true, 0, false);
    assertThat(apply(put("b", "1"), read(9), keepsValue)).isEqualTo(new Result.NotFound());
    assertThat(apply(put("b", "1"), read(9))).isEqualTo(new Result.Unreadable(9, 2));
    client.apply(new Command.Compact(1));
    client.put("a", "2");
    client.apply(new Command.Compact(2));
    assertThat(apply(put("b", "1"), read(2), read(9))).isEqualTo(new Result.Unreadable(2, 3));
    assertThat(apply(read(3), read(9), read(2))).isEqualTo(new Result.Unreadable(9, 3));
    assertThat(replica.keys()).hasSize(1);
    assertThat(replica.machine.revision()).isEqualTo(3);
  }

  @Test
  void aPutWithoutValueKeepsThePresentOne() {
    client.put("a", "1");
    apply(new Transaction.Put(bytes("a"), new byte[0], true, 0, false));
    assertThat(replica.get("a")).isEqualTo(InMemoryReplica.keyValue("a", "1", 2, 3, 2));
  }

  @Test
  void aStepReadsWhatEarlierOnesChanged() {
    client.put("a", "1");
    client.put("b", "1");
    Transaction transaction =
        new Transaction(
            List.of(),
            List.of(
                read(0),
                new Transaction.Put(bytes("a"), bytes("2"), 0, true),
                read(0),
                new Transaction.Delete(new KeyRange(bytes("b"), ALL.end()), true),
                read(0)),
            List.of());
    Result.Transacted outcome = (Result.Transacted) client.apply(new Command.Transact(transaction));
    client.put("a", "later");

    assertThat(
            TransactionAnalysis.reads(transaction, outcome).stream()
                .map(query -> ((Query.RangeAnswer) replica.read(query)).entries())
                .map(TransactionTest::values))
        .containsExactly("1,1", "1", "2,1", "1", "2");
  }

  @Test
  void aDeleteCoversAnyNumberOfKeys() {
    client.putMany(12_000);
    assertThat(apply(new Transaction.Delete(ALL, false)))
        .isEqualTo(new Result.Transacted(12_002, 12_000, List.of(true), List.of(12_000)));

    client.put("left", "1");
    assertThat(((Result.Transacted) apply(new Transaction.Delete(ALL, false))).deleted())
        .containsExactly(1);
    assertThat(replica.isIntact(1 << 20)).isTrue();
  }

  @Test
  void aPutThatKeepsItsValueDoesNotCopyIt() {
    client.put("large", "x".repeat(MIB));
    Command keep = new Command.Transact(new Transaction(List.of(), List.of(kept()), List.of()));
    assertThat(client.applyMany(17, number -> keep)).allMatch(Result.Transacted.class::isInstance);
    assertThat(replica.machine.dataBytes()).isLessThan(2 * MIB);

    client.apply(new Command.Compact(replica.machine.revision()));
    client.apply(new Command.KeepAlive());
    assertThat(replica.machine.isSweeping()).isFalse();
    assertThat(replica.get("large").value()).hasSize(MIB);
    Comparison differs =
        new Comparison(ALL, CompareTarget.VALUE, Relation.NOT_EQUAL, 0, bytes("y"));
    assertThat(holds(Collections.nCopies(17, differs))).isEqualTo(succeeded());
  }

  private static Step kept() {
    return new Transaction.Put(bytes("large"), new byte[0], true, 0, false);
  }

  private Result holds(List<Comparison> comparisons) {
    return client.apply(new Command.Transact(new Transaction(comparisons, List.of(), List.of())));
  }

  private Result succeeded() {
    return new Result.Transacted(replica.machine.revision(), 0, List.of(true), List.of());
  }

  @Test
  void noWayThroughItChangesAKeyTwice() {
    Step putA = put("a", "1");
    Step deleteAll = new Transaction.Delete(ALL, false);
    assertThat(problem(List.of(putA, put("b", "1")), List.of(putA))).isEmpty();
    assertThat(problem(List.of(deleteAll, delete("a")), List.of())).isEmpty();
    assertThat(problem(List.of(putA, nested(List.of(delete("b")), List.of())), List.of()))
        .isEmpty();
    assertThat(problem(List.of(nested(List.of(putA), List.of(putA, delete("b")))), List.of()))
        .isEmpty();
    for (List<Step> twice :
        List.of(
            List.of(putA, putA),
            List.of(putA, deleteAll),
            List.of(deleteAll, putA),
            List.of(putA, nested(List.of(), List.of(putA))),
            List.of(nested(List.of(putA), List.of()), deleteAll),
            List.of(nested(List.of(putA), List.of()), nested(List.of(), List.of(delete("a")))))) {
      assertThat(problem(twice, List.of())).contains("the transaction changes a key twice");
      assertThat(problem(List.of(), twice)).contains("the transaction changes a key twice");
    }
  }

  @Test
  void itHasABoundedNumberOfStepsAndBytes() {
    List<Step> most = Collections.nCopies(128, read(0));
    assertThat(problem(most, most)).isEmpty();
    assertThat(problem(Collections.nCopies(129, read(0)), List.of())).isPresent();
    Step two = nested(List.of(read(0), read(0)), List.of());
    assertThat(problem(Collections.nCopies(126, two), List.of())).isEmpty();
    assertThat(problem(Collections.nCopies(127, two), List.of())).isPresent();
    Step ten = nested(Collections.nCopies(10, read(0)), List.of());
    assertThat(problem(Collections.nCopies(93, ten), List.of())).isEmpty();
    assertThat(problem(Collections.nCopies(94, ten), List.of())).isPresent();
    Step large = put("a", "x".repeat(MIB));
    Step half = put("b", "x".repeat(MIB / 2));
    assertThat(problem(List.of(large), List.of())).isEmpty();
    assertThat(problem(List.of(large, half), List.of())).isPresent();
    assertThat(problem(List.of(put("", "1")), List.of())).isPresent();
  }

  private static Optional<String> problem(List<Step> success, List<Step> failure) {
    return RequestLimits.DEFAULT.check(
        new Command.Transact(new Transaction(List.of(), success, failure)));
  }

  private Result apply(Step... steps) {
    return client.apply(
        new Command.Transact(new Transaction(List.of(), List.of(steps), List.of())));
  }

  private boolean holds(
      String key, CompareTarget target, Relation relation, long number, String value) {
    Comparison comparison =
        new Comparison(KeyRange.of(bytes(key)), target, relation, number, bytes(value));
    Transaction transaction = new Transaction(List.of(comparison), List.of(), List.of());
    Result result = client.apply(new Command.Transact(transaction));
    return ((Result.Transacted) result).succeeded().get(0);
  }

  private static Step put(String key, String value) {
    return new Transaction.Put(bytes(key), bytes(value), 0, false);
  }

  private static Step delete(String key) {
    return new Transaction.Delete(KeyRange.of(bytes(key)), false);
  }

  private static Step read(long revision) {
    return new Transaction.Read(Selection.all(ALL), revision);
  }

  private static Step nested(List<Step> success, List<Step> failure) {
    return new Transaction.NestedTransaction(new Transaction(List.of(), success, failure));
  }

  private static String values(List<KeyValue> entries) {
    return String.join(
        ",", entries.stream().map(entry -> new String(entry.value(), UTF_8)).toList());
  }
}
