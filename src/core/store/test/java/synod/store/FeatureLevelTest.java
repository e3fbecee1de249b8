package synod.store;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import org.junit.jupiter.api.Test;
import synod.model.bytes.CodecException;
import synod.model.internal.Command;
import synod.model.internal.FeatureLevel;
import synod.model.internal.Result;
import synod.store.log.SessionCommand;

class FeatureLevelTest {
  /** A feature level that exists only in tests. */
  private static final int NEXT = FeatureLevel.LATEST + 1;

  private final InMemoryReplica replica = new InMemoryReplica();
  private final InMemoryReplica.Client client = replica.client();

  @Test
  void aNewStoreHasEveryFeature() {
    assertThat(replica.machine.version()).isEqualTo(FeatureLevel.INITIAL);
    assertThat(client.apply(new Command.GrantLease(7, 5_000)))
        .isInstanceOf(Result.LeaseGranted.class);
    assertThat(client.put("a", "1")).isEqualTo(new Result.Applied(2, 1, null));
    assertThat(client.apply(new Command.Compact(2))).isEqualTo(new Result.Compacted(2));
  }

  @Test
  void aRaiseThatWasCheckedInAnEarlierEpochHasNoEffectEvenOnAnOldReplica() {
    SessionCommand change =
        new SessionCommand(1, null, 0, 0, new Command.ChangeMembers(0, new byte[1]));
    SessionCommand raise =
        InMemoryReplica.sent(client.session, 1, 0, new Command.RaiseVersion(NEXT, 0));
    SessionCommand later =
        InMemoryReplica.sent(client.session, 2, 0, new Command.RaiseVersion(NEXT, 0));

    assertThat(replica.apply(change, raise)).endsWith(new Result.ConditionFailed(0));
    assertThat(replica.apply(later)).containsExactly(new Result.ConditionFailed(1));
    assertThat(replica.machine.version()).isEqualTo(FeatureLevel.INITIAL);
  }

  @Test
  void aRaisedVersionIsStoredAndNeverGoesBack() {
    upgrade();
    assertThat(client.apply(new Command.RaiseVersion(NEXT, 0))).isEqualTo(new Result.Done());
    client.apply(new Command.RaiseVersion(FeatureLevel.INITIAL, 0));
    upgrade();
    assertThat(replica.machine.version()).isEqualTo(NEXT);
  }

  @Test
  void aReplicaStopsAtAVersionThatItDoesNotKnowAndLeavesItsStoreAsItWas() {
    SessionCommand raise =
        InMemoryReplica.sent(client.session, 1, 0, new Command.RaiseVersion(NEXT, 0));
    byte[] entry = InMemoryReplica.entry(1_000_000, raise);
    assertThatThrownBy(() -> replica.apply(entry))
        .isInstanceOf(CodecException.class)
        .hasMessage(
            "the log needs feature level %d; this program knows levels up to %d: run a newer one"
                + " on this node",
            NEXT, FeatureLevel.LATEST);
    assertThatThrownBy(() -> replica.apply(entry)).isInstanceOf(IllegalStateException.class);

    upgrade();
    assertThat(replica.machine.applied()).isEqualTo(1);
    assertThat(replica.apply(entry)).containsExactly(new Result.Done());
  }

  @Test
  void aStateOfAHigherVersionIsNotOpened() {
    upgrade();
    client.apply(new Command.RaiseVersion(NEXT, 0));
    assertThatThrownBy(replica::restart)
        .isInstanceOf(CodecException.class)
        .hasMessageContaining("this program knows levels up to " + FeatureLevel.LATEST);
  }

  private void upgrade() {
    replica.machine = new KvStateMachine(replica.store, NEXT, replica.views);
  }
}
