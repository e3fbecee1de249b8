package synod.cli.node;

import java.nio.file.Path;
import picocli.CommandLine.Command;
import picocli.CommandLine.Mixin;
import picocli.CommandLine.Model.CommandSpec;
import picocli.CommandLine.Parameters;
import picocli.CommandLine.Spec;
import synod.node.config.ConfigReader;
import synod.node.config.NodeConfig;
import synod.storage.DataDirectory;
import synod.storage.Restore;
import synod.storage.snapshot.SnapshotFile;

/**
 * {@code synod restore}: restores a backup on a node that has never run. Once the same backup has
 * been restored on every acceptor, the nodes form a new cluster with the backup's data.
 */
@Command(
    name = "restore",
    mixinStandardHelpOptions = true,
    sortOptions = false,
    description = {
      "Restore a backup on a node that has never run, before its first start.",
      "Restore every node of the new cluster from the same file; the cluster forms once all of them are running.",
      "After an interrupted restore the node refuses to start: run restore again."
    })
public final class RestoreCommand implements Runnable {
  @Spec private CommandSpec spec;

  @Parameters(index = "0", paramLabel = "FILE", description = "A backup made by synod backup.")
  private Path file;

  @Mixin private NodeOptions node;

  @Override
  public void run() {
    NodeConfig config = ConfigReader.read(node.load(), node.name());
    SnapshotFile backup = SnapshotFile.open(file);
    DataDirectory.makeParent(config.dataDirectory());
    Restore.into(config, backup);
    spec.commandLine().getOut().println(backup);
  }
}
