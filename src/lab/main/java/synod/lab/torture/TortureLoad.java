package synod.lab.torture;

import java.io.IOException;
import java.util.List;
import java.util.function.BooleanSupplier;
import synod.lab.workload.Availability;
import synod.lab.workload.Tally;

/**
 * The clients of one API, and the checks of their results. A single thread calls the methods in the
 * order of their declaration.
 */
interface TortureLoad {
  /** Creates a load once the nodes are available. */
  interface Factory {
    TortureLoad create(Tally tally, Availability availability) throws IOException;
  }

  /**
   * Returns the clients, each of which needs its own thread.
   *
   * @param rate the target for all clients together, in operations per second
   */
  List<Runnable> clients(int count, int rate, BooleanSupplier working);

  /** Reads the final state at every node. Skipped if the cluster is not healthy at the end. */
  void readEverywhere();

  /** Completes the history, while the nodes still run. */
  void finish() throws IOException, InterruptedException;

  /** Checks the history and the disks, after the nodes have stopped. */
  void check(TortureReport report) throws IOException;
}
