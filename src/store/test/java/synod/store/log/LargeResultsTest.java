package synod.store.log;

import static org.assertj.core.api.Assertions.assertThat;

import java.util.ArrayList;
import java.util.List;
import java.util.Objects;
import java.util.stream.Stream;
import org.junit.jupiter.api.Test;
import synod.model.Command;
import synod.model.Result;
import synod.model.SessionId;
import synod.store.Replica;
import synod.testkit.Allocation;

/** Small commands with large results don't exhaust a replica's memory. */
class LargeResultsTest {
  private static final int VALUE_BYTES = 100_000;
  private static final int KEYS = 40;
  private static final int LIMIT = 3 * VALUE_BYTES;

  private final Replica replica = new Replica();

  /** Stores large values, and returns deletes in several sessions that ask for those values. */
  private static List<SessionCommand> deletesOfLargeValues(Replica replica) {
    Replica.Client writer = replica.client();
    List<SessionId> sessions = List.of(replica.open(60_000), replica.open(60_000));
    List<SessionCommand> deletes = new ArrayList<>();
    for (int i = 0; i < KEYS; i++) {
      writer.put("k" + i, "v".repeat(VALUE_BYTES));
      Command delete = new Command.Delete(Replica.bytes("k" + i), Command.Condition.NONE, true);
      deletes.add(Replica.sent(sessions.get(i % 2), 1 + i, 0, delete));
    }
    return deletes;
  }

  private List<byte[]> oneEntryEach(List<SessionCommand> commands) {
    return commands.stream().map(command -> Replica.entry(replica.time, command)).toList();
  }

  private List<AppliedCommand> applyFor(String node, List<byte[]> entries) {
    return replica.machine.apply(replica.machine.applied() + 1, entries, node::equals, LIMIT);
  }

  private static Stream<Result> reported(List<AppliedCommand> applied) {
    return applied.stream().map(AppliedCommand::result).filter(Objects::nonNull);
  }

  @Test
  void repeatsOfManyLargeResultsAreLoadedOnlyUpToTheLimit() {
    List<SessionCommand> deletes = deletesOfLargeValues(replica);
    byte[] all = Replica.entry(replica.time, deletes.toArray(SessionCommand[]::new));
    List<Result> first = replica.apply(all);

    for (List<byte[]> repeats : List.of(List.of(all), oneEntryEach(deletes))) {
      List<AppliedCommand> applied = new ArrayList<>();
      long allocated = Allocation.of(() -> applied.addAll(applyFor("n1", repeats)));

      assertThat(allocated).isLessThan(KEYS * VALUE_BYTES / 2);
      assertThat(applied).hasSize(KEYS);
      assertThat(reported(applied)).containsExactlyElementsOf(first.subList(0, 3));
    }
  }

  @Test
  void repeatsFromOtherNodesAreNotLoaded() {
    List<byte[]> deletes = oneEntryEach(deletesOfLargeValues(replica));
    assertThat(applyFor("n2", deletes)).isEmpty();

    assertThat(Allocation.of(() -> applyFor("n2", deletes))).isLessThan(KEYS * VALUE_BYTES / 8);
  }

  @Test
  void theLimitChangesNeitherTheStateNorSmallResults() {
    Replica unlimited = new Replica();
    deletesOfLargeValues(unlimited);
    List<SessionCommand> commands = deletesOfLargeValues(replica);
    SessionCommand lastDelete = commands.get(KEYS - 1);
    commands.addAll(List.copyOf(commands));
    commands.add(Replica.sent(lastDelete.session(), KEYS + 1, 0, Replica.put("small", "")));
    List<byte[]> entries = oneEntryEach(commands);

    List<AppliedCommand> applied = applyFor("n1", entries);
    List<AppliedCommand> all = unlimited.machine.apply(unlimited.machine.applied() + 1, entries);

    assertThat(reported(applied)).hasSize(3 + 1).endsWith(all.get(2 * KEYS).result());
    assertThat(replica.machine.digest()).isEqualTo(unlimited.machine.digest());
    assertThat(replica.applyOne(lastDelete)).isEqualTo(all.get(KEYS - 1).result());
  }
}
