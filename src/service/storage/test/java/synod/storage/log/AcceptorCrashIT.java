package synod.storage.log;

import static org.assertj.core.api.Assertions.assertThat;

import java.nio.file.Path;
import java.util.Arrays;
import java.util.List;
import java.util.concurrent.atomic.AtomicLong;
import org.junit.jupiter.api.Timeout;
import org.junit.jupiter.api.io.TempDir;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.ValueSource;
import synod.paxos.Ballot;
import synod.paxos.DurableRecord.Accepted;
import synod.paxos.DurableRecord.Promised;
import synod.paxos.Entry;
import synod.paxos.PaxosSettings;
import synod.storage.DataDirectory;
import synod.testsupport.Programs;

/** Tests that every acknowledged write survives if the process dies while writing. */
class AcceptorCrashIT {
  private static final int FLIGHT = 8;

  @TempDir Path temporary;

  @ParameterizedTest
  @ValueSource(ints = {10, 5_000, 300_000})
  @Timeout(60)
  void whatWasAcknowledgedSurvivesTheProcess(int bytes) throws Exception {
    Path path = temporary.resolve("n1");
    long acknowledged = 0;
    for (int life = 1; life <= 2; life++) {
      Process process = Programs.start(Writer.class, path.toString(), "" + bytes, "" + life * 40);
      try {
        String last = process.inputReader().lines().reduce("0", (before, line) -> line);
        acknowledged = Math.max(acknowledged, Long.parseLong(last));
        assertThat(process.waitFor()).isEqualTo(Writer.HALTED);
      } finally {
        process.destroyForcibly().waitFor();
      }
    }
    assertThat(acknowledged).isGreaterThanOrEqualTo(80);
    try (DataDirectory directory = open(path);
        WriteAheadLog wal = directory.openAcceptor()) {
      assertThat(wal.lastSlot()).isGreaterThanOrEqualTo(acknowledged);
      for (long slot = 1; slot <= wal.lastSlot(); slot++) {
        Ballot ballot = wal.entry(slot).orElseThrow().ballot();
        assertThat(wal.entry(slot)).contains(Writer.entry(slot, ballot, bytes));
        assertThat(wal.promised()).isGreaterThanOrEqualTo(ballot);
      }
    }
  }

  private static DataDirectory open(Path path) {
    return DataDirectory.open(path, "synod", "n1");
  }

  /**
   * Writes entries with several writes in flight, and prints each slot once it is durable. After a
   * given number of slots, halts the JVM while other writes are in flight.
   */
  static final class Writer {
    static final int HALTED = 3;

    public static void main(String[] arguments) {
      int bytes = Integer.parseInt(arguments[1]);
      long haltAfter = Long.parseLong(arguments[2]);
      WriteAheadLog wal = open(Path.of(arguments[0])).openAcceptor();
      Ballot ballot = new Ballot(wal.promised().round() + 1, "n1", 1);
      WalWriter writer =
          new WalWriter(
              "log",
              wal,
              PaxosSettings.FULL_BUFFER_BYTES,
              Writer::fail,
              (writes, records, nanos) -> {});
      AtomicLong durable = new AtomicLong();
      writer.write(List.of(new Promised(ballot)), () -> {});
      for (long slot = wal.lastSlot() + 1; ; slot++) {
        long written = slot;
        writer.write(
            List.of(new Accepted(entry(slot, ballot, bytes))),
            () -> {
              System.out.println(written);
              if (durable.incrementAndGet() == haltAfter) {
                // Halt from another thread, so that the next write is already in flight.
                new Thread(() -> Runtime.getRuntime().halt(HALTED)).start();
              }
            });
        while (writer.depth() >= FLIGHT) {
          Thread.onSpinWait();
        }
      }
    }

    private static void fail(Throwable cause) {
      cause.printStackTrace();
      Runtime.getRuntime().halt(1);
    }

    static Entry entry(long slot, Ballot ballot, int bytes) {
      byte[] value = new byte[bytes];
      Arrays.fill(value, (byte) slot);
      return new Entry(slot, ballot, value);
    }
  }
}
