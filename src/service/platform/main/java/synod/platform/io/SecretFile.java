package synod.platform.io;

import java.io.IOException;
import java.nio.charset.CharacterCodingException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.nio.file.attribute.PosixFileAttributeView;
import java.nio.file.attribute.PosixFilePermission;
import java.util.Optional;
import java.util.Set;
import synod.platform.text.ByteOrderMark;

/**
 * Reads files that contain secrets: tokens and private keys. Refuses world-readable and
 * world-writable files. Error messages never reveal a file's contents.
 */
public final class SecretFile {
  private static final long LARGEST = 64 << 10;

  private SecretFile() {}

  /**
   * Returns the file's text.
   *
   * @throws IOException if the file is unreadable or insecure; the message names it and says why
   */
  public static String read(Path file) throws IOException {
    return read(file, false);
  }

  static String read(Path file, boolean mayBeOpen) throws IOException {
    requireReadable(file);
    if (!mayBeOpen && isOpen(file)) {
      throw new UnusableFileException(file, openAdvice(file));
    }
    if (Files.size(file) > LARGEST) {
      throw new UnusableFileException(file, "is larger than " + (LARGEST >> 10) + " KiB");
    }
    try {
      return ByteOrderMark.strip(Files.readString(file));
    } catch (CharacterCodingException e) {
      throw new UnusableFileException(file, "is not a text file", e);
    }
  }

  /** Returns a warning with advice if the file is world-readable or world-writable. */
  public static Optional<String> exposure(Path file) throws IOException {
    return isOpen(file) ? Optional.of(file + ": " + openAdvice(file)) : Optional.empty();
  }

  private static boolean isOpen(Path file) throws IOException {
    Set<PosixFilePermission> permissions = permissions(file);
    return permissions.contains(PosixFilePermission.OTHERS_READ)
        || permissions.contains(PosixFilePermission.OTHERS_WRITE);
  }

  private static String openAdvice(Path file) {
    return "is open to every user of this machine; close it: chmod 600 " + file;
  }

  static void requireReadable(Path file) throws IOException {
    if (!Files.isRegularFile(file)) {
      throw new UnusableFileException(
          file, Files.exists(file) ? "is not a regular file" : "no such file");
    }
    if (!Files.isReadable(file)) {
      throw new UnusableFileException(file, "cannot be read by this user");
    }
  }

  /** Returns the POSIX permissions, or an empty set if the file system does not support them. */
  private static Set<PosixFilePermission> permissions(Path file) throws IOException {
    PosixFileAttributeView view = Files.getFileAttributeView(file, PosixFileAttributeView.class);
    return view == null ? Set.of() : view.readAttributes().permissions();
  }
}
