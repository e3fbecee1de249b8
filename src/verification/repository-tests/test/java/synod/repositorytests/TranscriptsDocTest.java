package synod.repositorytests;

import static org.assertj.core.api.Assertions.assertThat;

import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.regex.Matcher;
import java.util.regex.Pattern;
import org.junit.jupiter.api.Test;
import synod.testsupport.Repository;

/**
 * Checks that the worked examples of the membership protocol equal the transcripts that they quote.
 * With {@code -Drewrite=true}, the test copies the transcripts into the document instead.
 */
class TranscriptsDocTest {
  private static final Path DOCUMENT = Repository.path("docs/internals/membership.md");

  /** Matches a block of text, and the link to a transcript that ends the paragraph before it. */
  private static final Pattern QUOTATION =
      Pattern.compile("(?s)(\\]\\((?<file>[^)]+\\.txt)\\):\n\n```text\n).*?(?=```)");

  @Test
  void theExamplesEqualTheirTranscripts() throws IOException {
    String text = Files.readString(DOCUMENT);
    assertThat(QUOTATION.matcher(text).results())
        .as("each block of text follows a link to its transcript and a colon")
        .isNotEmpty()
        .hasSize(text.split("```text", -1).length - 1);

    StringBuilder expected = new StringBuilder();
    Matcher quotation = QUOTATION.matcher(text);
    while (quotation.find()) {
      String transcript = Files.readString(DOCUMENT.resolveSibling(quotation.group("file")));
      quotation.appendReplacement(expected, "$1" + Matcher.quoteReplacement(transcript));
    }
    quotation.appendTail(expected);

    if (Boolean.getBoolean("rewrite")) {
      Files.writeString(DOCUMENT, expected);
    }
    assertThat(DOCUMENT)
        .as("%s is out of date: run this test with -Drewrite=true", DOCUMENT)
        .hasContent(expected.toString());
  }
}
