package synod.etcd.rpc;

import com.google.protobuf.Message;
import io.vertx.core.buffer.Buffer;
import io.vertx.core.http.HttpServerRequest;
import io.vertx.core.http.HttpServerResponse;

/** The wire format of a call's messages over HTTP. */
public interface Format {
  /** Indicates that no complete request has arrived yet. */
  int NONE = -1;

  /**
   * Returns the length of the next request.
   *
   * @param arrived the bytes received after the previous request
   * @param isAll whether the client has finished sending
   * @param isFirst whether the next request is the call's first
   * @return {@link #NONE} if there is no complete request
   * @throws EtcdError if the request is malformed or too large
   */
  int nextRequest(Buffer arrived, boolean isAll, boolean isFirst);

  /**
   * Returns the length that the client declared for its first request, or {@link #NONE} if the
   * length is unknown. Call this method only for an incomplete request that {@link #nextRequest}
   * has not rejected.
   */
  int announced(Buffer arrived, HttpServerRequest wire);

  /**
   * Parses the next request.
   *
   * @param length the length returned by {@link #nextRequest}
   * @throws EtcdError if the request is invalid
   */
  <Q extends Message> Q read(Buffer arrived, int length, Q example);

  byte[] write(Message answer, boolean isStream);

  Answers.Encoding encoding(boolean isStream);

  /**
   * Sets the response headers before the first message is sent.
   *
   * @param isChunked whether the length of the whole body is unknown
   * @param length the length of the body, if it is not chunked
   */
  void begin(HttpServerResponse response, boolean isChunked, int length);

  /** Ends a call that has succeeded. */
  void end(HttpServerResponse response);

  /**
   * Ends a call that has failed.
   *
   * @param hasBegun whether a response has already been sent
   */
  void fail(HttpServerResponse response, boolean hasBegun, EtcdError error);
}
