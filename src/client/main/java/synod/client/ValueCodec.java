package synod.client;

import static java.nio.charset.StandardCharsets.UTF_8;

import java.util.function.Function;

/**
 * Converts values of a type to bytes and back, for {@link TypedKeys}. Implementations must be
 * thread-safe, and report invalid data with unchecked exceptions.
 *
 * @param <T> the type of the values
 */
public interface ValueCodec<T> {
  /** Returns the bytes to store for a value. */
  byte[] encode(T value);

  /** Returns the value that the bytes represent; never null. */
  T decode(byte[] bytes);

  /** Returns a codec that stores values as UTF-8 text, such as JSON. */
  static <T> ValueCodec<T> ofText(Function<T, String> format, Function<String, T> parse) {
    return new ValueCodec<>() {
      @Override
      public byte[] encode(T value) {
        return format.apply(value).getBytes(UTF_8);
      }

      @Override
      public T decode(byte[] bytes) {
        return parse.apply(new String(bytes, UTF_8));
      }
    };
  }
}
