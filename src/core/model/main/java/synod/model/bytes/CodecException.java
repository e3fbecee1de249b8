package synod.model.bytes;

/**
 * Thrown if input is truncated, corrupt or in an unsupported format. Decoders throw no other
 * exception, whatever the input.
 */
public final class CodecException extends RuntimeException {
  private static final long serialVersionUID = 1L;

  public CodecException(String message) {
    super(message);
  }
}
