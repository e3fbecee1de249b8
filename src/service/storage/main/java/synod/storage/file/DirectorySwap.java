package synod.storage.file;

import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.function.Consumer;

/**
 * Atomically replaces a subdirectory of a data directory, such as {@code state/}. A crash at any
 * step leaves either the old or the new directory. If {@code state.new/} exists, it is complete and
 * will become the state; {@code state.old/} can be deleted as soon as {@code state/} exists.
 */
public final class DirectorySwap {
  private final Path current;
  private final Path next;
  private final Path old;
  private final Consumer<String> step;

  /**
   * @param current the directory to replace
   * @param step called with each step's name before it runs, so that tests can inject failures
   */
  public DirectorySwap(Path current, Consumer<String> step) {
    this.current = current;
    next = current.resolveSibling(current.getFileName() + ".new");
    old = current.resolveSibling(current.getFileName() + ".old");
    this.step = step;
  }

  /**
   * Replaces the directory. No file may be open in either the old or the new directory.
   *
   * @param whole the new directory, which must be complete, durable and on the same file system
   */
  public void replace(Path whole) throws IOException {
    move("decide", whole, next);
    DurableFiles.syncDirectory(DurableFiles.parent(whole));
    finish();
  }

  /** The directory that {@link #finish} would leave in place, under its present name. */
  public Path effective() {
    return Files.exists(next) ? next : current;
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
    DurableFiles.rename(from, to);
    DurableFiles.syncDirectory(DurableFiles.parent(current));
  }

  private void deleteOld() throws IOException {
    if (Files.exists(old)) {
      step.accept("delete the old one");
      DurableFiles.deleteTree(old);
    }
  }
}
