package synod.http.io;

import java.io.ByteArrayOutputStream;
import java.nio.ByteBuffer;
import java.nio.charset.CharacterCodingException;
import java.nio.charset.StandardCharsets;
import java.util.HexFormat;
import org.jspecify.annotations.Nullable;

/**
 * Percent-encoding of bytes in URLs. Keys are bytes, not text, so {@code %00}, {@code %2F} and
 * {@code %FF} are decoded to the raw bytes.
 */
public final class PercentEncoding {
  private static final HexFormat HEX = HexFormat.of().withUpperCase();

  private PercentEncoding() {}

  /** Decodes a path segment, where {@code +} is a literal plus sign. */
  public static byte[] decodePath(String encoded) {
    return decode(encoded, false);
  }

  /** Decodes a query parameter, where {@code +} is a space, as in forms and most libraries. */
  static byte[] decodeQuery(String encoded) {
    return decode(encoded, true);
  }

  /** Encodes bytes in a form that is valid in both paths and query parameters. */
  public static String encode(byte[] bytes) {
    StringBuilder encoded = new StringBuilder(bytes.length + 16);
    for (byte b : bytes) {
      if (isUnreserved(b)) {
        encoded.append((char) b);
      } else {
        HEX.toHexDigits(encoded.append('%'), b);
      }
    }
    return encoded.toString();
  }

  /** Decodes UTF-8; null if the bytes aren't valid. */
  public static @Nullable String text(byte[] bytes) {
    try {
      return StandardCharsets.UTF_8.newDecoder().decode(ByteBuffer.wrap(bytes)).toString();
    } catch (CharacterCodingException e) {
      return null;
    }
  }

  private static byte[] decode(String encoded, boolean plusIsSpace) {
    ByteArrayOutputStream bytes = new ByteArrayOutputStream(encoded.length());
    for (int at = 0; at < encoded.length(); at++) {
      char c = encoded.charAt(at);
      if (c == '%') {
        bytes.write(octet(encoded, at));
        at += 2;
      } else if (c > 127) {
        throw Problem.invalid("the URL holds a character that must be percent-encoded: " + c);
      } else {
        bytes.write(c == '+' && plusIsSpace ? ' ' : c);
      }
    }
    return bytes.toByteArray();
  }

  /** Whether two hexadecimal digits follow the percent sign at this index. */
  static boolean isOctet(String encoded, int at) {
    return at + 2 < encoded.length()
        && HexFormat.isHexDigit(encoded.charAt(at + 1))
        && HexFormat.isHexDigit(encoded.charAt(at + 2));
  }

  private static int octet(String encoded, int at) {
    if (!isOctet(encoded, at)) {
      throw Problem.invalid(
          "bad percent-encoding in the URL: "
              + encoded.substring(at, Math.min(at + 3, encoded.length())));
    }
    return HexFormat.fromHexDigits(encoded, at + 1, at + 3);
  }

  private static boolean isUnreserved(byte b) {
    return b >= 'a' && b <= 'z'
        || b >= 'A' && b <= 'Z'
        || b >= '0' && b <= '9'
        || b == '-'
        || b == '.'
        || b == '_'
        || b == '~';
  }
}
