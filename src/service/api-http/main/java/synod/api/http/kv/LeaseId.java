package synod.api.http.kv;

import synod.api.http.io.Problem;

/**
 * Formats and parses lease IDs as lower-case hexadecimal, the form used in lock keys and by {@code
 * etcdctl}.
 */
public final class LeaseId {
  private static final int DIGITS = 16;

  private LeaseId() {}

  static String text(long id) {
    return Long.toHexString(id);
  }

  /**
   * @param what the parameter's name in error messages
   * @throws Problem if the text is not a lease ID
   */
  public static long parse(String what, String text) {
    if (text.length() <= DIGITS && text.matches("[0-9a-f]+")) {
      long id = Long.parseUnsignedLong(text, 16);
      if (id > 0) {
        return id;
      }
    }
    throw Problem.invalid(
        what + " must be the id of a lease, in hexadecimal as in 694d7a1c3f2b, not " + text);
  }
}
