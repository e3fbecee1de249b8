package synod.torture.machine;

import static java.util.Objects.requireNonNull;

import java.io.File;
import java.io.IOException;
import java.io.OutputStream;
import java.nio.file.Files;
import java.nio.file.Path;
import java.nio.file.StandardOpenOption;
import java.util.List;
import java.util.Map;
import java.util.concurrent.ConcurrentHashMap;
import synod.cli.io.CommandFailedException;
import synod.platform.concurrent.Causes;

/**
 * Provides a small data disk for each node: a RAM disk, or an ext4 file system if power loss must
 * be simulated. Requires root.
 */
public final class Disks implements AutoCloseable {
  private static final String FILLER = "filler";
  private static final String UNSYNCED = "unsynced";
  private static final int BLOCK = 256 << 10;

  private final String name;
  private final long bytes;
  private final boolean ext4;
  private final Map<String, LoopDisk> loops = new ConcurrentHashMap<>();
  private final Map<String, Path> mounted = new ConcurrentHashMap<>();

  private Disks(String name, long bytes, boolean ext4) {
    this.ext4 = ext4;
    this.name = name;
    this.bytes = bytes;
  }

  /**
   * Mounts all disks, or none if any mount fails.
   *
   * @param name the name of this run, shown as the device name
   * @param directories the mount point of each node's disk; created if missing
   * @param bytes the size of each disk
   * @param ext4 whether the disks must support simulated power loss
   * @throws CommandFailedException with the reason for a failure
   */
  static Disks mount(String name, Map<String, Path> directories, long bytes, boolean ext4) {
    Disks disks = new Disks(name, bytes, ext4);
    try {
      directories.forEach(disks::mount);
    } catch (CommandFailedException e) {
      disks.close();
      throw e;
    }
    return disks;
  }

  /**
   * Mounts a disk for one more node.
   *
   * @throws CommandFailedException with the reason for a failure
   */
  void mount(String node, Path directory) {
    Shell.files(directory + " cannot be created", () -> Files.createDirectories(directory));
    if (ext4) {
      loops.put(node, new LoopDisk(directory, bytes));
    } else {
      Shell.run(
          "mount", "-t", "tmpfs", "-o", "mode=0700,size=" + bytes, name, directory.toString());
    }
    mounted.put(node, directory);
  }

  /** Removes a node's disk and its contents; the node must not be running. */
  private Path directory(String node) {
    return requireNonNull(mounted.get(node), node + " has no disk");
  }

  void unmount(String node) {
    if (ext4) {
      requireNonNull(loops.remove(node)).remove();
    } else {
      Shell.run("umount", "--lazy", directory(node).toString());
    }
    mounted.remove(node);
  }

  /** Writes a file without syncing it, and cuts the disk's power. Only ext4 disks support this. */
  public synchronized void cutPower(String node) {
    Path unsynced = directory(node).resolve(UNSYNCED);
    Shell.files("the disk of " + node, () -> Files.write(unsynced, new byte[BLOCK]));
    requireNonNull(loops.get(node)).cutPower();
  }

  /**
   * Makes a disk usable again after {@link #cutPower}; the node must not be running.
   *
   * @return whether the file that was not synced has lost its contents
   */
  public synchronized boolean restorePower(String node) {
    requireNonNull(loops.get(node)).restorePower();
    File unsynced = directory(node).resolve(UNSYNCED).toFile();
    boolean lost = unsynced.length() < BLOCK;
    unsynced.delete();
    return lost;
  }

  long usable(String node) {
    try {
      return Files.getFileStore(directory(node)).getUsableSpace();
    } catch (IOException e) {
      throw new CommandFailedException("the disk of " + node + ": " + Causes.message(e), e);
    }
  }

  /**
   * Fills a node's disk until only the given amount of space is free.
   *
   * @param left the number of bytes to leave free; 0 to fill the disk completely
   */
  public void fill(String node, long left) {
    byte[] block = new byte[BLOCK];
    Path file = directory(node).resolve(FILLER);
    try (OutputStream filler =
        Files.newOutputStream(file, StandardOpenOption.CREATE, StandardOpenOption.APPEND)) {
      // Preallocating the blocks is fast and keeps the disk image sparse.
      long most = usable(node) - left - 16L * BLOCK;
      if (ext4 && most > 0) {
        Shell.run("fallocate", "-l", Long.toString(Files.size(file) + most), file.toString());
      }
      while (left == 0 || usable(node) > left) {
        filler.write(block);
      }
    } catch (IOException e) {
      if (left > 0) {
        throw new CommandFailedException(
            "the disk of " + node + " cannot be filled: " + Causes.message(e), e);
      }
      // Ignore the write error, because the goal is to fill the disk.
    }
  }

  public void free(String node) {
    Path filler = directory(node).resolve(FILLER);
    Shell.files("the disk of " + node + " cannot be freed", () -> Files.deleteIfExists(filler));
  }

  /** Copies the disks' contents to a directory that remains after the disks are removed. */
  void rescue(Path target) throws IOException {
    for (Map.Entry<String, Path> disk : mounted.entrySet()) {
      free(disk.getKey());
      Files.createDirectories(target);
      Shell.run("cp", "-a", disk.getValue().toString(), target.resolve(disk.getKey()).toString());
    }
  }

  /**
   * Removes the disks and their contents. All nodes must be stopped. If this program has loaded a
   * library from one of the disks, the memory of that disk is freed only when the program exits.
   */
  @Override
  public synchronized void close() {
    List.copyOf(mounted.keySet()).forEach(this::unmount);
  }
}
