package synod.testsupport;

import java.io.IOException;
import java.io.UncheckedIOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.List;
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

  /** Returns the directories of all Maven modules, which are {@code src/GROUP/NAME}. */
  public static List<Path> modules() {
    try (Stream<Path> files = Files.walk(path("src"), 2)) {
      return files.filter(each -> Files.exists(each.resolve("pom.xml"))).sorted().toList();
    } catch (IOException e) {
      throw new UncheckedIOException(e);
    }
  }

  /** Returns the directory of the module with this name, such as {@code paxos}. */
  public static Path module(String name) {
    return modules().stream().filter(module -> module.endsWith(name)).findFirst().orElseThrow();
  }
}
