package synod.client;

import static java.nio.charset.StandardCharsets.UTF_8;

import java.nio.ByteBuffer;
import java.util.Objects;

/**
 * Converts values of a type to bytes and back, for {@link TypedKeys}. Implementations must be
 * thread-safe. They may throw any exception, which callers receive as the cause of a {@link
 * synod.client.exception.BadValueException}.
 *
 * @param <T> the type of the values
 */
public interface ValueCodec<T> {
  /**
   * A function that may throw a checked exception, as Jackson's methods do.
   *
   * @param <A> the type of the argument
   * @param <R> the type of the result
   */
  @FunctionalInterface
  interface Conversion<A, R> {
    /** Returns the converted value; never null. */
    R apply(A value) throws Exception;
  }

  /** Returns the bytes to store for a value. */
  byte[] encode(T value) throws Exception;

  /** Returns the value that the bytes represent; never null. */
  T decode(byte[] bytes) throws Exception;

  /** Returns a codec that stores values as UTF-8 text, such as JSON. Other bytes are bad values. */
  static <T> ValueCodec<T> ofText(Conversion<T, String> format, Conversion<String, T> parse) {
    Objects.requireNonNull(format, "format");
    Objects.requireNonNull(parse, "parse");
    return new ValueCodec<>() {
      @Override
      public byte[] encode(T value) throws Exception {
        return format.apply(value).getBytes(UTF_8);
      }

      @Override
      public T decode(byte[] bytes) throws Exception {
        return parse.apply(UTF_8.newDecoder().decode(ByteBuffer.wrap(bytes)).toString());
      }
    };
  }
}
