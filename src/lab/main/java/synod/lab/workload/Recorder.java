package synod.lab.workload;

import synod.lab.history.HistoryWriter;
import synod.lab.history.Invocation;
import synod.lab.history.OperationHistory;
import synod.lab.history.Response;

/** Records the clients' operations and outcomes, in memory or in a file. Thread-safe. */
public interface Recorder {
  /** To be called before the request is sent; gives the operation's number. */
  long invoke(String process, String node, Invocation operation);

  /** The same for another operation of a transaction: see {@link OperationHistory#invokeWith}. */
  long invokeWith(long first, String process, String node, Invocation operation);

  /** To be called after the answer has come. */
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
