package synod.storage.log;

import static org.assertj.core.api.Assertions.assertThat;

import java.io.FileInputStream;
import java.io.IOException;
import java.nio.file.Path;
import java.util.ArrayDeque;
import java.util.Deque;
import java.util.List;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.Timeout;
import org.junit.jupiter.api.io.TempDir;
import synod.paxos.Ballot;
import synod.paxos.DurableRecord.Accepted;
import synod.paxos.DurableRecord.Promised;
import synod.paxos.Entry;
import synod.platform.concurrent.Causes;
import synod.storage.file.TransientStorageFailure;
import synod.testsupport.Programs;

/** Tests a real process that runs out of file descriptors while an acceptor's log is in use. */
@Timeout(120)
class FullFileTableIT {
  /** The limit on open files, which is higher than a process with one log needs. */
  private static final int MOST = 400;

  private static final int FREE = 6;

  @TempDir Path temporary;

  @Test
  void howeverFewFilesCanBeOpenedTheLogServesAgainAfterwardsWithAllThatItHad() throws Exception {
    Process process = Programs.startWithOpenFiles(MOST, Writer.class, temporary.toString());
    try {
      List<String> lines = process.inputReader().lines().toList();
      assertThat(lines).last().isEqualTo("all there");
      assertThat(lines).as("some had to wait").contains("0 free: waited", "6 free: served");
    } finally {
      process.destroyForcibly().waitFor();
    }
  }

  static final class Writer {
    private static final Deque<FileInputStream> HELD = new ArrayDeque<>();
    private static final Ballot BALLOT = new Ballot(1, "n1", 7);
    private static long written;

    public static void main(String[] arguments) throws Exception {
      Programs.loadPackagesOf(Causes.class, TransientStorageFailure.class);
      // Use files so small that a new file is needed every few writes.
      WriteAheadLog log = WriteAheadLog.open(Path.of(arguments[0]).resolve("log"), 1 << 16);
      log.write(List.of(new Promised(BALLOT)));
      for (int i = 0; i < 20; i++) {
        isServed(log); // loads the classes, which also needs file descriptors
      }
      for (int free = FREE; free >= 0; free--) {
        leave(free);
        boolean waited = false;
        for (int i = 0; i < 20; i++) {
          waited |= !isServed(log);
        }
        leave(MOST);
        if (!isServed(log)) {
          throw new IllegalStateException("files can be opened again, and it still fails");
        }
        System.out.println(free + " free: " + (waited ? "waited" : "served"));
      }
      if (log.entries(1, Integer.MAX_VALUE).size() != written) {
        throw new IllegalStateException("not all of " + written + " entries are there");
      }
      log.close();
      System.out.println("all there");
    }

    private static boolean isServed(WriteAheadLog log) {
      try {
        Entry entry = new Entry(written + 1, BALLOT, new byte[10_000]);
        log.write(List.of(new Accepted(entry)));
        written++;
        return log.entry(written).orElseThrow().equals(entry);
      } catch (TransientStorageFailure e) {
        return false;
      }
    }

    private static void leave(int free) throws IOException {
      if (free < MOST) {
        takeAll();
      }
      for (int i = 0; i < free && !HELD.isEmpty(); i++) {
        HELD.pop().close();
      }
    }

    private static void takeAll() {
      try {
        while (true) {
          HELD.push(new FileInputStream("/dev/null"));
        }
      } catch (IOException full) {
        // No file descriptors are left.
      }
    }
  }
}
