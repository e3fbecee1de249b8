package synod.cli.remote;

import synod.cli.io.CancelledException;
import synod.client.ReadOptions;
import synod.client.WriteOptions;
import synod.client.WriteResult;
import synod.model.Query.KeyAnswer;
import synod.model.Query.PageAnswer;

/**
 * The store as commands see it, over HTTP or through the Java client. Every method blocks until it
 * has a result. It throws {@link synod.client.exception.RefusedException} if the operation was not
 * applied, {@link synod.client.exception.UnknownOutcomeException} if a write may have been applied,
 * and {@link CancelledException} if the thread is interrupted.
 */
public interface Store {
  WriteResult put(byte[] key, byte[] value, WriteOptions options);

  WriteResult delete(byte[] key, WriteOptions options);

  KeyAnswer get(byte[] key, ReadOptions options);

  /**
   * @param after only keys after this one; empty to start at the first
   */
  PageAnswer list(byte[] prefix, byte[] after, int limit, ReadOptions options);
}
