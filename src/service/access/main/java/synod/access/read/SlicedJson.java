package synod.access.read;

import com.fasterxml.jackson.core.JsonFactory;
import com.fasterxml.jackson.core.JsonGenerator;
import com.fasterxml.jackson.core.util.ByteArrayBuilder;
import java.io.IOException;
import java.io.OutputStream;
import java.io.UncheckedIOException;

/** One JSON document that is written in slices. Only small buffers are retained between slices. */
public final class SlicedJson {
  private final JsonGenerator generator;
  private ByteArrayBuilder slice = new ByteArrayBuilder(0);

  /** Writes a part of a document. */
  public interface Part {
    void writeTo(JsonGenerator json) throws IOException;
  }

  public SlicedJson(JsonFactory factory) {
    OutputStream current =
        new OutputStream() {
          @Override
          public void write(int oneByte) {
            slice.write(oneByte);
          }

          @Override
          public void write(byte[] bytes, int offset, int length) {
            slice.write(bytes, offset, length);
          }
        };
    try {
      generator = factory.createGenerator(current);
    } catch (IOException e) {
      throw new UncheckedIOException(e);
    }
  }

  /** Returns the length of the base64 encoding of the given number of bytes. */
  public static long base64Length(long bytes) {
    return (bytes + 2) / 3 * 4;
  }

  /** Returns the bytes of the next part. */
  public byte[] slice(boolean isLast, Part part) {
    slice = new ByteArrayBuilder();
    try {
      part.writeTo(generator);
      if (isLast) {
        generator.close();
      } else {
        generator.flush();
      }
      return slice.toByteArray();
    } catch (IOException e) {
      throw new UncheckedIOException(e);
    } finally {
      slice = new ByteArrayBuilder(0);
    }
  }
}
