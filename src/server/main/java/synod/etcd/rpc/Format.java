package synod.etcd.rpc;

import com.google.protobuf.Message;
import io.vertx.core.buffer.Buffer;
import io.vertx.core.http.HttpServerResponse;

/** The form of a call's messages over HTTP. */
public interface Format {
  /** There is no whole request yet. */
  int NONE = -1;

  /**
   * The length of the next request.
   *
   * @param arrived what has arrived behind the requests before
   * @param isAll whether nothing follows
   * @param isFirst whether no request came before
   * @return {@link #NONE} if there is none, or if a part is missing
   * @throws EtcdError if it can't be read, or would be too large
   */
  int nextRequest(Buffer arrived, boolean isAll, boolean isFirst);

  /**
   * Reads the next request.
   *
   * @param length as {@link #nextRequest} says
   * @throws EtcdError if it isn't valid
   */
  <Q extends Message> Q read(Buffer arrived, int length, Q example);

  byte[] write(Message answer, boolean isStream);

  /**
   * Sets what comes before the first answer.
   *
   * @param length of the only answer, if there is no stream
   */
  void begin(HttpServerResponse response, boolean isStream, int length);

  /** Ends a call that has succeeded. */
  void end(HttpServerResponse response);

  /**
   * Ends a call that has failed.
   *
   * @param hasBegun whether an answer was sent already
   */
  void fail(HttpServerResponse response, boolean hasBegun, EtcdError refusal);
}
