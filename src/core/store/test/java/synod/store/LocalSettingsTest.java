package synod.store;

import static org.assertj.core.api.Assertions.assertThat;

import java.util.List;
import net.jqwik.api.Arbitrary;
import net.jqwik.api.ForAll;
import net.jqwik.api.Property;
import net.jqwik.api.Provide;
import net.jqwik.api.constraints.LongRange;
import synod.store.backend.MemoryStore;

/** Tests that node-local settings of the state machine do not affect the replicated state. */
class LocalSettingsTest {
  @Provide
  Arbitrary<List<Script.Part>> logs() {
    return Script.parts();
  }

  @Property(tries = 100)
  void replicasWithDifferentSettingsHaveTheSameState(
      @ForAll("logs") List<Script.Part> parts,
      @ForAll boolean wantsResults,
      @ForAll @LongRange(max = 100) long maxDuplicateResultBytes,
      @ForAll @LongRange(max = 1_000) long writeBytes) {
    List<byte[]> entries = new Script(parts).entries;
    KvStateMachine large = new KvStateMachine(new MemoryStore());
    MemoryStore store = new MemoryStore();
    store.wantWriteAfter(writeBytes);
    KvStateMachine small = new KvStateMachine(store);

    large.apply(1, entries);
    small.apply(1, entries, origin -> wantsResults, maxDuplicateResultBytes);

    assertThat(small.digest()).isEqualTo(large.digest());
    assertThat(small.report()).isEqualTo(large.report());
  }
}
