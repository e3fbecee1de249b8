package synod.etcd.rpc;

import com.google.protobuf.Message;
import java.time.Duration;
import java.util.List;
import java.util.concurrent.CompletionStage;
import synod.model.Principal;
import synod.server.MemoryBudget;

/**
 * The answers to one call. Once the client is gone, nothing is sent. Belongs to the event loop.
 *
 * @param <A> the answers' message
 */
public interface Answers<A extends Message> {
  /**
   * Sends an answer, behind those before it.
   *
   * @param memory reserved for it, released when it is sent; null if it is small
   * @return completes when the connection has taken it, or never will
   */
  CompletionStage<Void> send(A answer, MemoryBudget.Reservation memory);

  /**
   * Sends small answers that differ in little.
   *
   * @param own for each answer, its other fields
   * @return as for {@link #send}, of the last one
   */
  default CompletionStage<Void> sendEach(CommonFields<A> common, List<A> own) {
    CompletionStage<Void> last = Requests.DONE;
    for (A each : own) {
      last = send(common.with(each), null);
    }
    return last;
  }

  /**
   * Sends the last answer and ends the call.
   *
   * @param memory as for {@link #send}
   */
  void end(A last, MemoryBudget.Reservation memory);

  /** Whether an answer may be sent in parts, for which its length must be known. */
  default boolean takesParts() {
    return false;
  }

  /**
   * Begins an answer in parts.
   *
   * @param length of all parts together
   */
  default void beginParts(long length) {
    throw new UnsupportedOperationException("this call takes no answer in parts");
  }

  /**
   * @param memory as for {@link #send}
   * @return as for {@link #send}
   */
  default CompletionStage<Void> sendPart(byte[] part, MemoryBudget.Reservation memory) {
    throw new UnsupportedOperationException("this call takes no answer in parts");
  }

  /** Ends the call after all answers. */
  void end();

  /** Ends the call with an error; answers that wait to be sent are dropped. */
  void fail(Throwable failure);

  /** Records that one request of a stream was refused, although the stream continues. */
  default void refused(EtcdError refusal) {}

  /** Whether nobody waits for an answer any more. */
  boolean isOver();

  /** Whoever made the call: what he may do is decided by users and roles. */
  Principal principal();

  /** The client's IP address. */
  String client();

  /** Time limit for the work on a request. */
  Duration timeout();
}
