package synod.testsupport;

import java.nio.file.Files;
import java.nio.file.Path;
import java.util.Objects;
import java.util.stream.Stream;

/** Finds the files of the source tree, from any working directory within it. */
public final class Repository {
  public static final Path ROOT =
      Stream.iterate(Path.of("").toAbsolutePath(), Objects::nonNull, Path::getParent)
          .filter(directory -> Files.exists(directory.resolve("mvnw")))
          .findFirst()
          .orElseThrow(() -> new IllegalStateException("run the tests within Synod's source tree"));

  private Repository() {}

  /** Returns the absolute form of a path that starts at the root. */
  public static Path path(String first, String... more) {
    return ROOT.resolve(Path.of(first, more));
  }
}
