package synod.concurrent;

import java.util.Objects;
import java.util.concurrent.CompletionException;

/** Finds the causes of failures. */
public final class Causes {
  private Causes() {}

  /**
   * Removes the {@link CompletionException} wrappers that dependent completion stages add to a
   * failure.
   */
  public static Throwable unwrap(Throwable failure) {
    Throwable cause = failure;
    while (cause instanceof CompletionException && cause.getCause() != null) {
      cause = cause.getCause();
    }
    return cause;
  }

  /** Returns the message of an exception, or the name of its class if it has no message. */
  public static String message(Throwable failure) {
    return Objects.requireNonNullElse(failure.getMessage(), failure.getClass().getName());
  }

  /**
   * Returns the {@link #message} in printable ASCII, so that a stranger whose bytes it quotes
   * cannot forge a line of the log.
   */
  public static String printable(Throwable failure) {
    return message(failure).replaceAll("[^ -~]", "?");
  }

  /** Returns the last exception in the chain of causes. */
  public static Throwable root(Throwable failure) {
    return failure.getCause() == null ? failure : root(failure.getCause());
  }
}
