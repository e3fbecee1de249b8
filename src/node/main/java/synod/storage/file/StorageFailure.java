package synod.storage.file;

import org.jspecify.annotations.Nullable;

/**
 * Thrown if a write, fsync or read fails on open storage. The failure is permanent: the roles that
 * depend on the storage stop and do not retry. Compare {@link TransientStorageFailure}.
 */
public final class StorageFailure extends RuntimeException {
  private static final long serialVersionUID = 1L;

  public StorageFailure(String message, @Nullable Throwable cause) {
    super(message, cause);
  }
}
