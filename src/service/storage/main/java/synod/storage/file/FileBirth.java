package synod.storage.file;

import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.nio.file.attribute.BasicFileAttributes;
import java.time.Instant;
import java.time.format.DateTimeParseException;
import java.util.Optional;
import java.util.stream.Stream;

/**
 * What distinguishes a file from its copies: the time of its creation. That time survives a reboot,
 * a rename, a change of the owner, and an image of the disk.
 *
 * <p>The number of the inode is no evidence. Shrinking a volume changes it, some file systems
 * change it at every mount, and a copy often gets the number of the deleted original.
 *
 * @param inode part of the stored text, which release 3.1 compares; 0 if the file system has none
 * @param created the time of the last modification, if the platform does not know the creation
 */
record FileBirth(long inode, Instant created) {
  static FileBirth of(Path file) throws IOException {
    boolean hasInodes = file.getFileSystem().supportedFileAttributeViews().contains("unix");
    return new FileBirth(
        hasInodes ? (Long) Files.getAttribute(file, "unix:ino") : 0,
        attributes(file).creationTime().toInstant());
  }

  /** Parses the result of {@link #text}; empty for any other text. */
  static Optional<FileBirth> parse(String text) {
    String[] parts = text.split(" ");
    try {
      return parts.length == 2
          ? Optional.of(new FileBirth(Long.parseLong(parts[0]), Instant.parse(parts[1])))
          : Optional.empty();
    } catch (NumberFormatException | DateTimeParseException e) {
      return Optional.empty();
    }
  }

  String text() {
    return inode + " " + created;
  }

  /**
   * Whether a file is the one that was recorded. A copy is never created before the recorded time,
   * whichever of its two meanings that time has.
   */
  boolean isOf(Path file) throws IOException {
    return !(of(file).created.isAfter(created) && knowsCreation(file));
  }

  /**
   * Java substitutes the time of the last modification for an unknown creation time. A file that
   * was written only once shows no difference either, so the two directories above it count too.
   */
  static boolean knowsCreation(Path file) throws IOException {
    for (Path each : Stream.iterate(file, DurableFiles::parent).limit(3).toList()) {
      BasicFileAttributes times = attributes(each);
      if (!times.creationTime().equals(times.lastModifiedTime())) {
        return true;
      }
    }
    return false;
  }

  private static BasicFileAttributes attributes(Path file) throws IOException {
    return Files.readAttributes(file, BasicFileAttributes.class);
  }
}
