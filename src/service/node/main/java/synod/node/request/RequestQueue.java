package synod.node.request;

import static java.util.Objects.requireNonNull;

import java.util.ArrayDeque;
import java.util.Deque;
import java.util.function.BooleanSupplier;
import java.util.function.Consumer;
import org.jspecify.annotations.Nullable;
import synod.model.request.Outcome;
import synod.model.request.Request;

/**
 * Hands requests from any thread to the gateway role. The requests are not sent as messages,
 * because a role that stops loses its messages without notice. Thread-safe.
 *
 * <p>Invariant: the queue accepts a request only while an instance of the gateway is running. That
 * instance either {@linkplain #take takes} the request or receives it from {@link #close}, and
 * answers it in both cases.
 */
public final class RequestQueue {
  /**
   * A request and the receiver of its outcome.
   *
   * @param caller called on the node's loop; must not block
   * @param isCleanup whether the request is for {@link synod.store.gateway.Gateway#cleanUp}
   */
  public record Call(Request request, Consumer<Outcome> caller, boolean isCleanup) {
    public Call(Request request, Consumer<Outcome> caller) {
      this(request, caller, false);
    }
  }

  private final BooleanSupplier isGatewayUp;
  private Deque<Call> calls = new ArrayDeque<>();

  /** Makes the gateway call {@link #take}; null while the queue is closed. */
  private @Nullable Runnable wake;

  public RequestQueue(BooleanSupplier isGatewayUp) {
    this.isGatewayUp = isGatewayUp;
  }

  /**
   * Prepares the queue for a new instance of the gateway. Requests are accepted as soon as the
   * node's facts show that the gateway is up.
   *
   * @param wakeGateway run when a request is added to the empty queue; must not block
   */
  public synchronized void open(Runnable wakeGateway) {
    wake = wakeGateway;
  }

  /** Whether the gateway is running. */
  public synchronized boolean isOpen() {
    return wake != null && isGatewayUp.getAsBoolean();
  }

  /** Adds a request, or returns false if the gateway is not running. */
  public synchronized boolean offer(Call call) {
    if (!isOpen()) {
      return false;
    }
    calls.add(call);
    if (calls.size() == 1) {
      requireNonNull(wake).run();
    }
    return true;
  }

  /** Removes and returns all requests, oldest first. */
  public synchronized Deque<Call> take() {
    Deque<Call> taken = calls;
    calls = new ArrayDeque<>();
    return taken;
  }

  /** Stops accepting requests, and returns the requests that were not taken. */
  public synchronized Deque<Call> close() {
    wake = null;
    return take();
  }
}
