package synod.platform.io;

import java.io.IOException;
import java.nio.file.Path;
import org.jspecify.annotations.Nullable;

/** Thrown for a key, a certificate or a secret that cannot be used. The message names the file. */
public final class UnusableFileException extends IOException {
  private static final long serialVersionUID = 1L;

  private final transient Path file;

  public UnusableFileException(Path file, String reason) {
    this(file, reason, null);
  }

  public UnusableFileException(Path file, String reason, @Nullable Throwable cause) {
    super(file + ": " + reason, cause);
    this.file = file;
  }

  public Path file() {
    return file;
  }
}
