package synod.storage.file;

import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.nio.file.StandardCopyOption;
import java.util.function.Consumer;

/**
 * Atomically replaces a directory in a data directory, say {@code state/}: a crash at any step
 * leaves the old one or the new one. If {@code state.new/} exists, it is complete and is to become
 * the state; {@code state.old/} can be deleted as soon as there is a state.
 */
public final class DirectorySwap {
  private final Path current;
  private final Path next;
  private final Path old;
  private final Consumer<String> step;

  /**
   * @param current the directory that is replaced
   * @param step called before each step with its name; for tests, which throw there
   */
  public DirectorySwap(Path current, Consumer<String> step) {
    this.current = current;
    next = current.resolveSibling(current.getFileName() + ".new");
    old = current.resolveSibling(current.getFileName() + ".old");
    this.step = step;
  }

  /**
   * Replaces the directory. Nobody may have a file open in the old or the new one.
   *
   * @param whole complete, and all of it durable; on the same file system
   */
  public void replace(Path whole) throws IOException {
    move("decide", whole, next);
    DurableFiles.syncDirectory(whole.getParent());
    finish();
  }

  /** Whether there is an old or a new one, also if the replacement was interrupted. */
  public boolean exists() {
    return Files.isDirectory(current) || Files.isDirectory(next);
  }

  /** Finishes a replacement that a crash or an error interrupted. */
  public void finish() throws IOException {
    if (Files.exists(next)) {
      if (Files.exists(current)) {
        deleteOld();
        move("set the old one aside", current, old);
      }
      move("put the new one in place", next, current);
    }
    deleteOld();
  }

  private void move(String what, Path from, Path to) throws IOException {
    step.accept(what);
    Files.move(from, to, StandardCopyOption.ATOMIC_MOVE);
    DurableFiles.syncDirectory(current.getParent());
  }

  private void deleteOld() throws IOException {
    if (Files.exists(old)) {
      step.accept("delete the old one");
      DurableFiles.deleteTree(old);
    }
  }
}
