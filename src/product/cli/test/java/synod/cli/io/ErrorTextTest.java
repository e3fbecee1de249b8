package synod.cli.io;

import static org.assertj.core.api.Assertions.assertThat;

import org.junit.jupiter.api.Test;

class ErrorTextTest {
  @Test
  void adviceFollowsOnFurtherLines() {
    assertThat(ErrorText.of("n1 is down (a; b). Run \"x; $y\"; then wait 0.5 s").lines())
        .containsExactly("synod: n1 is down (a; b).", "  Run \"x; $y\";", "  then wait 0.5 s");
  }

  @Test
  void theDetailsOfALongSentenceGetTheirOwnLine() {
    String details = "(" + "n1: no answer; ".repeat(8) + ")";
    assertThat(ErrorText.of("the request was not served " + details).lines())
        .containsExactly("synod: the request was not served", "  " + details);
  }

  @Test
  void invisibleCharactersAreShown() {
    assertThat(ErrorText.of("no command put\u00a0é\u200b\r"))
        .isEqualTo("synod: no command put<U+00A0>é<U+200B><U+000D>");
  }
}
