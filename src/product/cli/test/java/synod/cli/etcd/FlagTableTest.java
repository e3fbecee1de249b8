package synod.cli.etcd;

import static org.assertj.core.api.Assertions.assertThat;

import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.List;
import java.util.stream.Collectors;
import java.util.stream.Stream;
import org.junit.jupiter.api.Test;
import synod.cli.etcd.FlagTable.Flag;
import synod.cli.etcd.FlagTable.Support;
import synod.testsupport.Repository;

class FlagTableTest {
  private static final Path DOCUMENT = Repository.path("docs/reference/etcd-flags.md");

  /** With UPDATE_DOCS=1 in the environment, this test first rewrites the document's tables. */
  @Test
  void theDocumentHasTheGeneratedTables() throws IOException {
    String text = Files.readString(DOCUMENT);
    String expected =
        text.substring(0, text.indexOf("\n## Supported"))
            + table(Support.SUPPORTED, "Supported", "Meaning")
            + ignored()
            + table(Support.REFUSED, "Refused", "Alternative");
    if (System.getenv("UPDATE_DOCS") != null) {
      Files.writeString(DOCUMENT, expected);
    }
    assertThat(DOCUMENT).as("run this test with UPDATE_DOCS=1").content().isEqualTo(expected);
  }

  private static String table(Support support, String heading, String column) {
    return FlagTable.ROWS.stream()
        .filter(row -> row.get(0).support() == support)
        .map(row -> "| " + names(row) + " | " + row.get(0).description() + " |\n")
        .collect(
            Collectors.joining(
                "", "\n## " + heading + "\n\n| Flags | " + column + " |\n| --- | --- |\n", ""));
  }

  private static String ignored() {
    return FlagTable.ROWS.stream()
        .filter(row -> row.get(0).support() == Support.IGNORED)
        .map(row -> "- " + names(row) + "\n")
        .collect(
            Collectors.joining(
                "", "\n## Ignored with a warning\n\nThe warning gives the reason.\n\n", ""));
  }

  private static String names(List<Flag> row) {
    return row.stream()
        .map(flag -> "`--" + flag.spelling() + shownValue(flag) + "`")
        .collect(Collectors.joining(", "));
  }

  private static String shownValue(Flag flag) {
    return flag.isSwitch() && flag.neutral().equals("true") ? "=false" : "";
  }

  @Test
  void noFlagIsListedTwice() {
    assertThat(flags().map(Flag::name)).doesNotHaveDuplicates();
  }

  @Test
  void theCodeReadsEverySupportedFlag() throws IOException {
    StringBuilder code = new StringBuilder();
    for (String directory : List.of("etcd", "node")) {
      try (Stream<Path> files =
          Files.list(Repository.path("src/product/cli/main/java/synod/cli", directory))) {
        for (Path file : files.toList()) {
          code.append(Files.readString(file));
        }
      }
    }
    assertThat(flags().filter(flag -> flag.support() == Support.SUPPORTED).map(Flag::name))
        .filteredOn(name -> code.indexOf('"' + name + '"') < 0)
        .isEmpty();
  }

  @Test
  void theHelpListsOnlySupportedFlags() {
    assertThat(FlagTable.help())
        .contains("  --data-dir DIR\n      The data directory (default NAME.etcd).\n")
        .doesNotContain("--wal-dir");
  }

  private static Stream<Flag> flags() {
    return FlagTable.ROWS.stream().flatMap(List::stream);
  }
}
