package synod.benchmarks.load;

import java.util.Objects;

/** An asynchronous client through which the load generator accesses a store. Thread-safe. */
public interface Driver extends AutoCloseable {
  /**
   * Callback for the end of an operation; called once, by any thread. Must not block. A success is
   * never reported from within {@link #send}.
   */
  interface Reply {
    void succeeded();

    void failed(String why);

    /** Reports the outcome of a future; the failure is null after a success. */
    default void ended(Object answer, Throwable failure) {
      if (failure == null) {
        succeeded();
      } else {
        failed(Objects.toString(failure.getMessage(), failure.toString()));
      }
    }
  }

  /** Starts the background activity of a workload, if it has any. */
  default void begin(Load load) {}

  /**
   * Ends the background activity of a workload. Called while no operations are in flight.
   *
   * @throws LostException if the background activity has failed
   */
  default void end() throws InterruptedException {}

  /**
   * Sends an operation.
   *
   * @param operation the operation, whose arrays must not be modified
   */
  void send(KeyAccess operation, Reply reply);

  /** Aborts operations in flight. */
  @Override
  void close();
}
