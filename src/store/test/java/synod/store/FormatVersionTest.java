package synod.store;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import java.util.List;
import org.junit.jupiter.api.Test;
import synod.bytes.CodecException;
import synod.model.Command;
import synod.model.FormatVersion;
import synod.model.Result;
import synod.model.SessionId;
import synod.model.Transaction;
import synod.store.backend.MemoryStore;
import synod.store.log.SessionCommand;

class FormatVersionTest {
  private final Replica replica = new Replica();
  private final Replica.Client client = replica.client();

  @Test
  void aNewCommandIsRefusedAlikeByAllUntilTheLogHasRaisedTheVersion() {
    client.put("a", "1");
    assertThat(client.apply(new Command.Compact(1))).isEqualTo(new Result.VersionTooLow(1, 2));
    assertThat(replica.machine.compacted()).isZero();

    assertThat(client.apply(new Command.RaiseVersion(2))).isEqualTo(new Result.Done());
    assertThat(replica.machine.version()).isEqualTo(2);
    replica.restart();
    assertThat(replica.machine.version()).isEqualTo(2);
    assertThat(client.apply(new Command.Compact(1))).isEqualTo(new Result.Compacted(1));
  }

  /** Replicas compare their states, also in the middle of an upgrade. */
  @Test
  void untilTheVersionIsRaisedTheStateIsThatOfEarlierPrograms() {
    // What programs report that know versions up to 4 and up to 5.
    assertThat(fingerprintAtVersion(FormatVersion.HOLDERS)).isEqualTo(-5660434756776115827L);
    assertThat(fingerprintAtVersion(FormatVersion.JOINED_RESULTS)).isEqualTo(-6053139006108392587L);
  }

  private static long fingerprintAtVersion(int version) {
    Replica replica = new Replica();
    Replica.Client client = replica.client();
    client.apply(new Command.RaiseVersion(version));
    SessionId id = client.session;
    for (int i = 2; i < 40; i += 3) {
      replica.apply(
          Replica.sent(id, i, i / 3, Replica.put("a", "1")),
          Replica.sent(id, i + 1, i / 2, Replica.delete("a")),
          Replica.sent(id, i + 2, 0, new Command.KeepAlive()));
    }
    return replica.machine.report().fingerprint();
  }

  /** Programs of version 6 take values of up to 1 MiB. */
  @Test
  void largerValuesWaitForTheVersionOfAllNodes() {
    byte[] old = new byte[1024 * 1024];
    byte[] large = new byte[old.length + 1];
    List<Command> puts =
        List.of(
            new Command.Put(key(), large, Command.Condition.NONE, false),
            new Command.Transact(
                new Transaction(
                    List.of(), List.of(new Transaction.Put(key(), large, false)), List.of())));
    client.apply(new Command.RaiseVersion(6));
    for (Command put : puts) {
      assertThat(client.apply(put)).isEqualTo(new Result.VersionTooLow(6, 7));
    }
    assertThat(client.apply(new Command.Put(key(), old, Command.Condition.NONE, false)))
        .isInstanceOf(Result.Applied.class);

    client.apply(new Command.RaiseVersion(7));
    assertThat(client.apply(puts.get(0))).isInstanceOf(Result.Applied.class);
    assertThat(client.apply(puts.get(1))).isInstanceOf(Result.Transacted.class);
  }

  private static byte[] key() {
    return new byte[] {'k'};
  }

  @Test
  void theVersionNeverGoesBack() {
    client.apply(new Command.RaiseVersion(2));
    client.apply(new Command.RaiseVersion(1));
    assertThat(replica.machine.version()).isEqualTo(2);
  }

  @Test
  void aReplicaStopsAtAVersionThatItDoesNotKnowAndLeavesItsStoreAsItWas() {
    KvStateMachine old = new KvStateMachine(replica.store, 1);
    SessionCommand raise = Replica.sent(client.session, 1, 0, new Command.RaiseVersion(2));
    byte[] entry = Replica.entry(1_000_000, raise);
    assertThatThrownBy(() -> old.apply(2, List.of(entry)))
        .isInstanceOf(CodecException.class)
        .hasMessage(
            "the log needs format version 2; this program knows versions up to 1: run a newer one"
                + " on this node");
    assertThatThrownBy(() -> old.apply(2, List.of(entry)))
        .isInstanceOf(IllegalStateException.class);

    assertThat(new KvStateMachine(replica.store, 1).applied()).isEqualTo(1);
    replica.restart();
    assertThat(replica.apply(entry)).containsExactly(new Result.Done());
  }

  @Test
  void aReplicaStopsAtAKindOfCommandThatItDoesNotKnow() {
    KvStateMachine old = new KvStateMachine(replica.store, 1);
    SessionCommand compact = Replica.sent(client.session, 1, 0, new Command.Compact(1));
    assertThatThrownBy(() -> old.apply(2, List.of(Replica.entry(1_000_000, compact))))
        .isInstanceOf(CodecException.class)
        .hasMessageContaining("format version 2");
  }

  @Test
  void aStateOfAHigherVersionIsNotOpened() {
    client.apply(new Command.RaiseVersion(2));
    assertThatThrownBy(() -> new KvStateMachine(replica.store, 1))
        .isInstanceOf(CodecException.class)
        .hasMessageContaining("this program knows versions up to 1");
    assertThat(new KvStateMachine(new MemoryStore(), 1).version()).isEqualTo(1);
  }
}
