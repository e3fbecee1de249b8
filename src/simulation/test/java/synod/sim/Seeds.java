package synod.sim;

import java.io.IOException;
import java.io.UncheckedIOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.SplittableRandom;
import java.util.stream.Stream;
import java.util.zip.CRC32C;

/** Chooses the first seed of a series of schedules. */
public final class Seeds {
  private Seeds() {}

  /**
   * Returns a checksum of the main Java sources. Every change to the code is therefore tried on new
   * schedules, and a failure on a build server occurs on a developer's machine too.
   */
  public static long ofTheSources() {
    CRC32C checksum = new CRC32C();
    try (Stream<Path> modules = Files.list(Path.of("src"))) {
      for (Path main : modules.map(module -> module.resolve("main/java")).sorted().toList()) {
        if (Files.isDirectory(main)) {
          add(main, checksum);
        }
      }
    } catch (IOException e) {
      throw new UncheckedIOException(e);
    }
    return checksum.getValue();
  }

  private static void add(Path directory, CRC32C checksum) throws IOException {
    try (Stream<Path> files = Files.walk(directory)) {
      for (Path file : files.filter(each -> each.toString().endsWith(".java")).sorted().toList()) {
        checksum.update(Files.readAllBytes(file));
      }
    }
  }

  /** Returns a different seed in every run. */
  public static long any() {
    return new SplittableRandom().nextLong(1L << 40);
  }
}
