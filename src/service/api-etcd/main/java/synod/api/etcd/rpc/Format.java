package synod.api.etcd.rpc;

import com.google.protobuf.Message;
import java.nio.ByteBuffer;
import synod.net.Exchange;
import synod.net.Response;

/** The wire format of a call's messages over HTTP. */
public interface Format {
  /** Indicates that no complete request has arrived yet. */
  int NONE = -1;

  /** Returns the number of bytes before the next request that only separate it from the last. */
  default int separator(ByteBuffer arrived) {
    return 0;
  }

  /**
   * Returns the length of the next request.
   *
   * @param arrived the bytes received after the previous request
   * @param isAll whether the client has finished sending
   * @return {@link #NONE} if there is no complete request
   * @throws EtcdError if the request is malformed, cut off or too large
   */
  int nextRequest(ByteBuffer arrived, boolean isAll);

  /**
   * Returns the length that the client declared for its first request, or {@link #NONE} if the
   * length is unknown. Call this method only for an incomplete request that {@link #nextRequest}
   * has not rejected.
   */
  int announced(ByteBuffer arrived, Exchange exchange);

  /** An upper bound on the number of bytes that {@link #read} parses, after any decompression. */
  default int parsedBytes(ByteBuffer arrived, int length) {
    return length;
  }

  /**
   * Parses the next request, on any thread.
   *
   * @param length the length returned by {@link #nextRequest}
   * @throws EtcdError if the request is invalid
   */
  <Q extends Message> Q read(ByteBuffer arrived, int length, Q example);

  byte[] write(Message answer, boolean isStream);

  RpcResponder.Encoding encoding(boolean isStream);

  /** Prepares the response of a call. */
  void begin(Response response, boolean isStream);

  /** Ends a call that has succeeded. */
  void end(Response response);

  /** Ends a call that has failed. */
  void fail(Response response, EtcdError error);
}
