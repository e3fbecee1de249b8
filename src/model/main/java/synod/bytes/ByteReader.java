package synod.bytes;

import java.nio.charset.StandardCharsets;
import java.util.ArrayList;
import java.util.Arrays;
import java.util.List;
import java.util.function.Function;

/**
 * Reads what {@link ByteWriter} wrote. Strict: every method throws a {@link CodecException} if the
 * bytes are not what it expects, and nothing else; and it never allocates more than a small
 * multiple of the input's size. For one thread.
 */
public final class ByteReader {
  private final byte[] bytes;
  private final int end;
  private final int maxElements;
  private int position;
  private long elements;

  public ByteReader(byte[] bytes) {
    this(bytes, Integer.MAX_VALUE);
  }

  /**
   * @param maxElements limit on the elements of all lists together, nested lists included; each
   *     {@link #part} has the limit for itself
   */
  public ByteReader(byte[] bytes, int maxElements) {
    this(bytes, 0, bytes.length, maxElements);
  }

  private ByteReader(byte[] bytes, int from, int end, int maxElements) {
    this.maxElements = maxElements;
    this.bytes = bytes;
    this.position = from;
    this.end = end;
  }

  /** The number of bytes not read yet. */
  public int remaining() {
    return end - position;
  }

  /**
   * Reads the format version, the first byte of everything that is stored or sent.
   *
   * @param known the only format version that the caller can read
   * @param what names the thing in the error
   */
  public void version(int known, String what) {
    int found = oneByte();
    if (found != known) {
      throw new CodecException(
          what + " has format version " + found + "; this program reads version " + known);
    }
  }

  /**
   * The same where the caller can read all versions from one to another.
   *
   * @return the one that was found
   */
  public int version(int older, int newer, String what) {
    int found = oneByte();
    if (found < older || found > newer) {
      throw new CodecException(
          what
              + " has format version "
              + found
              + "; this program reads versions "
              + older
              + " to "
              + newer);
    }
    return found;
  }

  /** 0..255. */
  public int oneByte() {
    if (position == end) {
      throw malformed("the bytes end too early");
    }
    return bytes[position++] & 0xff;
  }

  /** The next byte, which is still to be read; -1 at the end. */
  public int next() {
    return position == end ? -1 : bytes[position] & 0xff;
  }

  public boolean bool() {
    int value = oneByte();
    if (value > 1) {
      throw malformed(value + " is neither 0 nor 1");
    }
    return value == 1;
  }

  /** Any long. */
  public long varint() {
    long value = 0;
    for (int shift = 0; ; shift += 7) {
      int next = oneByte();
      boolean tooLarge = shift == 63 && next > 1;
      boolean tooLong = shift > 0 && next == 0;
      if (tooLarge || tooLong) {
        throw malformed("not a number");
      }
      value |= (next & 0x7fL) << shift;
      if (next < 0x80) {
        return value;
      }
    }
  }

  /** A number from 0 to the largest int. */
  public int intVarint() {
    long value = varint();
    if (value < 0 || value > Integer.MAX_VALUE) {
      throw malformed(value + " is out of range");
    }
    return (int) value;
  }

  /** Length-prefixed bytes; a copy. */
  public byte[] bytes() {
    int length = length();
    position += length;
    return Arrays.copyOfRange(bytes, position - length, position);
  }

  /** Length-prefixed bytes, to be read in place. */
  public ByteReader part() {
    int length = length();
    position += length;
    return new ByteReader(bytes, position - length, position, maxElements);
  }

  /** The remaining bytes; a copy. */
  public byte[] rest() {
    int from = position;
    position = end;
    return Arrays.copyOfRange(bytes, from, end);
  }

  public String string() {
    byte[] utf8 = bytes();
    String text = new String(utf8, StandardCharsets.UTF_8);
    // Decoding replaces invalid sequences, so only valid bytes are encoded to the same again.
    if (!Arrays.equals(text.getBytes(StandardCharsets.UTF_8), utf8)) {
      throw malformed("not UTF-8");
    }
    return text;
  }

  /** Null if there is no value. */
  public <T> T optional(Function<ByteReader, ? extends T> read) {
    return bool() ? read.apply(this) : null;
  }

  /**
   * @param read reads at least one byte
   */
  public <T> List<T> list(Function<ByteReader, ? extends T> read) {
    int size = length();
    elements += size;
    if (elements > maxElements) {
      throw malformed("its lists have more than " + maxElements + " elements together");
    }
    // The list grows with what is read: nested lists can each announce all the remaining bytes.
    List<T> values = new ArrayList<>();
    for (int i = 0; i < size; i++) {
      values.add(read.apply(this));
    }
    return values;
  }

  /** Throws if any bytes remain. */
  public void end() {
    if (position != end) {
      throw malformed(remaining() + " bytes too many");
    }
  }

  /** An exception that says where in the bytes it went wrong. */
  public CodecException malformed(String problem) {
    return new CodecException("malformed bytes, at " + position + " of " + end + ": " + problem);
  }

  /** A number of bytes or of elements, each of which takes at least one byte. */
  private int length() {
    int length = intVarint();
    if (length > remaining()) {
      throw malformed("the bytes end too early");
    }
    return length;
  }
}
