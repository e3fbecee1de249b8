package synod.api.etcd.rpc;

import com.google.protobuf.Message;
import java.time.Duration;
import java.util.List;
import java.util.concurrent.CompletionStage;
import org.jspecify.annotations.Nullable;
import synod.access.Requester;
import synod.access.memory.MemoryBudget;
import synod.access.read.SliceSink;
import synod.access.read.SlicedJson;

/**
 * The response side of a call. Nothing is sent after the client has disconnected. Confined to the
 * event loop.
 *
 * @param <A> the response message type
 */
public interface RpcResponder<A extends Message> extends Requester {
  /**
   * Queues a response after the earlier responses.
   *
   * @param memory the memory reserved for the response, released once it is sent; null for a small
   *     response
   * @return completes when the response has been written to the connection or dropped
   */
  CompletionStage<Void> send(A answer, MemoryBudget.@Nullable Reservation memory);

  /**
   * Sends several small responses that differ in only a few fields.
   *
   * @param own the fields that are specific to each response
   * @return a stage for the last response, as described in {@link #send}
   */
  default CompletionStage<Void> sendEach(CommonFields<A> common, List<A> own) {
    CompletionStage<Void> last = CallHandler.DONE;
    for (A each : own) {
      last = send(common.with(each), null);
    }
    return last;
  }

  /**
   * Sends the last response and ends the call.
   *
   * @param memory as for {@link #send}
   */
  void end(A last, MemoryBudget.@Nullable Reservation memory);

  /** Notes for the log that the comparisons of the call's transaction have failed. Thread-safe. */
  default void conditionFailed() {}

  /** How the messages of a call are encoded. */
  enum Encoding {
    GRPC,
    JSON,
    /** One line of JSON per message, as in a stream. */
    JSON_LINE
  }

  default Encoding encoding() {
    return Encoding.GRPC;
  }

  /**
   * The memory to reserve for a message of about this many bytes and for its encoding. May be
   * called on any thread.
   */
  default long memoryFor(long bytes) {
    return bytes
        + MemoryBudget.regionsOf(
            encoding() == Encoding.GRPC ? bytes : SlicedJson.base64Length(bytes));
  }

  /**
   * Returns a receiver for the slices of one encoded response. In a unary call, this response ends
   * the call. No other response may be sent between the first and the last slice. A call that fails
   * between slices is aborted, so that the client cannot mistake a partial response for a complete
   * one.
   */
  default SliceSink<byte[]> slices() {
    return sink(false);
  }

  /**
   * Returns a receiver for encoded slices.
   *
   * @param areMessages if true, each slice is a whole message and the last slice ends the call; if
   *     false, the receiver behaves as described in {@link #slices}
   */
  default SliceSink<byte[]> sink(boolean areMessages) {
    throw new UnsupportedOperationException("this call takes no encoded responses");
  }

  /** Lets the client stop reading for longer than the clients of ordinary calls. */
  default void allowPause(Duration time) {}

  /** See {@link SliceSink#isStalledFor}. */
  default boolean isStalledFor(Duration time) {
    return false;
  }

  /** Ends the call after all queued responses have been sent. */
  void end();

  /** Ends the call with an error. */
  void fail(Throwable failure);

  /**
   * Records that one request of a stream was refused, although the stream continues.
   *
   * @return the error to report to the client
   */
  default EtcdError refused(EtcdError error) {
    return error;
  }

  /** Whether the call has ended, so that no more responses can be sent. */
  @Override
  boolean isClosed();

  /** Sets the task that runs when the call ends, or at once if it has ended. */
  default void onClose(Runnable task) {}

  /** The timeout for a wait for the cluster that begins now. */
  Duration timeout();

  /** Lets the current request continue after the node has lost its leader. */
  default void continueWithoutQuorum() {}
}
