package synod.cli;

import java.nio.file.Path;
import java.util.List;

/**
 * Layout of a local cluster's directory.
 *
 * <pre>
 * cluster.conf       the nodes and their ports
 * application.conf   settings that differ from the defaults
 * data/NODE/         the node's durable state
 * logs/NODE.log      the node's output
 * run/NODE.pid       the node's process id
 * run/joining        the name of a new node, until the command that brings it has succeeded
 * run/lock           held by a command that starts or stops nodes
 * </pre>
 */
record LocalFiles(Path directory) {
  LocalFiles {
    directory = directory.toAbsolutePath().normalize();
  }

  Path cluster() {
    return directory.resolve("cluster.conf");
  }

  Path settings() {
    return directory.resolve("application.conf");
  }

  Path data() {
    return directory.resolve("data");
  }

  Path log(String node) {
    return directory.resolve("logs").resolve(node + ".log");
  }

  Path run() {
    return directory.resolve("run");
  }

  Path pid(String node) {
    return run().resolve(node + ".pid");
  }

  Path joining() {
    return run().resolve("joining");
  }

  Path lock() {
    return run().resolve("lock");
  }

  /** Arguments of {@code synod node NAME} after the name. */
  List<String> nodeArguments() {
    return List.of(
        "--cluster", cluster().toString(),
        "--config", settings().toString(),
        "--data", data().toString());
  }
}
