package synod.storage.rocksdb;

import java.io.IOException;
import java.io.InputStream;
import java.net.JarURLConnection;
import java.net.URL;
import java.net.URLConnection;
import java.nio.file.DirectoryStream;
import java.nio.file.Files;
import java.nio.file.Path;
import java.nio.file.StandardCopyOption;
import java.util.List;
import java.util.zip.CRC32;
import java.util.zip.CheckedInputStream;
import org.rocksdb.RocksDB;
import org.rocksdb.util.Environment;
import synod.logging.Log;
import synod.platform.concurrent.Causes;
import synod.storage.file.DurableFiles;
import synod.storage.file.StorageRefusedException;

/**
 * Loads RocksDB's native library from a permanent copy, by default in the data directory. RocksDB
 * itself would unpack the library (15 MB) to a new temporary file at every start, and a killed
 * process would leave that file behind.
 *
 * <p>Invariant: Synod loads the library once per JVM. It is never unloaded, and on Linux all copies
 * in a process share their cached JNI method IDs, so a copy for another class loader would call the
 * classes of the first one.
 */
public final class NativeLibrary {
  /** The version that Synod is built with. Other patch releases of it are accepted. */
  private static final String VERSION = "11.14.0";

  /** The system property that shows a load to other class loaders. */
  private static final String LOADED = "rocksdb.loaded-by-synod";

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
   * @throws StorageRefusedException if the library cannot be unpacked into the directory or loaded
   *     from it, or if the application has supplied another version of RocksDB
   */
  public static void loadFrom(Path directory) {
    // Several deployments in one JVM may share RocksDB's classes, but not this class.
    synchronized (RocksDB.class) {
      if (RocksDB.rocksdbVersion() == null) {
        if (System.getProperty(LOADED) != null) {
          throw new StorageRefusedException(
              "another deployment has loaded its own RocksDB, which a JVM can do only once: restart the JVM, and move rocksdbjni from the application to the server's shared libraries");
        }
        loadOnce(directory);
      }
      System.setProperty(LOADED, "true");
      checkVersion(RocksDB.rocksdbVersion().toString());
    }
  }

  static void checkVersion(String found) {
    if (!found.startsWith(VERSION.substring(0, VERSION.lastIndexOf('.') + 1))) {
      throw new StorageRefusedException(
          "this JVM has RocksDB "
              + found
              + ", but Synod needs "
              + VERSION
              + ": use that version of org.rocksdb:rocksdbjni if the application has it, and restart the JVM");
    }
  }

  private static void loadOnce(Path directory) {
    String resource = Environment.getJniLibraryFileName("rocksdb");
    URL url = NativeLibrary.class.getClassLoader().getResource(resource);
    try {
      if (url == null) {
        loadFromSystem(resource);
      } else {
        RocksDB.loadLibrary(List.of(unpack(url.openConnection(), directory).toString()));
      }
    } catch (IOException e) {
      throw new StorageRefusedException(
          "RocksDB's library cannot be unpacked into " + directory + ": " + Causes.message(e), e);
    } catch (UnsatisfiedLinkError e) {
      throw new StorageRefusedException(
          "RocksDB's library cannot be run from "
              + directory
              + "; if that disk is mounted noexec, set synod.storage.library-directory to a directory on another one ("
              + e.getMessage()
              + ")",
          e);
    }
  }

  /** Lets RocksDB search the system's directories and the rest of the class path. */
  private static void loadFromSystem(String resource) {
    try {
      RocksDB.loadLibrary();
    } catch (RuntimeException e) {
      throw new StorageRefusedException(
          "RocksDB's library for this platform, "
              + resource
              + ", is not available; add the complete jar of org.rocksdb:rocksdbjni, as docs/develop/embedding.md describes",
          e);
    }
  }

  /**
   * Unpacks the library unless an intact copy of this version exists. Returns the library's
   * directory.
   */
  static Path unpack(URLConnection resource, Path parent) throws IOException {
    long crc =
        resource instanceof JarURLConnection jar
            ? jar.getJarEntry().getCrc()
            : checksum(resource.getURL().openStream());
    Path directory = parent.resolve(Long.toHexString(crc)).toAbsolutePath();
    // loadLibrary(List) looks for this file name, which differs from the resource's name.
    Path library = directory.resolve(Environment.getJniLibraryFileName("rocksdbjni"));
    if (!isIntact(library, crc)) {
      Files.createDirectories(directory);
      // Several nodes may share the directory and start at the same time.
      Path temporary =
          directory.resolve(library.getFileName() + "." + ProcessHandle.current().pid() + ".tmp");
      try (InputStream in = resource.getInputStream()) {
        Files.copy(in, temporary, StandardCopyOption.REPLACE_EXISTING);
        DurableFiles.rename(temporary, library);
      } catch (IOException e) {
        // Another node may have finished first, and deleted this file. Windows also cannot replace
        // the copy that such a node has loaded.
        Files.deleteIfExists(temporary);
        if (!isIntact(library, crc)) {
          throw e;
        }
      }
    }
    deletePartialCopies(directory);
    return directory;
  }

  /** A process that is killed while it unpacks the library leaves its temporary file behind. */
  private static void deletePartialCopies(Path directory) {
    try (DirectoryStream<Path> copies = Files.newDirectoryStream(directory, "*.tmp")) {
      for (Path copy : copies) {
        Files.deleteIfExists(copy);
      }
    } catch (IOException e) {
      Log.of(NativeLibrary.class)
          .warn(
              "the files *.tmp in {} are not needed, but cannot be deleted: {}",
              directory,
              Causes.message(e));
    }
  }

  /** After a power failure, a partly written file may have the right size but contain zeros. */
  private static boolean isIntact(Path library, long crc) throws IOException {
    return Files.exists(library) && checksum(Files.newInputStream(library)) == crc;
  }

  private static long checksum(InputStream file) throws IOException {
    try (CheckedInputStream in = new CheckedInputStream(file, new CRC32())) {
      byte[] buffer = new byte[1 << 16];
      while (in.read(buffer) >= 0) {
        // Reading the stream updates the checksum.
      }
      return in.getChecksum().getValue();
    }
  }
}
