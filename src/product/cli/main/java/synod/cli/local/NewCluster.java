package synod.cli.local;

import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.List;
import java.util.Set;
import synod.cli.io.CommandFailedException;
import synod.membership.Member;
import synod.node.config.ClusterFile;
import synod.node.config.Ports;
import synod.paxos.Role;
import synod.platform.concurrent.Causes;
import synod.storage.file.DurableFiles;

/** Writes the files of a new local cluster. */
final class NewCluster {

  /**
   * Settings that enable the chaos API over HTTP, since local clusters are intended for
   * demonstrations and tests.
   */
  private static final String CHAOS =
      """
      # Allows controlling chaos over HTTP, which is off by default.
      synod.chaos.http = on
      """;

  private NewCluster() {}

  static void write(Path directory, String clusterConf, String settings) {
    LocalFiles files = new LocalFiles(directory);
    if (LocalCluster.exists(directory)) {
      throw new CommandFailedException("there is already a cluster in " + files.directory());
    }
    try {
      DurableFiles.createDirectories(files.data());
      DurableFiles.createDirectories(files.run());
      // Settings that the user has put into the directory come last, so that they take precedence.
      String own = Files.exists(files.settings()) ? "\n" + Files.readString(files.settings()) : "";
      DurableFiles.replace(files.settings(), CHAOS + settings + own);
      DurableFiles.replace(files.cluster(), clusterConf);
    } catch (IOException e) {
      throw new CommandFailedException(
          "cannot create a cluster in " + files.directory() + ": " + Causes.message(e), e);
    }
  }

  static String clusterConf(List<String> hosts, List<Ports> ports) {
    List<Member> nodes = new ArrayList<>();
    for (int i = 0; i < ports.size(); i++) {
      Ports own = ports.get(i);
      nodes.add(
          new Member("n" + (i + 1), hosts.get(i), own.peer(), own.client(), Set.of(Role.values())));
    }
    return "# A cluster on this machine, made by \"synod cluster start\". Synod's own cluster.conf explains the settings.\n"
        + ClusterFile.text(nodes);
  }
}
