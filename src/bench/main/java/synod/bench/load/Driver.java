package synod.bench.load;

/** The load generator's asynchronous client of a store. Thread-safe. */
public interface Driver extends AutoCloseable {
  /**
   * Callback for the end of an operation; called once, by any thread. Must not block. A success is
   * never reported from within {@link #send}.
   */
  interface Reply {
    void succeeded();

    void failed(String why);
  }

  /** Prepares for the next load. Called while nothing is in flight. */
  default void prepare(int outstanding) {}

  /** Starts any background activity that belongs to a load. */
  default void begin(Load load) {}

  /**
   * Ends the background activity of a load. Called while nothing is in flight.
   *
   * @throws LostException if that activity has failed
   */
  default void end() throws LostException, InterruptedException {}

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
