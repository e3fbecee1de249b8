package synod.storage.rocksdb;

import static org.assertj.core.api.Assertions.assertThat;

import java.nio.file.Files;
import java.nio.file.Path;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;
import synod.testseeds.Seeds;

/**
 * Runs {@link WorstEntries} in a JVM with the minimum heap. The system property {@code seed}
 * repeats a run.
 */
@Tag("nightly")
class WorstEntriesTest {
  @Test
  void theHeapThatAnEntryNeedsDoesNotGrowWithWhatItTouches(@TempDir Path directory)
      throws Exception {
    long seed = Seeds.FIRST;
    Path output = directory.resolve("output");
    Process process =
        new ProcessBuilder(
                Path.of(System.getProperty("java.home"), "bin", "java").toString(),
                "-Xmx192m",
                "-XX:+UseSerialGC",
                // Without this option, a full collection may leave garbage that would be counted as
                // live heap.
                "-XX:MarkSweepDeadRatio=0",
                "-cp",
                System.getProperty("java.class.path"),
                WorstEntries.class.getName(),
                directory.resolve("state").toString(),
                Long.toString(seed))
            .redirectErrorStream(true)
            .redirectOutput(output.toFile())
            .start();
    try {
      int status = process.waitFor();
      System.out.print(Files.readString(output));
      assertThat(status).as("seed %d:%n%s", seed, Files.readString(output)).isZero();
    } finally {
      process.destroyForcibly();
    }
  }
}
