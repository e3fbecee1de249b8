package synod.platform.text;

/** The invisible character with which some editors begin a text file. */
public final class ByteOrderMark {
  private ByteOrderMark() {}

  /** Returns the text without a leading byte order mark. */
  public static String strip(String text) {
    return text.startsWith("\uFEFF") ? text.substring(1) : text;
  }
}
