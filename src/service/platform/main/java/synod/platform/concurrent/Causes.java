package synod.platform.concurrent;

import java.io.EOFException;
import java.net.UnknownHostException;
import java.nio.channels.UnresolvedAddressException;
import java.nio.charset.CharacterCodingException;
import java.nio.file.AccessDeniedException;
import java.nio.file.DirectoryNotEmptyException;
import java.nio.file.FileAlreadyExistsException;
import java.nio.file.FileSystemException;
import java.nio.file.NoSuchFileException;
import java.nio.file.NotDirectoryException;
import java.util.Objects;
import java.util.Optional;
import java.util.concurrent.CompletionException;
import synod.platform.io.HostLookups;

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

  /**
   * Returns why an operation failed, for a person to read. Many I/O exceptions have only the name
   * of a file or host as their message, or no message, so this method adds the reason that their
   * class implies.
   */
  public static String message(Throwable failure) {
    String message = failure.getMessage();
    Throwable cause = failure.getCause();
    if (cause != null && (message == null || message.equals(cause.toString()))) {
      return message(cause);
    }
    if (failure instanceof FileSystemException file && file.getReason() != null) {
      return String.valueOf(message);
    }
    return impliedReason(failure)
        .map(reason -> message == null ? reason : message + ": " + reason)
        .orElse(Objects.requireNonNullElse(message, failure.getClass().getName()));
  }

  private static Optional<String> impliedReason(Throwable failure) {
    if (failure instanceof AccessDeniedException) {
      return Optional.of("permission denied");
    } else if (failure instanceof NoSuchFileException) {
      return Optional.of("no such file or directory");
    } else if (failure instanceof FileAlreadyExistsException) {
      return Optional.of("a file of that name exists");
    } else if (failure instanceof NotDirectoryException) {
      return Optional.of("not a directory");
    } else if (failure instanceof DirectoryNotEmptyException) {
      return Optional.of("the directory is not empty");
    } else if (failure instanceof CharacterCodingException) {
      return Optional.of("the text is not UTF-8");
    } else if (failure instanceof EOFException && failure.getMessage() == null) {
      return Optional.of("it ends too early");
    }
    return isUnknownHost(failure) ? Optional.of("unknown host") : Optional.empty();
  }

  /** Returns why a connection could not be opened, as in "cannot be reached (unknown host)". */
  public static String unreachable(Throwable failure) {
    Throwable root = root(failure);
    if (root instanceof HostLookups.Unanswered) {
      return "cannot be reached (the name server does not answer)";
    }
    return isUnknownHost(root) ? "cannot be reached (unknown host)" : "cannot be reached";
  }

  private static boolean isUnknownHost(Throwable failure) {
    return failure instanceof UnknownHostException || failure instanceof UnresolvedAddressException;
  }

  /**
   * Returns the {@link #message} in printable ASCII, so that an unauthenticated client whose bytes
   * it quotes cannot forge a line of the log.
   */
  public static String printable(Throwable failure) {
    return message(failure).replaceAll("[^ -~]", "?");
  }

  /** Returns the last exception in the chain of causes. */
  public static Throwable root(Throwable failure) {
    return failure.getCause() == null ? failure : root(failure.getCause());
  }
}
