package synod.bench.target;

import java.util.List;
import java.util.function.Consumer;
import synod.bench.load.Driver;

/** A fault that removes a cluster's leader. Not thread-safe. */
public interface ServerFault extends AutoCloseable {
  /** The name of the store. */
  String target();

  /** The kind of fault, in one word. */
  String how();

  /** The store's version; may be empty. */
  String version();

  /**
   * Starts the cluster and connects to it.
   *
   * @param progress receives progress messages
   * @throws synod.cli.io.CommandFailedException with the reason for a failure
   */
  void prepare(Consumer<String> progress);

  /** Selects the current leader as the target, and returns clients of the other nodes. */
  List<Driver> aim();

  /** Fails the selected leader. */
  void strike();

  /** Repairs the fault, and waits until the cluster is healthy. */
  void repair(Consumer<String> progress);

  /** Closes the clients and stops the servers. */
  @Override
  void close();
}
