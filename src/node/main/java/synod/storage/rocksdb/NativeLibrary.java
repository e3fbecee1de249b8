package synod.storage.rocksdb;

import java.io.IOException;
import java.io.InputStream;
import java.net.JarURLConnection;
import java.net.URL;
import java.net.URLConnection;
import java.nio.file.Files;
import java.nio.file.Path;
import java.nio.file.StandardCopyOption;
import java.util.List;
import java.util.jar.JarEntry;
import java.util.zip.CRC32;
import java.util.zip.CheckedInputStream;
import org.rocksdb.RocksDB;
import org.rocksdb.util.Environment;
import synod.storage.file.StorageRefusedException;

/**
 * Loads RocksDB's native library from a permanent copy, by default in the data directory. RocksDB
 * itself would unpack the library (15 MB) to a new temporary file at every start, and a killed
 * process would leave that file behind.
 */
public final class NativeLibrary {
  private static boolean loaded;

  private NativeLibrary() {}

  /** Loads the library from the data directory, unless this process has already loaded it. */
  public static void load(Path dataDirectory) {
    loadFrom(dataDirectory.resolve("native"));
  }

  /**
   * Loads the library, unless this process has already loaded it. If necessary, first creates the
   * directory and unpacks the library into it.
   *
   * @throws StorageRefusedException if the library can't be unpacked into the directory or loaded
   *     from it
   */
  public static synchronized void loadFrom(Path directory) {
    if (loaded) {
      return;
    }
    String resource = Environment.getJniLibraryFileName("rocksdb");
    URL url = RocksDB.class.getClassLoader().getResource(resource);
    try {
      URLConnection connection = url == null ? null : url.openConnection();
      if (connection instanceof JarURLConnection jar) {
        RocksDB.loadLibrary(List.of(unpack(jar, directory).toString()));
      } else {
        RocksDB.loadLibrary();
      }
      loaded = true;
    } catch (IOException e) {
      throw new StorageRefusedException(
          "RocksDB's library can't be unpacked into " + directory + ": " + e, e);
    } catch (UnsatisfiedLinkError e) {
      throw new StorageRefusedException(
          "RocksDB's library can't be run from "
              + directory
              + "; if that disk is mounted noexec, set synod.storage.library-directory to a directory on another one ("
              + e.getMessage()
              + ")",
          e);
    }
  }

  /**
   * Unpacks the library unless an intact copy of this version exists. Returns the library's
   * directory.
   */
  static Path unpack(JarURLConnection jar, Path parent) throws IOException {
    JarEntry entry = jar.getJarEntry();
    Path directory = parent.resolve(Long.toHexString(entry.getCrc())).toAbsolutePath();
    // loadLibrary(List) looks for this file name, which differs from the resource's name.
    Path library = directory.resolve(Environment.getJniLibraryFileName("rocksdbjni"));
    // After a power failure, a partly written file may have the right size but contain zeros.
    if (!Files.exists(library) || checksum(library) != entry.getCrc()) {
      Files.createDirectories(directory);
      // Several nodes may share the directory and start at the same time.
      Path temporary =
          directory.resolve(library.getFileName() + "." + ProcessHandle.current().pid() + ".tmp");
      try (InputStream in = jar.getInputStream()) {
        Files.copy(in, temporary, StandardCopyOption.REPLACE_EXISTING);
      }
      Files.move(temporary, library, StandardCopyOption.ATOMIC_MOVE);
    }
    return directory;
  }

  private static long checksum(Path file) throws IOException {
    try (CheckedInputStream in = new CheckedInputStream(Files.newInputStream(file), new CRC32())) {
      byte[] buffer = new byte[1 << 16];
      while (in.read(buffer) >= 0) {
        // Reading the stream updates the checksum.
      }
      return in.getChecksum().getValue();
    }
  }
}
