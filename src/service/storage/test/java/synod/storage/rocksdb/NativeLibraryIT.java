package synod.storage.rocksdb;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;
import static org.junit.jupiter.api.Assumptions.assumeTrue;

import java.io.IOException;
import java.net.JarURLConnection;
import java.nio.charset.StandardCharsets;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.List;
import java.util.stream.Stream;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;
import org.rocksdb.RocksDB;
import org.rocksdb.util.Environment;
import synod.storage.file.StorageRefusedException;

/** Tests that RocksDB's native library is loaded from a copy on disk if the copy is intact. */
class NativeLibraryIT {
  @TempDir private Path directory;

  @Test
  void aCopyThatAPowerCutLeftWithTheRightSizeAndWrongContentIsReplaced() throws Exception {
    Path library = unpacked();
    byte[] whole = Files.readAllBytes(library);

    Files.write(library, new byte[whole.length]);

    assertThat(unpacked()).isEqualTo(library).hasBinaryContent(whole);
  }

  @Test
  void thePartialCopyOfAKilledProcessIsDeleted() throws Exception {
    Path partial = Files.createFile(Path.of(unpacked() + ".1.tmp"));

    unpacked();

    assertThat(partial).doesNotExist();
  }

  @Test
  void aWholeCopyIsLeftAlone() throws Exception {
    Path library = unpacked();
    Object written = Files.getAttribute(library, "unix:ino");

    assertThat(Files.getAttribute(unpacked(), "unix:ino")).isEqualTo(written);
  }

  @Test
  void aDiskThatNothingMayRunFromIsNamedWithTheSettingThatHelps() throws Exception {
    String mount = "mount -t tmpfs -o noexec none " + directory;
    assumeTrue(run("unshare", "--mount", "sh", "-c", mount).isEmpty(), "nothing can be mounted");
    String said =
        run(
            "unshare",
            "--mount",
            "sh",
            "-c",
            mount + " && exec \"$@\"",
            "sh",
            Path.of(System.getProperty("java.home"), "bin", "java").toString(),
            "--enable-native-access=ALL-UNNAMED",
            "-cp",
            System.getProperty("java.class.path"),
            Load.class.getName(),
            directory.toString());

    assertThat(said)
        .startsWith("RocksDB's library cannot be run from " + directory + "; if that disk is")
        .contains("noexec", "synod.storage.library-directory")
        .hasLineCount(1);
  }

  @Test
  void anotherVersionIsRefusedWithTheVersionThatIsNeeded() {
    NativeLibrary.load(directory);
    assertThatThrownBy(() -> NativeLibrary.checkVersion("9.7.3"))
        .hasMessageContainingAll("has RocksDB 9.7.3", "needs " + RocksDB.rocksdbVersion());
  }

  private static String run(String... command) {
    try {
      Process process = new ProcessBuilder(command).redirectErrorStream(true).start();
      return new String(process.getInputStream().readAllBytes(), StandardCharsets.UTF_8).strip();
    } catch (IOException e) {
      return e.toString();
    }
  }

  /** A program that loads the library in a separate process. */
  static final class Load {
    public static void main(String[] arguments) {
      try {
        NativeLibrary.loadFrom(Path.of(arguments[0]));
        System.out.println("loaded");
      } catch (StorageRefusedException e) {
        System.out.println(e.getMessage());
      }
    }
  }

  /** Returns the unpacked library, which must be the only file. */
  private Path unpacked() throws Exception {
    String resource = Environment.getJniLibraryFileName("rocksdb");
    JarURLConnection jar =
        (JarURLConnection) RocksDB.class.getClassLoader().getResource(resource).openConnection();
    try (Stream<Path> files = Files.list(NativeLibrary.unpack(jar, directory))) {
      List<Path> all = files.toList();
      assertThat(all).hasSize(1);
      return all.get(0);
    }
  }
}
