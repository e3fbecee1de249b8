package synod.torture.machine;

import java.io.IOException;
import java.nio.file.Path;
import synod.cli.io.CommandFailedException;
import synod.platform.concurrent.Causes;

/**
 * An ext4 file system that can simulate power loss, stored in a sparse file on a loop device. The
 * kernel frees the loop device when the file system is unmounted. Requires root, mkfs.ext4 and
 * perl.
 */
final class LoopDisk {
  /** Room for the journal and the inode tables. */
  private static final long OVERHEAD_BYTES = 32L << 20;

  /**
   * A Perl script that issues EXT4_IOC_SHUTDOWN with EXT4_GOING_FLAGS_NOLOGFLUSH. The script
   * compares device numbers first, to protect the host's file system if the disk is not mounted.
   */
  private static final String SHUT_DOWN =
      """
      open(my $disk, "<", $ARGV[0]) or die "$!";
      (stat $disk)[0] != (stat "$ARGV[0]/..")[0] or die "not a mount point";
      ioctl($disk, 0x8004587D, my $flags = pack("L", 2)) or die "$!";
      """;

  /**
   * A script that removes the disk when the script's standard input is closed, for example because
   * this program was killed. The script first kills processes with open files on the disk, because
   * they would keep the device busy.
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
      throw new CommandFailedException(directory + " cannot be prepared: " + Causes.message(e), e);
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

  /**
   * Shuts down the file system without flushing its journal or dirty pages. All subsequent accesses
   * fail.
   */
  void cutPower() {
    Shell.run("perl", "-e", SHUT_DOWN, directory);
  }

  /**
   * Remounts the disk with only the data that reached the device before the power loss. Mounting
   * replays the journal. A copy of the image is mounted, because another mount namespace may still
   * hold the original file system, which was shut down.
   */
  void restorePower() {
    Shell.run("cp", "--sparse=always", image, image + ".new");
    Shell.run("umount", "--lazy", directory);
    Shell.run("mv", image + ".new", image);
    mount();
  }

  /** Unmounts and deletes the disk. */
  void remove() {
    Shell.files(directory + " cannot be removed", janitor.getOutputStream()::close);
    janitor.onExit().join();
  }
}
