package synod.cli.node;

import static java.util.Objects.requireNonNull;

import java.nio.file.Path;
import org.jspecify.annotations.Nullable;
import picocli.CommandLine.Command;
import picocli.CommandLine.Mixin;
import picocli.CommandLine.Model.CommandSpec;
import picocli.CommandLine.Option;
import picocli.CommandLine.ParameterException;
import picocli.CommandLine.Parameters;
import picocli.CommandLine.Spec;
import synod.node.config.ConfigReader;
import synod.node.config.NodeConfig;
import synod.storage.DataDirectory;
import synod.storage.Restore;
import synod.storage.backup.BackupFile;
import synod.store.Renumbering.Revisions;

/**
 * {@code synod restore}: restores a backup on a node that has never run. Once the same backup has
 * been restored on every acceptor, the nodes form a new cluster with the backup's data.
 */
@Command(
    name = "restore",
    mixinStandardHelpOptions = true,
    sortOptions = false,
    description = {
      "Restore a backup on a new node, before its first start.",
      "Restore every node of the new cluster from the same file; the cluster forms once all of them are running.",
      "Specify NAME if you use \"synod node\", or --data-dir if you use \"synod etcd\".",
      "\"synod etcd\" then needs --initial-cluster, even for a single member.",
      "If a restore is interrupted, the node refuses to start until you repeat the restore."
    })
public final class RestoreCommand implements Runnable {
  static final String FILE =
      "A file created by \"synod backup\" or \"etcdctl snapshot save\" (etcd 3.4 or later).";

  @Spec private CommandSpec spec;

  @Parameters(index = "0", paramLabel = "FILE", description = FILE)
  private Path file;

  @Parameters(
      index = "1",
      arity = "0..1",
      paramLabel = "NAME",
      description = "The node's name in cluster.conf.")
  private @Nullable String name;

  @Mixin private ConfigOptions options;

  @Option(
      names = "--data-dir",
      paramLabel = "DIR",
      description = "The --data-dir of \"synod etcd\"; must be missing or empty.")
  private @Nullable Path etcdData;

  @Mixin private RevisionOptions numbering;

  @Override
  public void run() {
    if (etcdData == null ? name == null : name != null || !options.isEmpty()) {
      throw new ParameterException(
          spec.commandLine(), "give either NAME with the node's options, or --data-dir");
    }
    NodeConfig config = name == null ? null : ConfigReader.read(options.load(), name);
    BackupFile backup = BackupFile.verify(file);
    Revisions revisions = numbering.revisions(backup);
    if (config == null) {
      new EtcdData(requireNonNull(etcdData)).restore(backup, revisions);
    } else {
      DataDirectory.makeParent(config.dataDirectory());
      Restore.into(config.storage(), backup, revisions);
    }
    spec.commandLine().getOut().println(numbering.report(backup));
  }
}
