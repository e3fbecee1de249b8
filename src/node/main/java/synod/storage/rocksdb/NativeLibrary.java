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
import synod.storage.file.DurableFiles;
import synod.storage.file.StorageRefusedException;

/**
 * Loads RocksDB's native library from a permanent copy, by default in the data directory. RocksDB
 * itself would unpack the library (15 MB) to a new temporary file at every start, and a killed
 * process would leave that file behind.
 */
public final class NativeLibrary {
  private static boolean loaded;

  private NativeLibrary() {}

  /** Loads the library from its default directory, unless this process has already loaded it. */
  public static void load(Path dataDirectory) {
    loadFrom(defaultDirectory(dataDirectory));
  }

  /**
   * Windows cannot rename or delete a directory from which a running process has loaded a library.
   * Restores and tests do both to data directories, so the user's home directory is used there.
   */
  private static Path defaultDirectory(Path dataDirectory) {
    return DurableFiles.isPosix(dataDirectory)
        ? dataDirectory.resolve("native")
        : Path.of(System.getProperty("user.home"), ".synod", "native");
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
        loadWithoutJar(resource);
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

  /** Lets RocksDB search the system's directories and the rest of the class path. */
  private static void loadWithoutJar(String resource) {
    try {
      RocksDB.loadLibrary();
    } catch (RuntimeException e) {
      throw new StorageRefusedException(
          "RocksDB's library for this platform, "
              + resource
              + ", is not available; add the complete jar of org.rocksdb:rocksdbjni, as docs/embedding.md describes",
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
    if (!isIntact(library, entry)) {
      Files.createDirectories(directory);
      // Several nodes may share the directory and start at the same time.
      Path temporary =
          directory.resolve(library.getFileName() + "." + ProcessHandle.current().pid() + ".tmp");
      try (InputStream in = jar.getInputStream()) {
        Files.copy(in, temporary, StandardCopyOption.REPLACE_EXISTING);
      }
      try {
        DurableFiles.rename(temporary, library);
      } catch (IOException e) {
        // Windows cannot replace a copy that another node has just unpacked and loaded.
        Files.deleteIfExists(temporary);
        if (!isIntact(library, entry)) {
          throw e;
        }
      }
    }
    return directory;
  }

  /** After a power failure, a partly written file may have the right size but contain zeros. */
  private static boolean isIntact(Path library, JarEntry entry) throws IOException {
    return Files.exists(library) && checksum(library) == entry.getCrc();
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
