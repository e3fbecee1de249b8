package synod.api.etcd.rpc;

import static java.nio.charset.StandardCharsets.UTF_8;

import com.fasterxml.jackson.core.Base64Variant;
import com.fasterxml.jackson.core.Base64Variants;
import com.fasterxml.jackson.core.JsonParser;
import com.google.protobuf.ByteString;
import java.io.IOException;
import java.io.Reader;
import java.nio.ByteBuffer;
import java.nio.CharBuffer;
import java.nio.charset.CharsetDecoder;
import java.nio.charset.CodingErrorAction;

/**
 * The characters of a JSON request, for one parser. Jackson can decode base64 without buffering the
 * text, but only in one alphabet, so this reader translates the URL-safe alphabet for it.
 *
 * <p>Invariant: no read continues past a quotation mark. When the parser reports a string, it has
 * therefore received none of the string's characters yet.
 */
final class JsonText extends Reader {
  private static final Base64Variant BASE64 = Base64Variants.MIME_NO_LINEFEEDS.withPaddingAllowed();

  private final CharsetDecoder decoder =
      UTF_8.newDecoder().onMalformedInput(CodingErrorAction.REPLACE);

  /** The limit of this buffer is just after the next quotation mark. */
  private final ByteBuffer utf8;

  private boolean isInBase64;

  /**
   * @param json the request, which is neither copied nor modified
   */
  JsonText(ByteBuffer json) {
    utf8 = json.slice().limit(0);
  }

  /** Decodes the parser's current string, which is in standard or URL-safe base64. */
  ByteString bytes(JsonParser from) throws IOException {
    ByteString.Output bytes = ByteString.newOutput();
    isInBase64 = true;
    from.readBinaryValue(BASE64, bytes);
    isInBase64 = false;
    return bytes.toByteString();
  }

  @Override
  public int read(char[] to, int offset, int length) {
    if (utf8.position() == utf8.capacity()) {
      return -1;
    } else if (!utf8.hasRemaining()) {
      extendPastQuote();
    }
    CharBuffer text = CharBuffer.wrap(to, offset, length);
    decoder.decode(utf8, text, true);
    for (int i = offset; isInBase64 && i < text.position(); i++) {
      to[i] = to[i] == '-' ? '+' : to[i] == '_' ? '/' : to[i];
    }
    return text.position() - offset;
  }

  private void extendPastQuote() {
    utf8.limit(utf8.capacity());
    for (int i = utf8.position(); i < utf8.limit(); i++) {
      if (utf8.get(i) == '"') {
        utf8.limit(i + 1);
      }
    }
  }

  @Override
  public void close() {}
}
