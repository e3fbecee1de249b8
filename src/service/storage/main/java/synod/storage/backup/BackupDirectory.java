package synod.storage.backup;

import java.io.IOException;
import java.io.InterruptedIOException;
import java.io.OutputStream;
import java.nio.file.DirectoryStream;
import java.nio.file.Files;
import java.nio.file.Path;
import java.time.Instant;
import java.time.ZoneOffset;
import java.time.format.DateTimeFormatter;
import java.time.format.DateTimeParseException;
import java.util.ArrayList;
import java.util.List;
import java.util.Locale;
import java.util.NavigableSet;
import java.util.Optional;
import java.util.TreeSet;
import synod.storage.file.DiskSpace;
import synod.storage.file.DurableFiles;
import synod.storage.file.ExternalFiles;

/**
 * The scheduled backups of one cluster in one node's backup directory. A file is named after its
 * time and its cluster, as in {@code 20260131T030000Z-CLUSTER.db}.
 *
 * <p>Invariants: a file gets such a name only after it has been verified and is durable. A backup
 * is deleted only after a newer one has its name, and only if it belongs to this cluster or to the
 * cluster from which this one was restored. Other files are never deleted, so an empty cluster that
 * forms after the loss of all disks cannot displace its predecessor's backups.
 *
 * <p>Not thread-safe; all methods block on disk I/O.
 */
public final class BackupDirectory {
  private static final DateTimeFormatter TIME =
      DateTimeFormatter.ofPattern("uuuuMMdd'T'HHmmss'Z'", Locale.ROOT).withZone(ZoneOffset.UTC);

  private static final int PART_BYTES = 256 << 10;

  private final Path directory;
  private final String cluster;
  private final Optional<String> source;

  /**
   * @param source the ID of the cluster from whose backup this cluster was restored
   */
  public BackupDirectory(Path directory, String cluster, Optional<String> source) {
    this.directory = directory;
    this.cluster = cluster;
    this.source = source;
  }

  /**
   * Returns the time of this cluster's newest backup, ignoring any that are dated after {@code
   * now}.
   */
  public Optional<Instant> newest(Instant now) throws IOException {
    return Optional.ofNullable(ExternalFiles.access(directory, () -> times(cluster)).floor(now));
  }

  /**
   * Writes and verifies a backup, and then deletes the oldest backups.
   *
   * @param keep the number of backups that remain, including the new one
   * @param data the node's data directory
   * @param reserveBytes the space that must remain free if the backup shares a disk with {@code
   *     data}
   * @return the new file
   * @throws InterruptedIOException if the thread is interrupted
   * @throws synod.storage.snapshot.SnapshotException if the file fails its verification
   */
  public Path add(BackupWriter writer, Instant time, int keep, Path data, long reserveBytes)
      throws IOException {
    return ExternalFiles.access(
        directory, () -> addAndPrune(writer, time, keep, data, reserveBytes));
  }

  private Path addAndPrune(
      BackupWriter writer, Instant time, int keep, Path data, long reserveBytes)
      throws IOException {
    if (Files.isRegularFile(directory)) {
      throw new IOException(directory + " is a file, not a directory");
    }
    // Nodes may create a shared parent at the same moment, which only this method tolerates.
    Files.createDirectories(DurableFiles.parent(directory));
    DurableFiles.createDirectories(directory);
    Path part = directory.resolve("unverified.part");
    Files.deleteIfExists(part);
    while (!writer.measure()) {
      nextStep();
    }
    requireRoom(writer.fileBytes(), mayShareDisk(data) ? reserveBytes : 0);
    try {
      write(writer, part);
      BackupFile.verify(part);
      DurableFiles.commit(part, file(cluster, time));
    } finally {
      Files.deleteIfExists(part);
    }
    Path added = file(cluster, time);
    List<Path> others = newestFirst(cluster, time);
    others.remove(added);
    if (source.isPresent()) {
      others.addAll(newestFirst(source.get(), time));
    }
    for (Path old : others.stream().skip(keep - 1L).toList()) {
      ExternalFiles.progress();
      DurableFiles.delete(old);
    }
    return added;
  }

  /**
   * Lists a cluster's backups. Those dated after {@code now} come last, because they were made
   * before the clock was set back.
   */
  private List<Path> newestFirst(String owner, Instant now) throws IOException {
    NavigableSet<Instant> times = times(owner);
    List<Path> files = new ArrayList<>();
    times.headSet(now, true).descendingSet().forEach(time -> files.add(file(owner, time)));
    times.tailSet(now, false).descendingSet().forEach(time -> files.add(file(owner, time)));
    return files;
  }

  private boolean mayShareDisk(Path data) {
    try {
      return Files.getFileStore(directory).equals(Files.getFileStore(data));
    } catch (IOException noMountPoint) {
      // In a chroot the disks may be unknown, and keeping the node's reserve is the safe choice.
      return true;
    }
  }

  private void requireRoom(long fileBytes, long reserveBytes) throws IOException {
    long free = DiskSpace.usableBytes(directory);
    if (free - fileBytes < reserveBytes) {
      throw new IOException(
          "the backup needs "
              + fileBytes
              + " bytes, but the disk has "
              + free
              + " bytes free"
              + (reserveBytes == 0 ? "" : ", of which the node's data needs " + reserveBytes)
              + "; free some space, or choose another synod.backup.directory");
    }
  }

  private static void write(BackupWriter writer, Path file) throws IOException {
    try (OutputStream out = DurableFiles.create(file)) {
      do {
        nextStep();
        writer.plan(PART_BYTES);
        out.write(writer.read());
      } while (!writer.isLast());
    }
  }

  private static void nextStep() throws InterruptedIOException {
    ExternalFiles.progress();
    if (Thread.currentThread().isInterrupted()) {
      throw new InterruptedIOException("the backup was interrupted");
    }
  }

  private static String suffix(String owner) {
    return "-" + owner + ".db";
  }

  private Path file(String owner, Instant time) {
    return directory.resolve(TIME.format(time) + suffix(owner));
  }

  private NavigableSet<Instant> times(String owner) throws IOException {
    String suffix = suffix(owner);
    NavigableSet<Instant> times = new TreeSet<>();
    if (Files.isDirectory(directory)) {
      try (DirectoryStream<Path> files = Files.newDirectoryStream(directory)) {
        for (Path file : files) {
          String name = String.valueOf(file.getFileName());
          if (name.endsWith(suffix)) {
            parse(name.substring(0, name.length() - suffix.length())).ifPresent(times::add);
          }
        }
      }
    }
    return times;
  }

  private static Optional<Instant> parse(String time) {
    try {
      return Optional.of(TIME.parse(time, Instant::from));
    } catch (DateTimeParseException e) {
      return Optional.empty(); // an operator has renamed the file in order to keep it
    }
  }
}
