package synod.cli.io;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import java.util.List;
import org.junit.jupiter.api.Test;

/** Tests that a printed key can be given back to a command. */
class TextTest {
  @Test
  void printedBytesAreReadBackUnchanged() {
    for (int i = 0; i < 256; i++) {
      for (byte[] key : List.of(new byte[] {'\\', (byte) i, 'n'}, Text.utf8("€" + (char) i))) {
        assertThat(Text.unescaped("--after", Text.printable(key))).isEqualTo(key);
      }
    }
  }

  @Test
  void aPrintedWordIsNotTakenForAnOption() {
    assertThat(Text.printableWord(Text.utf8("--json"))).isEqualTo("'\\x2d-json'");
  }

  @Test
  void anUnknownEscapeIsRefused() {
    assertThatThrownBy(() -> Text.unescaped("--after", "a\\x1"))
        .hasMessageStartingWith("--after has an unknown escape");
  }
}
