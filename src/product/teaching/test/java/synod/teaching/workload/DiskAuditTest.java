package synod.teaching.workload;

import static java.nio.charset.StandardCharsets.UTF_8;
import static org.assertj.core.api.Assertions.assertThat;

import java.util.List;
import org.junit.jupiter.api.Test;
import synod.checker.history.Bytes;
import synod.checker.history.Invocation;
import synod.model.internal.Command;
import synod.model.internal.SessionId;
import synod.model.internal.Transaction;
import synod.paxos.learner.ChosenLog;
import synod.store.KvStateMachine;
import synod.store.backend.MemoryStore;
import synod.store.log.BatchCodec;
import synod.store.log.EntryCodec;
import synod.store.log.SessionCommand;

class DiskAuditTest {
  private static final DiskAudit N1 = audit("n1", 9, "aa", 0);

  @Test
  void replicasThatHoldTheSameAndEveryWriteHaveNoProblem() {
    assertThat(DiskAudit.problems(List.of(N1, audit("n2", 9, "aa", 0)))).isEmpty();
  }

  @Test
  void aReplicaWithAnotherStateOrSlotIsNamed() {
    assertThat(DiskAudit.problems(List.of(N1, audit("n2", 9, "bb", 0), audit("n3", 8, "aa", 0))))
        .containsExactly("n2 has a different state from n1", "n3 has a different state from n1");
  }

  @Test
  void missingWritesAreCountedWhereTheyAreMissing() {
    DiskAudit lost = audit("n2", 9, "aa", 3);

    assertThat(DiskAudit.problems(List.of(N1, lost)))
        .containsExactly("3 acknowledged writes are missing on n2");
    assertThat(lost.line(10))
        .startsWith("n2 on disk: slot 9")
        .endsWith("7 of 10 acknowledged writes");
  }

  @Test
  void aReplicaThatStoppedSomeEntriesBeforeTheOthersIsComparedAtTheirSlot() {
    KvStateMachine last = replica(30);
    DiskAudit expected = audit(last, last);

    assertThat(DiskAudit.problems(List.of(expected, audit(replica(21), last)))).isEmpty();
    assertThat(DiskAudit.problems(List.of(expected, audit(replica(3), last))))
        .containsExactly("n1 has a different state from n1");
  }

  @Test
  void eachWriteOfATransactionIsLookedFor() {
    KvStateMachine machine = new KvStateMachine(new MemoryStore());
    SessionId session = new SessionId(1, 0);
    apply(machine, new SessionCommand(1, null, 0, 0, new Command.OpenSession(60_000)));

    Transaction.Step put = new Transaction.Put(bytes("a"), bytes("x"), 0, false);
    Transaction transaction = new Transaction(List.of(), List.of(put), List.of());
    apply(machine, new SessionCommand(1, session, 1, 0, new Command.Transact(transaction)));
    Acknowledged acknowledged = new Acknowledged();
    for (String key : List.of("a", "b")) {
      acknowledged.add(
          machine.revision(),
          new Invocation.Put(Bytes.utf8(key), Bytes.utf8("x"), Invocation.Condition.NONE));
    }

    assertThat(DiskAudit.of("n1", machine, 2, List.of(), acknowledged).missing()).isEqualTo(1);
  }

  private static byte[] bytes(String text) {
    return text.getBytes(UTF_8);
  }

  private static void apply(KvStateMachine machine, SessionCommand command) {
    long slot = machine.applied() + 1;
    byte[] batch = BatchCodec.encode(1, "n1", List.of(command));
    machine.apply(slot, List.of(EntryCodec.encode(slot, List.of(batch))));
  }

  private static KvStateMachine replica(int entries) {
    KvStateMachine machine = new KvStateMachine(new MemoryStore());
    for (int i = 1; i <= entries; i++) {
      machine.apply(i, List.of(EntryCodec.encode(i, List.of())));
    }
    return machine;
  }

  private static DiskAudit audit(KvStateMachine machine, KvStateMachine last) {
    ChosenLog log =
        (from, maxBytes) ->
            from > last.applied() ? List.of() : List.of(EntryCodec.encode(from, List.of()));
    return DiskAudit.of("n1", machine, last.applied(), List.of(log), new Acknowledged());
  }

  private static DiskAudit audit(String node, long slot, String digest, int missing) {
    return new DiskAudit(node, slot, 5, digest.repeat(32), missing);
  }
}
