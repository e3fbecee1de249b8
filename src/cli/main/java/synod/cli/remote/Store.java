package synod.cli.remote;

import synod.cli.io.CancelledException;
import synod.client.ReadOptions;
import synod.client.WriteOptions;
import synod.client.WriteResult;
import synod.model.Query.KeyAnswer;
import synod.model.Query.PageAnswer;

/**
 * The store as commands see it, over HTTP or through the Java client. Every method blocks until the
 * answer, or throws {@link synod.client.exception.RefusedException} or, writes only, {@link
 * synod.client.exception.UnknownOutcomeException}, and {@link CancelledException} when its thread
 * is interrupted.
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
