package synod.cli;

import static synod.cli.local.LocalCluster.START_TIMEOUT;

import com.fasterxml.jackson.databind.JsonNode;
import com.fasterxml.jackson.databind.ObjectMapper;
import java.io.ByteArrayOutputStream;
import java.io.IOException;
import java.io.InputStream;
import java.io.PrintWriter;
import java.io.StringWriter;
import java.nio.file.Files;
import java.nio.file.Path;
import java.time.LocalDateTime;
import java.time.ZoneId;
import java.time.format.DateTimeFormatter;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import org.jspecify.annotations.Nullable;
import picocli.CommandLine.Command;
import picocli.CommandLine.Mixin;
import picocli.CommandLine.Model.CommandSpec;
import picocli.CommandLine.Option;
import picocli.CommandLine.ParameterException;
import picocli.CommandLine.Parameters;
import picocli.CommandLine.ParentCommand;
import picocli.CommandLine.Spec;
import synod.cli.io.CommandFailedException;
import synod.cli.io.Streams;
import synod.cli.local.LocalCluster;
import synod.cli.local.LocalFiles;
import synod.cli.local.LocalNode;
import synod.cli.local.NodeList;
import synod.cli.local.NodePorts;
import synod.membership.Member;
import synod.paxos.Role;
import synod.platform.concurrent.Causes;
import synod.storage.file.DurableFiles;

/**
 * The subcommands of {@code synod cluster} that change the members of a running local cluster. Each
 * combines a {@code synod member} command with an edit of the cluster file and a node's start or
 * stop, and continues where it stopped if it is repeated.
 */
abstract sealed class ClusterMemberCommand implements Runnable {
  @Spec CommandSpec spec;
  @ParentCommand ClusterCommand parent;

  @Option(
      names = "--token-file",
      paramLabel = "FILE",
      description = "A token with the members permission, if needed (or set SYNOD_TOKEN_FILE).")
  private @Nullable Path tokenFile;

  abstract void change(LocalCluster cluster);

  @Override
  public final void run() {
    LocalCluster cluster = parent.open();
    cluster.lock().exclusively(() -> change(cluster));
  }

  /** Runs a member command that changes the cluster. */
  final void member(String... arguments) {
    List<String> line = new ArrayList<>(List.of(arguments));
    line.add("--wait=1m");
    execute(line);
  }

  /** Fails if the cluster does not answer. */
  final boolean isMember(String name) {
    try {
      JsonNode members = new ObjectMapper().readTree(execute(List.of("list", "--json")));
      return members
          .path("members")
          .valueStream()
          .anyMatch(node -> name.equals(node.path("name").asText()));
    } catch (IOException e) {
      throw new CommandFailedException("cannot read the members: " + Causes.message(e), e);
    }
  }

  /** Returns the output of a member command, and drops its advice for nodes started by hand. */
  private byte[] execute(List<String> arguments) {
    LocalFiles files = new LocalFiles(parent.open().directory());
    List<String> line = new ArrayList<>(List.of("member"));
    line.addAll(arguments);
    line.addAll(List.of("--cluster=" + files.cluster(), "--timeout=20s"));
    Optional.ofNullable(tokenFile).ifPresent(file -> line.add("--token-file=" + file));
    files.access(files.load()).ca().ifPresent(ca -> line.add("--ca=" + ca));
    ByteArrayOutputStream output = new ByteArrayOutputStream();
    Streams streams = new Streams(InputStream.nullInputStream(), output, Streams.Format.RAW);
    StringWriter errors = new StringWriter();
    int exitCode =
        Main.commandLineFor(streams, "member")
            .setErr(new PrintWriter(errors))
            .execute(line.toArray(String[]::new));
    if (exitCode != 0) {
      spec.commandLine().getErr().print(errors);
      throw new CommandFailedException(
          spec.name() + " is not complete. Fix what is named above, and repeat it");
    }
    return output.toByteArray();
  }

  final void memberAt(String command, Member node) {
    member(
        command,
        node.name(),
        "--host=" + node.host(),
        "--peer-port=" + node.peerPort(),
        "--client-port=" + node.clientPort());
  }

  final void start(String name) {
    LocalCluster cluster = parent.open();
    cluster.start(cluster.node(name), START_TIMEOUT, parent::say);
  }

  final void printAddress(String name) {
    spec.commandLine().getOut().println(name + "  " + parent.open().node(name).url());
  }

  static Optional<LocalNode> find(LocalCluster cluster, String name) {
    return cluster.nodes().stream().filter(node -> node.name().equals(name)).findFirst();
  }

  @Command(
      name = "add",
      description = {
        "Add a voter to the running cluster, and return once it votes.",
        "By default, it gets the next free ports. Data of an earlier node with that name is moved aside."
      })
  static final class Add extends ClusterMemberCommand {
    @Parameters(paramLabel = "NODE", description = "The new node's name.")
    private String name;

    @Mixin private NodePorts ports;

    @Override
    void change(LocalCluster cluster) {
      Optional<Member> listed = find(cluster, name).map(LocalNode::config);
      if (listed.isEmpty()) {
        NodeList longer = NodeList.of(cluster).with(name, ports.forNewNode(cluster));
        if (isMember(name)) {
          throw new CommandFailedException(
              "%s is a member, but the cluster file does not list it. Restore its line, or run \"synod member remove %s\""
                  .formatted(name, name));
        }
        moveDataAside(new LocalFiles(cluster.directory()).data().resolve(name));
        longer.save();
      } else if (!listed.get().has(Role.ACCEPTOR) || !ports.changesOf(listed.get()).isEmpty()) {
        throw new CommandFailedException(name + " is already listed, with other ports or roles");
      }
      memberAt("add", parent.open().node(name).config());
      start(name);
      member("promote", name);
      printAddress(name);
    }

    private void moveDataAside(Path data) {
      if (!Files.exists(data)) {
        return;
      }
      String time =
          DateTimeFormatter.ofPattern("uuuuMMdd-HHmmss")
              .format(LocalDateTime.now(ZoneId.systemDefault()));
      Path aside = data.resolveSibling(name + ".before-" + time);
      try {
        DurableFiles.renameDurably(data, aside);
      } catch (IOException e) {
        throw new CommandFailedException("cannot move " + data + ": " + Causes.message(e), e);
      }
      parent.say("the earlier data of " + name + " is kept in " + aside);
    }
  }

  @Command(
      name = "remove",
      description = "Remove running or failed nodes from the running cluster. Their data is kept.")
  static final class Remove extends ClusterMemberCommand {
    @Parameters(paramLabel = "NODE", arity = "1..*")
    private List<String> names;

    @Override
    void change(LocalCluster cluster) {
      List<LocalNode> leaving = names.stream().map(cluster::node).toList();
      NodeList shorter = NodeList.of(cluster).without(names);
      List<String> arguments = new ArrayList<>(names);
      arguments.addFirst("remove");
      member(arguments.toArray(String[]::new));
      leaving.forEach(node -> node.stop(ClusterCommand.STOP_TIMEOUT));
      shorter.save();
      parent.say("removed " + LocalCluster.names(leaving));
    }
  }

  @Command(name = "move", description = "Restart a node of the running cluster on other ports.")
  static final class Move extends ClusterMemberCommand {
    @Parameters(paramLabel = "NODE")
    private String name;

    @Mixin private NodePorts ports;

    @Override
    void change(LocalCluster cluster) {
      if (ports.isEmpty()) {
        throw new ParameterException(spec.commandLine(), "move needs --peer-port or --client-port");
      }
      LocalNode old = cluster.node(name);
      Map<String, Integer> changes = ports.changesOf(old.config());
      if (!changes.isEmpty()) {
        NodeList moved = NodeList.of(cluster).with(name, changes);
        old.stop(ClusterCommand.STOP_TIMEOUT);
        moved.save();
      }
      Member node = parent.open().node(name).config();
      // The quorum may need an acceptor, which the others find through the file.
      if (node.has(Role.ACCEPTOR)) {
        start(name);
      }
      memberAt("update", node);
      start(name);
      printAddress(name);
    }
  }
}
