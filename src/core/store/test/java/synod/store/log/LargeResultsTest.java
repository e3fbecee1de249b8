package synod.store.log;

import static org.assertj.core.api.Assertions.assertThat;

import com.sun.management.ThreadMXBean;
import java.lang.management.ManagementFactory;
import java.util.Arrays;
import java.util.Collections;
import java.util.List;
import java.util.Objects;
import org.junit.jupiter.api.Test;
import synod.model.internal.Command;
import synod.model.internal.Result;
import synod.store.InMemoryReplica;

/**
 * Tests that small retries of commands with large stored results do not exhaust a replica's memory.
 */
class LargeResultsTest {
  private static final int RETRIES = 40;

  private final InMemoryReplica replica = new InMemoryReplica();

  /**
   * Applies lease renewals that have large results, and returns a log entry of tiny commands that
   * retry those renewals.
   */
  private static List<byte[]> retries(InMemoryReplica replica) {
    InMemoryReplica.Client client = replica.client();
    Command large = new Command.RenewLeases(Collections.nCopies(1_000, 7L));
    client.applyMany(RETRIES, i -> large);
    SessionCommand[] tiny = new SessionCommand[RETRIES];
    Arrays.setAll(
        tiny, i -> InMemoryReplica.sent(client.session, 1 + i, 0, new Command.KeepAlive()));
    return List.of(InMemoryReplica.entry(replica.time, tiny));
  }

  private List<AppliedCommand> applyFor(String node, List<byte[]> entries) {
    return replica.machine.apply(replica.machine.applied() + 1, entries, node::equals, 70_000);
  }

  @Test
  void storedResultsAreLoadedOnlyUpToTheLimitWhichDoesNotAffectTheState() {
    InMemoryReplica unlimited = new InMemoryReplica();
    List<Result> all = unlimited.apply(retries(unlimited).get(0));

    List<AppliedCommand> applied = applyFor("n1", retries(replica));
    assertThat(applied).hasSize(RETRIES);
    assertThat(applied.stream().map(AppliedCommand::result).filter(Objects::nonNull))
        .containsExactlyElementsOf(all.subList(0, 3));
    assertThat(replica.machine.digest()).isEqualTo(unlimited.machine.digest());
  }

  @Test
  void storedResultsOfOtherNodesAreNotLoaded() {
    List<byte[]> retries = retries(replica);
    assertThat(applyFor("n2", retries)).isEmpty();
    long loaded = allocatedBytes(() -> replica.apply(retries.get(0)));
    assertThat(allocatedBytes(() -> applyFor("n2", retries))).isLessThan(loaded / 8);
  }

  private static long allocatedBytes(Runnable task) {
    ThreadMXBean threads = (ThreadMXBean) ManagementFactory.getThreadMXBean();
    long before = threads.getCurrentThreadAllocatedBytes();
    task.run();
    return threads.getCurrentThreadAllocatedBytes() - before;
  }
}
