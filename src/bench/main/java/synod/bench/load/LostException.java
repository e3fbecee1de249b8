package synod.bench.load;

/** Thrown when a target has become unavailable; the message describes the symptom. */
public final class LostException extends Exception {
  private static final long serialVersionUID = 1L;

  public LostException(String message) {
    super(message);
  }
}
