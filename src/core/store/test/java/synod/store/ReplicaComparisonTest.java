package synod.store;

import static org.assertj.core.api.Assertions.assertThat;
import static synod.store.InMemoryReplica.bytes;

import java.util.List;
import org.junit.jupiter.api.Test;
import synod.model.internal.Command;
import synod.model.internal.KvLimits;
import synod.store.backend.OrderedStore;
import synod.store.backend.StoreKeys;
import synod.store.log.BatchCodec;
import synod.store.log.EntryCodec;
import synod.store.log.SessionCommand;

class ReplicaComparisonTest {
  private final InMemoryReplica replica = new InMemoryReplica();
  private final InMemoryReplica.Client client = replica.client();

  ReplicaComparisonTest() {

    client.put("a", "1");
  }

  @Test
  void replicasThatReportTheSameAgree() {
    reported("n2", replica.machine.report());
    assertThat(replica.machine.comparison().differing()).isEmpty();
    assertThat(replica.machine.comparison().verdict(List.of("n1", "n2", "n3"))).isEmpty();
  }

  @Test
  void theReplicaThatDiffersFromHalfOfAllIsWrong() {
    Command.ReportState report = replica.machine.report();
    reported("n2", other(report));
    assertThat(replica.machine.comparison().differing()).containsExactly("n2");
    assertThat(replica.machine.comparison().verdict(List.of("n1", "n2", "n3")))
        .as("one of the two others")
        .isEmpty();
    assertThat(replica.machine.comparison().verdict(List.of("n1", "n2")))
        .as("nobody knows")
        .isPresent();

    reported("n3", other(report));
    assertThat(replica.machine.comparison().verdict(List.of("n1", "n2", "n3")).orElseThrow())
        .isEqualTo(
            "this replica has diverged: its checksum differs from that of n2, n3 (2 of 3 replicas)");
    reported("n2", replica.machine.report());
    assertThat(replica.machine.comparison().differing()).containsExactly("n3");
    assertThat(replica.machine.comparison().verdict(List.of("n1", "n2"))).as("n3 left").isEmpty();
  }

  @Test
  void slotsThatAreNotRememberedAreNotCompared() {
    Command.ReportState report = replica.machine.report();
    replica.restart();
    replica.apply(new byte[0]);
    reported("n2", new Command.ReportState(report.slot() - 1, 5));
    reported("n2", new Command.ReportState(replica.machine.applied() + 1_000, 5));
    reported("n2", new Command.ReportState(Long.MIN_VALUE, 5));
    assertThat(replica.machine.comparison().differing()).isEmpty();

    reported("n2", other(report));
    assertThat(replica.machine.comparison().differing()).as("the restart's slot").isNotEmpty();
  }

  @Test
  void aRecordDamagedOnDiskShowsInTheNextChangeOfIt() {
    InMemoryReplica other = new InMemoryReplica();
    byte[] entries =
        InMemoryReplica.entry(replica.time, InMemoryReplica.opening(KvLimits.MAX_TTL_MILLIS));
    other.apply(entries);
    other.apply(replica.lastEntry);

    assertThat(other.machine.report()).isEqualTo(replica.machine.report());

    byte[] key = StoreKeys.key(bytes("a"));
    byte[] damaged = other.store.get(key);
    damaged[damaged.length - 1] ^= 1;
    other.store.commit(List.of(new OrderedStore.Change(key, damaged)));
    // Restart the replica, which would otherwise keep using the intact version in its in-memory
    // index.
    other.restart();
    client.put("b", "1");
    other.apply(replica.lastEntry);
    assertThat(other.machine.report()).isEqualTo(replica.machine.report());
    client.put("a", "2");
    other.apply(replica.lastEntry);
    assertThat(other.machine.report()).isNotEqualTo(replica.machine.report());
  }

  @Test
  void theMarkOfDamageStaysAndIsNotPartOfTheState() {
    byte[] digest = replica.machine.digest();
    assertThat(DamageMark.read(replica.store)).isEmpty();
    DamageMark.write(replica.store, "why");
    replica.store.crash(0);
    assertThat(DamageMark.read(replica.store)).contains("why");
    assertThat(replica.machine.digest()).isEqualTo(digest);
    assertThat(replica.isIntact(10)).isTrue();
  }

  private static Command.ReportState other(Command.ReportState report) {
    return new Command.ReportState(report.slot(), report.fingerprint() + 1);
  }

  private long sequence = 100;

  private void reported(String node, Command.ReportState report) {
    sequence++;
    SessionCommand sent = InMemoryReplica.sent(client.session, sequence, sequence - 1, report);
    replica.apply(
        EntryCodec.encode(replica.time, List.of(BatchCodec.encode(1, node, List.of(sent)))));
  }
}
