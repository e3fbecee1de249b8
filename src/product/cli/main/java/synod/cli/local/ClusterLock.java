package synod.cli.local;

import java.io.IOException;
import java.nio.channels.FileChannel;
import java.nio.channels.FileLock;
import java.nio.channels.OverlappingFileLockException;
import java.nio.file.StandardOpenOption;
import java.util.List;
import java.util.Optional;
import org.jspecify.annotations.Nullable;
import synod.cli.io.CommandFailedException;
import synod.cli.io.Text;
import synod.platform.concurrent.Causes;
import synod.storage.file.DurableFiles;

/** Lets only one command, on one machine, start or stop the nodes of a local cluster. */
public final class ClusterLock {
  private final LocalFiles files;
  private final List<LocalNode> nodes;

  ClusterLock(LocalFiles files, List<LocalNode> nodes) {
    this.files = files;
    this.nodes = nodes;
  }

  /**
   * Runs the work while holding the directory's lock, which excludes other commands that start or
   * stop nodes.
   *
   * @throws CommandFailedException if another command holds the lock, or if the nodes belong to
   *     another machine
   */
  public void exclusively(Runnable work) {
    try {
      DurableFiles.createDirectories(files.run());
      try (FileChannel channel =
          FileChannel.open(files.lock(), StandardOpenOption.CREATE, StandardOpenOption.WRITE)) {
        if (tryLock(channel) == null) {
          throw new CommandFailedException(
              "another command is starting or stopping nodes in " + files.directory());
        }
        Optional<String> elsewhere = whyElsewhere();
        if (elsewhere.isPresent()) {
          throw new CommandFailedException(elsewhere.get());
        }
        // Closing the channel releases the lock.
        work.run();
      }
    } catch (IOException e) {
      throw new CommandFailedException(
          files.directory() + " cannot be locked: " + Causes.message(e), e);
    }
  }

  /** Says what to do if another machine that shares the directory may be running the nodes. */
  public Optional<String> whyElsewhere() {
    return nodes.stream()
        .flatMap(node -> node.otherMachine().stream())
        .findFirst()
        .map(
            machine ->
                ("the cluster in %s was started on the machine %s. Stop it there: \"synod cluster stop --dir %s\"."
                        + " If it no longer runs there: rm %s/*.host")
                    .formatted(
                        files.directory(),
                        machine,
                        Text.shellWord(files.directory()),
                        Text.shellWord(files.run())));
  }

  private static @Nullable FileLock tryLock(FileChannel channel) throws IOException {
    try {
      return channel.tryLock();
    } catch (OverlappingFileLockException e) {
      return null;
    }
  }
}
