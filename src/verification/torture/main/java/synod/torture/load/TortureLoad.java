package synod.torture.load;

import java.io.IOException;
import java.util.List;
import java.util.function.BooleanSupplier;
import synod.teaching.workload.Acknowledged;
import synod.teaching.workload.Availability;
import synod.teaching.workload.OperationTally;
import synod.teaching.workload.RunReport;
import synod.torture.machine.Lab;

/**
 * The clients of one API, and the checks of their results. A single thread calls the methods in the
 * order in which they are declared.
 */
public interface TortureLoad {
  /**
   * State shared by all clients of a run.
   *
   * @param working whether the clients should continue
   */
  record Shared(
      Lab lab,
      OperationTally tally,
      Availability availability,
      Acknowledged acknowledged,
      BooleanSupplier working) {}

  /**
   * Returns the clients, each of which needs its own thread.
   *
   * @param intervalNanos the interval at which each client starts operations
   */
  List<Runnable> clients(int count, long intervalNanos);

  /** Reads the final state at every node. Skipped if the cluster is not healthy at the end. */
  void readEverywhere();

  /** Completes the history while the nodes are still running. */
  void finish() throws IOException, InterruptedException;

  /** Checks the history and the disks, after the nodes have stopped. */
  void check(RunReport report) throws IOException;
}
