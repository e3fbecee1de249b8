package synod.lab.torture;

import java.io.IOException;
import java.util.List;
import java.util.function.BooleanSupplier;
import synod.lab.workload.Availability;
import synod.lab.workload.Tally;

/**
 * The clients of one interface, with the checks of what they saw. One thread calls the methods, in
 * their order here.
 */
interface TortureLoad {
  /** Creates a load once the nodes serve. */
  interface Factory {
    TortureLoad create(Tally tally, Availability availability) throws IOException;
  }

  /**
   * The clients, each of which needs a thread.
   *
   * @param rate the target for all clients together, in operations a second
   */
  List<Runnable> clients(int count, int rate, BooleanSupplier working);

  /** Reads the final state at every node. Skipped if the cluster is not healthy at the end. */
  void readEverywhere();

  /** Completes the history, while the nodes still run. */
  void finish() throws IOException, InterruptedException;

  /** Checks the history and the disks, after the nodes have stopped. */
  void check(TortureReport report) throws IOException;
}
