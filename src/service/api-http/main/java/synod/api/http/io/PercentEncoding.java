package synod.api.http.io;

import io.netty.handler.codec.http.QueryStringDecoder;
import java.net.URLEncoder;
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
    String form =
        URLEncoder.encode(
            new String(bytes, StandardCharsets.ISO_8859_1), StandardCharsets.ISO_8859_1);
    // A form encodes these three characters differently from RFC 3986.
    return form.replace("+", "%20").replace("*", "%2A").replace("%7E", "~");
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
    if (!StandardCharsets.US_ASCII.newEncoder().canEncode(encoded)) {
      throw Problem.invalid("the URL holds a character that must be percent-encoded");
    }
    try {
      // ISO 8859-1 maps each byte to one character, so that any bytes survive.
      String form = plusIsSpace ? encoded : encoded.replace("+", "%2B");
      return QueryStringDecoder.decodeComponent(form, StandardCharsets.ISO_8859_1)
          .getBytes(StandardCharsets.ISO_8859_1);
    } catch (IllegalArgumentException e) {
      throw Problem.invalid("bad percent-encoding in the URL");
    }
  }

  /** Whether two hexadecimal digits follow the percent sign at this index. */
  static boolean isOctet(String encoded, int at) {
    return at + 2 < encoded.length()
        && HexFormat.isHexDigit(encoded.charAt(at + 1))
        && HexFormat.isHexDigit(encoded.charAt(at + 2));
  }
}
