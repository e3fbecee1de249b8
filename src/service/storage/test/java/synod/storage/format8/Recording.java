package synod.storage.format8;

import static java.util.Objects.requireNonNull;

import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.List;
import java.util.zip.ZipEntry;
import java.util.zip.ZipInputStream;

/**
 * The data directories that three nodes of format 8 left behind when they were killed, n1 two
 * epochs before the others, and a backup of their cluster. {@code scripts/dev/record-format-8} has
 * recorded them, and shows what they contain.
 */
public final class Recording {
  public static final List<String> NODES = List.of("n1", "n2", "n3");

  private Recording() {}

  /** Creates the directories of the {@link #NODES}, and {@code backup.db}, in a directory. */
  public static void unpack(Path directory) throws IOException {
    try (ZipInputStream zip =
        new ZipInputStream(requireNonNull(Recording.class.getResourceAsStream("cluster.zip")))) {
      for (ZipEntry entry = zip.getNextEntry(); entry != null; entry = zip.getNextEntry()) {
        if (entry.isDirectory()) {
          Files.createDirectories(directory.resolve(entry.getName()));
        } else {
          Files.copy(zip, directory.resolve(entry.getName()));
        }
      }
    }
  }

  /** The highest N for which a put of N to the key {@code load/N} was acknowledged. */
  public static int acknowledged(Path directory) throws IOException {
    return Integer.parseInt(Files.readString(directory.resolve("acknowledged")).strip());
  }
}
