package synod.cli.io;

import static org.assertj.core.api.Assertions.assertThat;

import org.junit.jupiter.api.Test;

class WordWrapTest {
  @Test
  void aLineBreaksBetweenWordsAndKeepsItsIndent() {
    assertThat(WordWrap.fit("one two $three four\n\n    five six seven", 14).lines())
        .containsExactly("one two $three", "  four", "", "    five six", "    seven");
  }

  @Test
  void aQuotedCommandStaysInOnePieceIfItFitsALine() {
    String advice = "then run \"synod member list\".";

    assertThat(WordWrap.fit(advice, 24).lines())
        .containsExactly("then run", "  \"synod member list\".");
    assertThat(WordWrap.fit(advice, 16).lines())
        .containsExactly("then run \"synod", "  member list\".");
  }

  @Test
  void aWordThatIsLongerThanALineStaysWhole() {
    String word = "x".repeat(100_000);

    assertThat(WordWrap.fit(word + " a " + word, 10).lines())
        .containsExactly(word, "  a", "  " + word);
  }
}
