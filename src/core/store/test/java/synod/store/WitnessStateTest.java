package synod.store;

import static org.assertj.core.api.Assertions.assertThat;

import java.util.Collections;
import java.util.List;
import java.util.SplittableRandom;
import org.junit.jupiter.api.Test;
import synod.model.internal.Command;
import synod.store.backend.MemoryStore;
import synod.store.log.SessionCommand;

class WitnessStateTest {
  private static final byte[] NO_OP = {};
  private static final Epoch THIRD = new Epoch(3, 8, new byte[] {3});

  private final MemoryStore store = new MemoryStore();
  private WitnessState state = new WitnessState(store);

  @Test
  void aChangeHasTheSameEffectAsOnAReplica() {
    Replica replica = new Replica();
    replica.apply(change(0));
    state.apply(1, List.of(change(0)));
    assertThat(state.epoch()).usingRecursiveComparison().isEqualTo(replica.machine.epoch());
    assertThat(state.epoch().members()).containsExactly(9);
    assertThat(state.leaderHistory()).isEqualTo(replica.machine.leaderHistory());
  }

  @Test
  void anEpochIsReachedOnlyOnceTheLogIsSynced() {
    state.apply(1, List.of(change(0)));
    assertThat(state.hasReachedEpoch()).isFalse();
    assertThat(state.wantsSync(1)).isTrue();
    assertThat(new WitnessState(store).applied()).isZero();
    state.save(state.checkpoint());
    restart();
    assertThat(state.reachedEpoch().number()).isEqualTo(1);
    assertThat(state.wantsSync(1)).isFalse();
  }

  @Test
  void afterASkipTheEntriesBeforeTheEpochAreNeededButDoNotChangeIt() {
    assertThat(state.skipTo(4, THIRD)).isTrue();
    restart();
    state.apply(5, List.of(change(3), change(2)));
    state.save(state.checkpoint());
    assertThat(state.reachedEpoch().number()).isZero();
    state.apply(7, List.of(NO_OP));
    state.save(state.checkpoint());
    assertThat(state.reachedEpoch()).usingRecursiveComparison().isEqualTo(THIRD);
    state.apply(8, List.of(change(3)));
    assertThat(state.epoch().number()).isEqualTo(4);
  }

  @Test
  void lateSkipsAndCheckpointsDoNotTakeTheStateBack() {
    state.apply(1, List.of(NO_OP, NO_OP));
    WitnessState.Checkpoint old = state.checkpoint();
    state.skipTo(1, THIRD);
    state.save(old);
    assertThat(new WitnessState(store).applied()).as("the log was not synced").isZero();
    state.skipTo(5, Epoch.FIRST);
    assertThat(state.skipTo(4, THIRD)).isFalse();
    restart();
    assertThat(state.applied()).isEqualTo(5);
    assertThat(state.epoch().number()).isEqualTo(3);
  }

  @Test
  void theStateIsSavedToReleaseTrimmedValuesAndToBoundTheReplay() {
    state.apply(1, List.of(NO_OP, NO_OP));
    assertThat(state.wantsSync(1)).isFalse();
    assertThat(state.wantsSync(2)).isTrue();
    state.save(state.checkpoint());
    assertThat(state.releasableBelow()).isEqualTo(3);
    assertThat(state.wantsSync(9)).isFalse();
    state.apply(3, Collections.nCopies((int) WitnessState.MAX_UNSAVED_SLOTS, NO_OP));
    assertThat(state.wantsSync(1)).isTrue();
  }

  private void restart() {
    store.crash(new SplittableRandom(1)::nextInt);
    state = new WitnessState(store);
  }

  private static byte[] change(long from) {
    Command change = new Command.Configure(from, new byte[] {9});
    return Replica.entry(0, new SessionCommand(0, null, 0, 0, change));
  }
}
