package synod.node.security;

import java.io.IOException;
import java.nio.file.Path;
import java.util.function.Supplier;

/** The last valid contents of files that may change while the node runs. Thread-safe. */
public final class Reloadable<T> implements Supplier<T> {
  /** Reads and validates the files. Must return an equal value if the files are unchanged. */
  interface Loader<T> {
    T load() throws IOException;
  }

  private final Path file;
  private final Loader<T> loader;
  private volatile T value;

  /**
   * @param file the path that identifies the value in log messages
   */
  Reloadable(Path file, Loader<T> loader) throws IOException {
    this.file = file;
    this.loader = loader;
    value = loader.load();
  }

  /**
   * Reads the files again, and returns whether they have changed.
   *
   * @throws IOException if they are invalid; the previous value then stays in use
   */
  public synchronized boolean renew() throws IOException {
    T now = loader.load();
    boolean isNew = !now.equals(value);
    if (isNew) {
      value = now;
    }
    return isNew;
  }

  @Override
  public T get() {
    return value;
  }

  @Override
  public String toString() {
    return file.toString();
  }
}
