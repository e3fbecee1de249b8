package synod.storage;

import java.io.IOException;
import java.io.RandomAccessFile;
import java.io.UncheckedIOException;
import java.nio.charset.StandardCharsets;
import java.nio.file.FileVisitResult;
import java.nio.file.Files;
import java.nio.file.NoSuchFileException;
import java.nio.file.Path;
import java.nio.file.SimpleFileVisitor;
import java.nio.file.attribute.BasicFileAttributes;
import java.util.List;
import java.util.Map;
import java.util.TreeMap;
import java.util.stream.Stream;
import synod.storage.file.Identity;

/** Directory operations with which tests bypass the storage layer. */
public final class Directories {
  private Directories() {}

  /**
   * Copies a directory, including open databases, as if the process had crashed now. If a database
   * merges files during the copy, the copy is repeated, because a crash captures a single moment.
   * The copy replaces the target's contents.
   */
  public static Path copy(Path source, Path target) {
    try {
      Map<String, Long> before = null;
      for (Map<String, Long> now = sizes(source); !now.equals(before); now = sizes(source)) {
        before = now;
        delete(target);
        Files.createDirectory(target);
        for (String file : now.keySet()) {
          copyIfThere(source.resolve(file), target.resolve(file));
        }
      }
      return target;
    } catch (IOException e) {
      throw new UncheckedIOException(e);
    }
  }

  private static void copyIfThere(Path source, Path target) throws IOException {
    try {
      Files.copy(source, target);
    } catch (NoSuchFileException e) {
      // The file was deleted, so the next listing will not contain it either.
      Files.deleteIfExists(target);
    }
  }

  /**
   * Returns the sizes of all files and directories under a directory, by relative path. A directory
   * precedes its contents.
   */
  private static Map<String, Long> sizes(Path directory) throws IOException {
    Map<String, Long> sizes = new TreeMap<>();
    Files.walkFileTree(
        directory,
        new SimpleFileVisitor<>() {
          @Override
          public FileVisitResult preVisitDirectory(Path path, BasicFileAttributes attributes) {
            if (!path.equals(directory)) {
              sizes.put(directory.relativize(path).toString(), 0L);
            }
            return FileVisitResult.CONTINUE;
          }

          @Override
          public FileVisitResult visitFile(Path path, BasicFileAttributes attributes) {
            sizes.put(directory.relativize(path).toString(), attributes.size());
            return FileVisitResult.CONTINUE;
          }

          @Override
          public FileVisitResult visitFileFailed(Path path, IOException vanished) {
            return FileVisitResult.CONTINUE;
          }
        });
    return sizes;
  }

  public static void delete(Path directory) {
    if (!Files.exists(directory)) {
      return;
    }
    try (Stream<Path> files = Files.walk(directory)) {
      for (Path file : files.sorted((a, b) -> b.compareTo(a)).toList()) {
        Files.delete(file);
      }
    } catch (IOException e) {
      throw new UncheckedIOException(e);
    }
  }

  /** Returns the files whose names match the pattern, sorted by name. */
  public static List<Path> files(Path directory, String name) {
    try (Stream<Path> files = Files.list(directory)) {
      return files.filter(file -> file.getFileName().toString().matches(name)).sorted().toList();
    } catch (IOException e) {
      throw new UncheckedIOException(e);
    }
  }

  public static Path only(Path directory, String name) {
    List<Path> files = files(directory, name);
    if (files.size() != 1) {
      throw new AssertionError("expected one " + name + " in " + directory + ": " + files);
    }
    return files.get(0);
  }

  /**
   * Flips one bit of a text in place, in each file that contains it.
   *
   * @return the number of changed files
   */
  public static int flip(Path directory, String name, String text) {
    int changed = 0;
    for (Path file : files(directory, name)) {
      int at = new String(read(file), StandardCharsets.ISO_8859_1).indexOf(text);
      if (at >= 0) {
        try (RandomAccessFile open = new RandomAccessFile(file.toFile(), "rw")) {
          open.seek(at);
          open.write(text.charAt(0) ^ 1);
        } catch (IOException e) {
          throw new UncheckedIOException(e);
        }
        changed++;
      }
    }
    return changed;
  }

  public static byte[] read(Path file) {
    try {
      return Files.readAllBytes(file);
    } catch (IOException e) {
      throw new UncheckedIOException(e);
    }
  }

  public static void write(Path file, byte[] content) {
    try {
      Files.write(file, content);
    } catch (IOException e) {
      throw new UncheckedIOException(e);
    }
  }

  /**
   * Makes the copied data directories below a path look like images, which no node can recognize.
   */
  public static void disguiseCopies(Path tree) throws IOException {
    try (Stream<Path> files = Files.walk(tree, 2)) {
      for (Path file : files.filter(each -> each.endsWith(Identity.FILE)).toList()) {
        Identity identity = Identity.read(file.getParent());
        identity.save(identity.membership().withCopy(false));
      }
    }
  }
}
