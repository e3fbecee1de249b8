package synod.lab.machine;

import java.io.IOException;
import java.nio.file.Path;
import synod.cli.io.CommandFailedException;

/**
 * An ext4 file system in a sparse file on a loop device, which can lose power. The kernel frees the
 * loop device when the file system is unmounted. Needs root, mkfs.ext4 and perl.
 */
final class LoopDisk {
  /** Room for the journal and the inode tables. */
  private static final long OVERHEAD_BYTES = 32L << 20;

  /**
   * EXT4_IOC_SHUTDOWN with EXT4_GOING_FLAGS_NOLOGFLUSH; Java 17 cannot call ioctl. The comparison
   * of devices protects the host's file system in case the disk is not mounted.
   */
  private static final String SHUT_DOWN =
      """
      open(my $disk, "<", $ARGV[0]) or die "$!";
      (stat $disk)[0] != (stat "$ARGV[0]/..")[0] or die "not a mount point";
      ioctl($disk, 0x8004587D, my $flags = pack("L", 2)) or die "$!";
      """;

  /**
   * A script that removes the disk when its standard input ends, which also happens if this program
   * is killed. Processes with files on the disk are killed first, because they would keep the
   * device in use.
   */
  private static final String JANITOR =
      """
      read -r nothing
      find /proc/[0-9]*/fd -lname "$1/*" | cut -d/ -f3 | sort -u | grep -vx "$3" | xargs -r kill -9
      umount --lazy "$1"
      rm -f "$2" "$2.new"
      """;

  private final String directory;
  private final String image;
  private final Process janitor;

  /**
   * Creates the disk and mounts it on an existing directory.
   *
   * @throws CommandFailedException with the reason for a failure; nothing is left behind
   */
  LoopDisk(Path directory, long bytes) {
    try {
      this.directory = directory.toRealPath().toString();
      image = this.directory + ".ext4";
      String self = Long.toString(ProcessHandle.current().pid());
      janitor =
          new ProcessBuilder("setsid", "sh", "-c", JANITOR, "janitor", this.directory, image, self)
              .redirectOutput(ProcessBuilder.Redirect.DISCARD)
              .redirectError(ProcessBuilder.Redirect.DISCARD)
              .start();
    } catch (IOException e) {
      throw new CommandFailedException(directory + " can't be prepared: " + e, e);
    }
    try {
      Shell.run("perl", "-e", "1");
      Shell.run(
          "mkfs.ext4", "-q", "-m", "0", "-b", "4096", image, (bytes + OVERHEAD_BYTES) / 1024 + "k");
      mount();
      Shell.run("rmdir", this.directory + "/lost+found");
      Shell.run("chmod", "700", this.directory);
      Shell.run("sync", "--file-system", this.directory);
    } catch (CommandFailedException e) {
      remove();
      throw e;
    }
  }

  private void mount() {
    Shell.run("mount", "-o", "loop,discard", image, directory);
  }

  /** Stops the file system without writing its journal or dirty pages. All access then fails. */
  void cutPower() {
    Shell.run("perl", "-e", SHUT_DOWN, directory);
  }

  /**
   * Mounts what had reached the device, which replays the journal. A copy is mounted, because
   * another mount namespace may keep the stopped file system of the original alive.
   */
  void restorePower() {
    Shell.run("cp", "--sparse=always", image, image + ".new");
    Shell.run("umount", "--lazy", directory);
    Shell.run("mv", image + ".new", image);
    mount();
  }

  /** Unmounts and deletes the disk. */
  void remove() {
    try {
      janitor.getOutputStream().close();
    } catch (IOException e) {
      throw new CommandFailedException(directory + " can't be removed: " + e, e);
    }
    janitor.onExit().join();
  }
}
