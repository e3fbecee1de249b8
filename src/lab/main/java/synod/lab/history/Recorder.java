package synod.lab.history;

/** Records the clients' operations and outcomes, in memory or in a file. Thread-safe. */
public interface Recorder {
  /** Records a call, before the request is sent, and returns the operation's id. */
  long invoke(String process, String node, Invocation operation);

  /**
   * Records another operation of a transaction, with the process and node of its first operation;
   * see {@link OperationHistory#invokeWith}.
   */
  long invokeWith(long first, String process, String node, Invocation operation);

  /** Records the outcome, after the response has arrived. */
  void complete(long id, Response outcome);

  /**
   * Returns a recorder that adds operations to the given in-memory history, with times from {@link
   * System#nanoTime()}.
   */
  static Recorder of(OperationHistory history) {
    return new Recorder() {
      @Override
      public long invoke(String process, String node, Invocation operation) {
        return history.invoke(process, node, operation, System.nanoTime());
      }

      @Override
      public long invokeWith(long first, String process, String node, Invocation operation) {
        return history.invokeWith(first, operation);
      }

      @Override
      public void complete(long id, Response outcome) {
        history.complete(id, outcome, System.nanoTime());
      }
    };
  }
}
