package synod.client;

import com.google.errorprone.annotations.concurrent.GuardedBy;
import java.time.Duration;
import java.util.Optional;
import java.util.function.Consumer;
import org.jspecify.annotations.Nullable;
import synod.client.thread.Scheduler;
import synod.client.thread.SerialListener;
import synod.model.internal.Query;
import synod.model.request.Operation;
import synod.model.request.Outcome;

/**
 * Reports whether a client can use the store. The monitor sends one linearizable read per second,
 * which succeeds only if a node is reachable and has a quorum for reads. A read needs no leader, so
 * writes may still fail. An outage shorter than the client's request timeout is not reported.
 *
 * <p>Use the state for health checks and logs. Locks, elections and ephemeral keys detect losses
 * and recover without it. Thread-safe.
 */
public final class ConnectionMonitor implements AutoCloseable {
  private static final Duration INTERVAL = Duration.ofSeconds(1);

  /** Reading a lease, unlike reading a key, needs no permission. The lease need not exist. */
  private static final Operation PROBE =
      new Operation.LinearizableRead(new Query.GetLease(1, new byte[0], 0));

  /** The state of a client's connection to the store. */
  public enum State {
    /** The first read has not finished yet. */
    CONNECTING,
    /** The latest read succeeded. */
    CONNECTED,
    /** The latest read failed; {@link ConnectionMonitor#problem} returns the reason. */
    DISCONNECTED,
    /** The monitor or its client is closed. This state is final. */
    CLOSED
  }

  private final SynodClient client;
  private final Scheduler scheduler;
  private final Consumer<State> listener;

  @GuardedBy("this")
  private State state = State.CONNECTING;

  @GuardedBy("this")
  private @Nullable String problem;

  private ConnectionMonitor(SynodClient client, Consumer<State> listener) {
    this.client = client;
    this.scheduler = Internals.scheduler(client);
    this.listener = new SerialListener<>(listener, scheduler.callbacks());
  }

  static ConnectionMonitor start(SynodClient client, Consumer<State> listener) {
    ConnectionMonitor monitor = new ConnectionMonitor(client, listener);
    monitor.probe();
    return monitor;
  }

  /** Returns the current state. Sends no request. */
  public synchronized State state() {
    return client.isClosed() ? State.CLOSED : state;
  }

  /** Returns why the latest read failed; empty unless the state is {@code DISCONNECTED}. */
  public synchronized Optional<String> problem() {
    return Optional.ofNullable(problem);
  }

  private void probe() {
    if (state() == State.CLOSED) {
      close();
      return;
    }
    Internals.operations(client).execute(PROBE, null, this::probed);
  }

  private void probed(Outcome outcome) {
    if (client.isClosed()) {
      close();
      return;
    }
    if (outcome instanceof Outcome.Refused refused) {
      change(State.DISCONNECTED, refused.detail());
    } else if (outcome instanceof Outcome.Unknown unknown) {
      change(State.DISCONNECTED, unknown.detail());
    } else {
      change(State.CONNECTED, null);
    }
    scheduler.later(INTERVAL, this::probe);
  }

  private synchronized void change(State next, @Nullable String why) {
    if (state != State.CLOSED) {
      problem = why;
      if (state != next) {
        state = next;
        listener.accept(next);
      }
    }
  }

  /** Stops monitoring. The client stays open. */
  @Override
  public void close() {
    change(State.CLOSED, null);
  }
}
