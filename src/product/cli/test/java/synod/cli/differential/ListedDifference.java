package synod.cli.differential;

import java.io.IOException;
import java.io.UncheckedIOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.List;
import java.util.regex.Pattern;
import synod.testsupport.Repository;

/**
 * An entry in the list of differences from etcd.
 *
 * @param kind "accepted", "known" or "tests"
 * @param text the description, on one line
 */
record ListedDifference(String name, String kind, String text) {
  static final Path FILE = Repository.path("src/service/server/test/etcd/differences.txt");

  private static final Pattern ENTRY = Pattern.compile("(?m)^\\[(\\S+)] (.*)\n((?:> .*\n)*)");

  static List<ListedDifference> all() {
    try {
      return ENTRY
          .matcher(Files.readString(FILE))
          .results()
          .map(
              entry ->
                  new ListedDifference(
                      entry.group(1),
                      entry.group(2),
                      entry.group(3).replaceAll("(^|\n)> ", " ").strip()))
          .toList();
    } catch (IOException e) {
      throw new UncheckedIOException(e);
    }
  }
}
