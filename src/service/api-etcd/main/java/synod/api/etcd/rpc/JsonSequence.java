package synod.api.etcd.rpc;

import java.nio.ByteBuffer;

/**
 * Finds the end of each JSON object in the body of one stream, without parsing it. Each byte is
 * examined once, however slowly the object arrives. The parser later rejects invalid objects.
 */
final class JsonSequence {
  private int scanned;
  private int depth;
  private boolean isInString;

  /** Returns the number of whitespace bytes at the start. */
  static int whitespace(ByteBuffer arrived) {
    int length = 0;
    while (length < arrived.limit() && " \t\r\n".indexOf(arrived.get(length)) >= 0) {
      length++;
    }
    return length;
  }

  /**
   * Returns the length of the first object, or {@link Format#NONE} if it is incomplete. Any other
   * text counts as complete, so that it is rejected at once.
   *
   * @param arrived must begin with the same bytes as in the previous call, if that returned NONE
   */
  int firstLength(ByteBuffer arrived) {
    if (arrived.limit() > 0 && arrived.get(0) != '{') {
      return arrived.limit();
    }
    while (scanned < arrived.limit()) {
      byte next = arrived.get(scanned++);
      if (next == '"') {
        isInString = !isInString;
      } else if (isInString) {
        scanned += next == '\\' ? 1 : 0;
      } else if (next == '{') {
        depth++;
      } else if (next == '}' && --depth == 0) {
        int length = scanned;
        scanned = 0;
        return length;
      }
    }
    return Format.NONE;
  }
}
