package synod.repositorytests;

import static org.assertj.core.api.Assertions.assertThat;

import java.io.IOException;
import java.nio.charset.StandardCharsets;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.List;
import java.util.Locale;
import java.util.regex.MatchResult;
import java.util.regex.Pattern;
import java.util.stream.Stream;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.MethodSource;
import org.junit.jupiter.params.provider.ValueSource;
import synod.testsupport.Repository;

/**
 * Checks that the documents link only to files, headings and methods that exist, and that they
 * quote code verbatim.
 */
class DocumentLinksTest {

  private static final Pattern BLOCK = Pattern.compile("(?ms)^```.*?^```$");
  private static final Pattern CODE_BLOCK = Pattern.compile("(?ms)^```java\n(.*?)^```$");
  private static final Pattern CODE = Pattern.compile("`[^`\n]*`");
  private static final Pattern LINK = Pattern.compile("\\]\\(([^)\\s#]*)(?:#([^)\\s]*))?\\)");

  private static final Pattern IMAGE = Pattern.compile("<img src=\"([^\":]+)\"");

  /** Matches a method name that is linked to its source file. */
  private static final Pattern METHOD =
      Pattern.compile("\\[`(\\w+)\\.(?!java`)(\\w+)`\\]\\(([^)]*/(\\w+)\\.java)\\)");

  private static final Pattern HEADING = Pattern.compile("(?m)^#+ (.*)$");

  /** Matches a document's path from the root, with the heading before it or the anchor after it. */
  private static final Pattern MENTION =
      Pattern.compile(
          "(?:\"([A-Z][^\"\\\\\n]+)\\\\?\" in )?(?<![\\w/.-])(docs/[\\w/.-]*\\w)(?:#([\\w-]+))?");

  static List<Path> documents() throws IOException {
    try (Stream<Path> top = Files.list(Repository.ROOT);
        Stream<Path> docs = Files.walk(Repository.path("docs"))) {
      return Stream.concat(top, docs)
          .filter(file -> file.toString().endsWith(".md"))
          .sorted()
          .toList();
    }
  }

  @ParameterizedTest
  @MethodSource("documents")
  void everyLinkLeadsSomewhere(Path document) throws IOException {
    checkLinks(document);
  }

  static void checkLinks(Path document) throws IOException {
    String text = CODE.matcher(withoutBlocks(document)).replaceAll("");
    for (MatchResult link : LINK.matcher(text).results().toList()) {
      String target = link.group(1);
      if (target.contains(":")) {
        continue; // external link
      }
      Path file = target.isEmpty() ? document : document.resolveSibling(target).normalize();
      assertThat(file).exists();
      if (link.group(2) != null) {
        assertThat(anchors(file)).as("headings of %s", file).contains(link.group(2));
      }
    }
    IMAGE
        .matcher(text)
        .results()
        .forEach(image -> assertThat(document.resolveSibling(image.group(1))).exists());
  }

  /** Messages, help texts, alerts, scripts, comments and the site name documents by their paths. */
  @Test
  void everyDocumentThatAnotherFileNamesExists() throws IOException {
    List<Path> files = new ArrayList<>();
    for (String place :
        List.of("src", "scripts", "examples", "docs", "application.conf", "cluster.conf")) {
      try (Stream<Path> all = Files.walk(Repository.path(place))) {
        all.filter(Files::isRegularFile)
            .filter(file -> !Repository.ROOT.relativize(file).toString().contains("/target/"))
            .forEach(files::add);
      }
    }
    int mentions = 0;
    for (Path file : files) {
      String text = Files.readString(file, StandardCharsets.ISO_8859_1);
      if (!text.contains("docs/")) {
        continue;
      }
      for (MatchResult mention : MENTION.matcher(text).results().toList()) {
        mentions++;
        Path document = Repository.path(mention.group(2));
        assertThat(document).as("named in %s", file).exists();
        String heading = mention.group(1) == null ? mention.group(3) : anchor(mention.group(1));
        if (heading != null) {
          assertThat(anchors(document)).as("%s, named in %s", document, file).contains(heading);
        }
      }
    }
    assertThat(mentions).isPositive();
  }

  @ParameterizedTest
  @MethodSource("documents")
  void everyLinkedMethodIsInItsFile(Path document) throws IOException {
    for (MatchResult link : METHOD.matcher(withoutBlocks(document)).results().toList()) {
      assertThat(link.group(1)).isEqualTo(link.group(4));
      assertThat(Files.readString(document.resolveSibling(link.group(3))))
          .containsPattern("(?m)^  [\\w@][^=;]* " + link.group(2) + "\\(");
    }
  }

  /**
   * Checks that each code block appears in the source file that the nearest preceding link points
   * to.
   */
  @ParameterizedTest
  @ValueSource(strings = {"README.md", "docs/learn/paxos.md"})
  void codeIsQuotedAsItAppearsInItsFile(String name) throws IOException {
    Path document = Repository.path(name);
    String text = Files.readString(document);
    List<MatchResult> blocks = CODE_BLOCK.matcher(text).results().toList();
    assertThat(blocks).isNotEmpty();
    for (MatchResult block : blocks) {
      String before = text.substring(0, block.start());
      String file = before.substring(before.lastIndexOf("](", before.lastIndexOf(".java)")) + 2);
      assertThat(Files.readString(document.resolveSibling(file.substring(0, file.indexOf(')')))))
          .contains(block.group(1));
    }
  }

  /** The anchors that Markdown renderers generate for the headings. */
  private static List<String> anchors(Path file) throws IOException {
    return HEADING
        .matcher(withoutBlocks(file))
        .results()
        .map(heading -> anchor(heading.group(1)))
        .toList();
  }

  private static String anchor(String heading) {
    return heading
        .strip()
        .toLowerCase(Locale.ROOT)
        .replaceAll("[^\\p{L}\\p{N} _-]", "")
        .replace(' ', '-');
  }

  private static String withoutBlocks(Path file) throws IOException {
    return BLOCK.matcher(Files.readString(file)).replaceAll("");
  }
}
