package synod.cli.differential;

import static org.assertj.core.api.Assertions.assertThat;

import java.io.IOException;
import java.nio.file.Files;
import java.util.List;
import java.util.regex.Pattern;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;
import synod.testsupport.Repository;

/** Checks that the documentation lists exactly the differences from etcd that the tests allow. */
class DifferencesDocTest {
  private static final Pattern ITEM = Pattern.compile("(?m)^- (.*(?:\n  .*)*)");

  @ParameterizedTest
  @CsvSource({"accepted, ## What differs from etcd", "known, ### Known failures"})
  void theDocumentHasTheListedTexts(String kind, String heading) throws IOException {
    String[] parts =
        Files.readString(Repository.path("docs/reference/etcd.md")).split("\n" + heading + "\n");
    String section = parts.length == 1 ? "" : parts[1].split("\n(## |### Known failures)")[0];
    List<String> documented =
        ITEM.matcher(section).results().map(item -> item.group(1).replace("\n  ", " ")).toList();

    assertThat(documented)
        .as("\"%s\" in docs/reference/etcd.md, compared with %s", heading, ListedDifference.FILE)
        .containsExactlyInAnyOrderElementsOf(
            ListedDifference.all().stream()
                .filter(entry -> entry.kind().equals(kind))
                .map(ListedDifference::text)
                .toList());
  }

  @Test
  void everyEntryHasItsOwnNameAKindAndAReason() {
    assertThat(ListedDifference.all())
        .allSatisfy(entry -> assertThat(entry.kind()).isIn("accepted", "known", "tests"))
        .allSatisfy(entry -> assertThat(entry.text()).isNotEmpty())
        .map(ListedDifference::name)
        .isNotEmpty()
        .doesNotHaveDuplicates();
  }
}
