package synod.cli.transfer.format;

import synod.cli.io.Text;

/**
 * A key and its value. The arrays are shared and must not be modified.
 *
 * @param line the line of the file on which the row begins; 0 if it comes from the store
 */
public record Row(long line, byte[] key, byte[] value) {
  /** Encodes text in which an escape may have produced half of a surrogate pair. */
  static byte[] utf8(long line, String text) {
    for (int at = 0; at < text.length(); at++) {
      if (Character.isSurrogate(text.charAt(at)) && text.codePointAt(at++) <= Character.MAX_VALUE) {
        throw new BadInputException(line, "a \\u escape is only half of a character");
      }
    }
    return Text.utf8(text);
  }
}
