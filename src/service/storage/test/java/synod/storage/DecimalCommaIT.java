package synod.storage;

import static java.nio.charset.StandardCharsets.UTF_8;
import static org.assertj.core.api.Assertions.assertThat;
import static org.junit.jupiter.api.Assumptions.assumeTrue;

import java.io.File;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.List;
import java.util.SplittableRandom;
import java.util.concurrent.CompletableFuture;
import java.util.stream.Stream;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.Timeout;
import org.junit.jupiter.api.io.TempDir;
import synod.paxos.Entry;
import synod.store.KvStateMachine;
import synod.store.backend.OrderedStore;
import synod.store.backend.StoreKeys;
import synod.testsupport.ChildProcesses;

/** Reclaims space in a process whose C library writes numbers with a decimal comma. */
@Timeout(120)
class DecimalCommaIT {
  private static final int VALUES = 900;
  private static final int VALUE_BYTES = 100_000;

  /** Stores large values, and deletes a third of them, which only a requested merge frees. */
  static final class Reclaim {
    public static void main(String[] arguments) throws Exception {
      DiskStorage storage = DiskStorageTest.opened(Path.of(arguments[0]), "a");
      try {
        new KvStateMachine(storage.state()).apply(1, List.of(Entry.NO_OP));
        SplittableRandom random = new SplittableRandom(1);
        for (int i = 0; i < VALUES; i++) {
          byte[] value = new byte[VALUE_BYTES];
          random.nextBytes(value);
          storage.state().commit(List.of(new OrderedStore.Change(StoreKeys.value(i, 0), value)));
          if (storage.state().wantsWrite()) {
            storage.state().write();
          }
        }
        merge(storage);
        for (int i = 0; i < VALUES; i += 3) {
          storage.state().commit(List.of(new OrderedStore.Change(StoreKeys.value(i, 0), null)));
        }
        merge(storage);
      } finally {
        storage.close();
      }
    }

    private static void merge(DiskStorage storage) {
      CompletableFuture<Void> merged = new CompletableFuture<>();
      storage.snapshots().dropDeleted(merged);
      merged.join();
    }
  }

  @Test
  void aRequestedMergeFreesTheSpaceOfDeletedValues(@TempDir Path directory) throws Exception {
    assumeTrue(Files.exists(Path.of("/usr/share/i18n/locales/de_DE")), "needs glibc's locales");
    String locale = directory.resolve("de_DE.UTF-8").toString();
    run(new ProcessBuilder("localedef", "-i", "de_DE", "-f", "UTF-8", locale));
    Path data = directory.resolve("data");
    String classes = System.getProperty("java.class.path");
    ProcessBuilder reclaim =
        new ProcessBuilder(
            ChildProcesses.java("-cp", classes, Reclaim.class.getName(), data.toString()));
    reclaim.environment().put("LOCPATH", directory.toString());
    reclaim.environment().put("LC_ALL", "de_DE.UTF-8");

    run(reclaim);

    try (Stream<Path> files = Files.walk(data)) {
      long bytes =
          files
              .filter(file -> file.toString().endsWith(".blob"))
              .map(Path::toFile)
              .mapToLong(File::length)
              .sum();
      assertThat(bytes).isBetween(VALUES * VALUE_BYTES / 2L, VALUES * VALUE_BYTES / 5L * 4);
    }
  }

  private static void run(ProcessBuilder command) throws Exception {
    Process process = command.redirectErrorStream(true).start();
    try {
      String output = new String(process.getInputStream().readAllBytes(), UTF_8);
      assertThat(process.waitFor()).as(output).isZero();
    } finally {
      process.destroyForcibly();
    }
  }
}
