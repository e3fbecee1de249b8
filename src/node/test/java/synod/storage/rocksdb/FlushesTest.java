package synod.storage.rocksdb;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import java.nio.file.Files;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.List;
import java.util.Locale;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.condition.EnabledOnOs;
import org.junit.jupiter.api.condition.OS;
import org.junit.jupiter.api.io.TempDir;
import org.rocksdb.MutableColumnFamilyOptions;
import synod.storage.file.AcknowledgedMark;
import synod.storage.file.TransientStorageFailure;

class FlushesTest {
  @TempDir Path temporary;

  /** The compaction's output is a link to a device that is always full. */
  @EnabledOnOs(OS.LINUX)
  @Test
  void afterACompactionHasFoundTheDiskFullTheNextFlushRequiresReopening() throws Exception {
    NativeLibrary.load(temporary);
    Path directory = Files.createDirectory(temporary.resolve(StateStorage.DIRECTORY));
    StateStorage.open(directory).close();
    try (AcknowledgedMark mark = AcknowledgedMark.openOrCreate(directory);
        Handle handle = new Handle(directory, new DatabaseOptions(false), false)) {
      Flushes flushes = new Flushes(handle, mark);
      for (byte value = 0; value < 2; value++) {
        handle.rocks.put(handle.options.write, new byte[] {1}, new byte[] {value});
        handle.rocks.put(handle.options.write, new byte[] {2}, new byte[] {value});
        flushes.start();
        flushes.awaitStarted();
      }
      List<Path> full = new ArrayList<>();
      for (int number = 1; number < 100; number++) {
        Path table = directory.resolve(String.format(Locale.ROOT, "%06d.sst", number));
        if (!Files.exists(table)) {
          full.add(Files.createSymbolicLink(table, Path.of("/dev/full")));
        }
      }
      handle.rocks.setOptions(
          handle.records(),
          MutableColumnFamilyOptions.builder()
              .setDisableAutoCompactions(false)
              .setLevel0FileNumCompactionTrigger(2)
              .build());
      long deadline = System.nanoTime() + 10_000_000_000L;
      while (!handle.hasBackgroundError()) {
        assertThat(System.nanoTime()).isLessThan(deadline);
        Thread.sleep(1);
      }
      for (Path link : full) {
        Files.deleteIfExists(link);
      }

      assertThatThrownBy(flushes::start).isInstanceOf(TransientStorageFailure.class);
    }
  }
}
