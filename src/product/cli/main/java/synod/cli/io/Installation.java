package synod.cli.io;

import java.net.URISyntaxException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.Optional;
import org.jspecify.annotations.Nullable;

/** The source tree or package from which this program runs. */
public final class Installation {
  private static final String JAR = "synod.jar";

  private Installation() {}

  /** The program's jar; empty if it runs from other files, as in a test or an IDE. */
  public static Optional<Path> jar() {
    try {
      Path code =
          Path.of(Installation.class.getProtectionDomain().getCodeSource().getLocation().toURI());
      return Optional.ofNullable(code.getParent())
          .filter(directory -> directory.endsWith("lib"))
          .map(lib -> lib.resolveSibling(JAR))
          .filter(Files::exists);
    } catch (URISyntaxException e) {
      throw new IllegalStateException(e);
    }
  }

  /**
   * The directory with {@code cluster.conf} and {@code application.conf}; null if there is no
   * {@link #jar}.
   */
  public static @Nullable Path home() {
    return jar()
        .map(Path::getParent)
        .map(
            built ->
                built.endsWith("target") && Files.exists(built.resolveSibling("pom.xml"))
                    ? built.getParent()
                    : built)
        .orElse(null);
  }

  /**
   * Whether the program was built after a file was written. Every build fills {@code lib} again.
   */
  public static boolean isNewerThan(Path file) {
    return jar()
        .filter(
            jar -> jar.resolveSibling("lib").toFile().lastModified() > file.toFile().lastModified())
        .isPresent();
  }
}
