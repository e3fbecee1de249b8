package synod.bench;

import java.nio.file.Path;
import picocli.CommandLine.Option;
import synod.bench.target.EtcdServers;
import synod.bench.target.TargetName;
import synod.cli.io.CommandFailedException;

/** The command-line option shared by all benchmarks that can measure etcd. */
final class EtcdOption {
  @Option(
      names = "--etcd",
      paramLabel = "FILE",
      description = "The etcd program (default: from the PATH).")
  Path program;

  /**
   * Checks that the client library and server that a target needs are installed.
   *
   * @throws CommandFailedException if one of them is missing
   */
  void requireInstalled(TargetName target) {
    if (target.usesGrpc() && getClass().getResource("/io/grpc/Channel.class") == null) {
      throw new CommandFailedException(
          "etcd and grpc can't be measured here: release packages don't include gRPC; build from source");
    }
    if (target.client().equals(TargetName.ETCD)) {
      EtcdServers.find(program);
    }
  }
}
