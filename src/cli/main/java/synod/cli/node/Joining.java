package synod.cli.node;

import com.typesafe.config.Config;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.time.Duration;
import java.util.List;
import synod.cli.io.CommandFailedException;
import synod.cli.io.UsageException;
import synod.cli.member.MemberList;
import synod.cli.remote.Address;
import synod.cli.remote.HttpNodes;
import synod.client.exception.RefusedException;
import synod.concurrent.Causes;
import synod.node.config.ConfigReader;
import synod.node.config.ConfigurationException;
import synod.node.security.LocalAccess;
import synod.storage.DataDirectory;
import synod.storage.file.DurableFiles;

/**
 * Fetches the {@code cluster.conf} for a new node from a member of a running cluster. The file is
 * stored next to the node's data directory, so that later starts don't depend on that member.
 */
public final class Joining {
  private static final Duration TIMEOUT = Duration.ofSeconds(10);

  private Joining() {}

  /**
   * Returns the node's cluster file, blocking while it is fetched from the member.
   *
   * @param member the member's HTTP address, as a URL or {@code HOST:PORT}
   * @param settings the node's settings, which name its data directory, CA and tokens
   * @throws CommandFailedException if the member doesn't answer, or the node wasn't added
   */
  public static Path clusterFile(String name, String member, Config settings) {
    Path data = Path.of(settings.getString("synod.data-directory"), name);
    Path file = data.resolveSibling(name + ".cluster.conf");
    // Fetch the cluster file on every start until the node has data, because the membership may
    // have changed.
    if (Files.exists(data) && Files.exists(file)) {
      return file;
    }
    try {
      String text = ask(name, member, ConfigReader.localAccess(settings));
      DataDirectory.makeParent(data);
      DurableFiles.replace(file, text + "\n");
      return file;
    } catch (UsageException e) {
      throw new ConfigurationException(List.of(e.getMessage()));
    } catch (IOException | RefusedException e) {
      boolean mayNeedTls =
          Causes.message(e).contains("connection broke")
              && ConfigReader.localAccess(settings).ca().isEmpty();
      String hint = mayNeedTls ? "; a node with TLS needs synod.security.tls, as by --config" : "";
      throw new CommandFailedException(name + " can't join: " + e.getMessage() + hint, e);
    }
  }

  private static String ask(String name, String member, LocalAccess access) throws IOException {
    Address address = Address.parse("--join", member, access.ca().isPresent());
    HttpNodes nodes =
        new HttpNodes(List.of(address), access.token().map(token -> () -> token), access.trust());
    MemberList members = MemberList.read(nodes, TIMEOUT);
    if (members.find(name).isEmpty()) {
      throw new CommandFailedException(
          "%1$s is not a member yet; add it first: synod member add %1$s --host HOST --http %2$s"
              .formatted(name, member));
    } else if (members.epoch() == 0) {
      throw new CommandFailedException(
          name
              + " is one of the nodes that formed this cluster: start it with their --cluster file");
    }
    return members.clusterConf(name);
  }
}
