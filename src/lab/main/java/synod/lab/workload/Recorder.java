package synod.lab.workload;

import synod.lab.history.HistoryWriter;
import synod.lab.history.Invocation;
import synod.lab.history.OperationHistory;
import synod.lab.history.Response;

/** Records the clients' operations and outcomes, in memory or in a file. Thread-safe. */
public interface Recorder {
  /** Records a call, before the request is sent, and returns the operation's id. */
  long invoke(String process, String node, Invocation operation);

  /** Records another operation of a transaction; see {@link OperationHistory#invokeWith}. */
  long invokeWith(long first, String process, String node, Invocation operation);

  /** Records the outcome, after the response has arrived. */
  void complete(long id, Response outcome);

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

  static Recorder of(HistoryWriter file) {
    return new Recorder() {
      @Override
      public long invoke(String process, String node, Invocation operation) {
        return file.invoke(process, node, operation);
      }

      @Override
      public long invokeWith(long first, String process, String node, Invocation operation) {
        return file.invokeWith(first, process, node, operation);
      }

      @Override
      public void complete(long id, Response outcome) {
        file.complete(id, outcome);
      }
    };
  }
}
