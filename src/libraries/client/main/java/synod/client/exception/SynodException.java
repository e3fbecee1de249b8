package synod.client.exception;

import org.jspecify.annotations.Nullable;

/**
 * The base class of Synod's exceptions. Programming errors, such as an invalid argument, cause the
 * JDK's usual exceptions instead.
 */
public abstract class SynodException extends RuntimeException {
  private static final long serialVersionUID = 1L;

  protected SynodException(String detail, @Nullable Throwable cause) {
    super(detail, cause);
  }
}
