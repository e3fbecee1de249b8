package synod.torture.fault;

import java.io.IOException;
import java.nio.ByteBuffer;
import java.nio.channels.FileChannel;
import java.nio.file.Files;
import java.nio.file.Path;
import java.nio.file.StandardOpenOption;
import java.util.Comparator;
import java.util.List;
import java.util.stream.Stream;
import synod.cli.io.CommandFailedException;
import synod.cli.local.LocalNode;
import synod.membership.NodeRecord;
import synod.storage.DataDirectory;
import synod.storage.file.DurableFiles;
import synod.storage.file.Identity;
import synod.torture.machine.Shell;

/** Reads, copies and damages the data directories of nodes. */
final class DataDirectories {
  /** The size of the header of a log file, and of the header and the alignment of its frames. */
  private static final int HEADER = 32;

  private DataDirectories() {}

  static NodeRecord record(LocalNode node) {
    return Identity.read(node.dataDirectory()).membership();
  }

  /** Deletes the contents of a directory, which may be a mount point. */
  static void empty(Path directory) {
    Shell.files(
        directory + " cannot be emptied",
        () -> {
          for (Path file : list(directory)) {
            DurableFiles.deleteTree(file);
          }
        });
  }

  static void delete(Path directory) {
    Shell.files(directory + " cannot be deleted", () -> DurableFiles.deleteTree(directory));
  }

  /** Copies a running node's directory at one instant, like a snapshot of its volume. */
  static void snapshot(LocalNode node, Path copy) {
    node.pause();
    copy(node.dataDirectory(), copy);
    node.resume();
  }

  /** Replaces the contents of a directory with those of a copy, which is then deleted. */
  static void restore(Path copy, Path directory) {
    empty(directory);
    copy(copy, directory);
    // A later fault may cut the disk's power.
    Shell.run("sync", "-f", directory.toString());
    delete(copy);
  }

  private static void copy(Path from, Path to) {
    Shell.run("cp", "-a", from + "/.", to.toString());
  }

  /** Flips one bit in the records of the last frame of a stopped node's log. */
  static void damageLastFrame(Path directory) {
    Shell.files(
        "the log in " + directory + " cannot be damaged",
        () -> {
          List<Path> newestFirst =
              list(directory.resolve(DataDirectory.ACCEPTOR)).stream()
                  .filter(file -> file.getFileName().toString().matches("[0-9]+\\.log"))
                  .sorted(Comparator.reverseOrder())
                  .toList();
          for (Path file : newestFirst) {
            if (flipInLastFrame(file)) {
              return;
            }
          }
          throw new CommandFailedException("the log in " + directory + " has no frame");
        });
  }

  /** Every frame begins with the random mark that is the second field of the file's header. */
  private static boolean flipInLastFrame(Path file) throws IOException {
    ByteBuffer log = ByteBuffer.wrap(Files.readAllBytes(file));
    for (int frame = (log.limit() & -HEADER) - 2 * HEADER; frame >= HEADER; frame -= HEADER) {
      if (log.getLong(frame) == log.getLong(Long.BYTES)) {
        // The first bytes after the header may be a sector's stamp, which tolerates flipped bits.
        int place = frame + HEADER + Long.BYTES;
        try (FileChannel channel = FileChannel.open(file, StandardOpenOption.WRITE)) {
          channel.write(ByteBuffer.wrap(new byte[] {(byte) (log.get(place) ^ 1)}), place);
          channel.force(true);
        }
        return true;
      }
    }
    return false;
  }

  private static List<Path> list(Path directory) throws IOException {
    try (Stream<Path> files = Files.list(directory)) {
      return files.toList();
    }
  }
}
