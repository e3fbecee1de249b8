package synod.lab.machine;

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

/** A small disk for each node's data: a RAM disk, or ext4 if it must lose power. Needs root. */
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
   * Mounts all disks, or none.
   *
   * @param name the name of this run, shown as the device
   * @param directories the mount point of each node's disk; created if missing
   * @param bytes the size of each disk
   * @param ext4 whether the disks must be able to lose power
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
    try {
      Files.createDirectories(directory);
    } catch (IOException e) {
      throw new CommandFailedException(directory + " can't be created: " + e, e);
    }
    if (ext4) {
      loops.put(node, new LoopDisk(directory, bytes));
    } else {
      Shell.run(
          "mount", "-t", "tmpfs", "-o", "mode=0700,size=" + bytes, name, directory.toString());
    }
    mounted.put(node, directory);
  }

  /** Removes a node's disk with its contents; the node must not be running. */
  void unmount(String node) {
    if (ext4) {
      loops.remove(node).remove();
    } else {
      Shell.run("umount", "--lazy", mounted.get(node).toString());
    }
    mounted.remove(node);
  }

  /** Writes a file without syncing it, and cuts the disk's power. Only ext4 disks support this. */
  public synchronized void cutPower(String node) {
    try {
      Files.write(mounted.get(node).resolve(UNSYNCED), new byte[BLOCK]);
    } catch (IOException e) {
      throw new CommandFailedException("the disk of " + node + ": " + e, e);
    }
    loops.get(node).cutPower();
  }

  /**
   * Makes a disk usable again after {@link #cutPower}; the node must not be running.
   *
   * @return whether the file that was not synced has lost its contents
   */
  public synchronized boolean restorePower(String node) {
    loops.get(node).restorePower();
    File unsynced = mounted.get(node).resolve(UNSYNCED).toFile();
    boolean lost = unsynced.length() < BLOCK;
    unsynced.delete();
    return lost;
  }

  long usable(String node) {
    try {
      return Files.getFileStore(mounted.get(node)).getUsableSpace();
    } catch (IOException e) {
      throw new CommandFailedException("the disk of " + node + ": " + e, e);
    }
  }

  /**
   * Fills a node's disk further.
   *
   * @param left bytes to leave free; 0 to fill the disk completely
   */
  public void fill(String node, long left) {
    byte[] block = new byte[BLOCK];
    Path file = mounted.get(node).resolve(FILLER);
    try (OutputStream filler =
        Files.newOutputStream(file, StandardOpenOption.CREATE, StandardOpenOption.APPEND)) {
      // Reserving the blocks is immediate, and keeps the disk's image sparse.
      long most = usable(node) - left - 16L * BLOCK;
      if (ext4 && most > 0) {
        Shell.run("fallocate", "-l", Long.toString(Files.size(file) + most), file.toString());
      }
      while (left == 0 || usable(node) > left) {
        filler.write(block);
      }
    } catch (IOException e) {
      if (left > 0) {
        throw new CommandFailedException("the disk of " + node + " can't be filled: " + e, e);
      }
      // Otherwise the disk is full, as intended.
    }
  }

  public void free(String node) {
    try {
      Files.deleteIfExists(mounted.get(node).resolve(FILLER));
    } catch (IOException e) {
      throw new CommandFailedException("the disk of " + node + " can't be freed: " + e, e);
    }
  }

  /** Copies the disks' contents to a directory that outlives them. */
  void rescue(Path target) throws IOException {
    for (Map.Entry<String, Path> disk : mounted.entrySet()) {
      free(disk.getKey());
      Files.createDirectories(target);
      Shell.run("cp", "-a", disk.getValue().toString(), target.resolve(disk.getKey()).toString());
    }
  }

  /**
   * Removes the disks with their contents; no node may be running. This program may have loaded a
   * library from a disk, in which case the memory is freed only when it exits.
   */
  @Override
  public synchronized void close() {
    List.copyOf(mounted.keySet()).forEach(this::unmount);
  }
}
