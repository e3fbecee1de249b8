package synod.cli;

import java.io.ByteArrayOutputStream;
import java.io.IOException;
import java.io.PrintWriter;
import java.io.StringWriter;
import java.nio.charset.StandardCharsets;
import java.nio.file.Path;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import java.util.stream.Stream;
import synod.cli.io.CommandFailedException;
import synod.cli.io.Streams;
import synod.cli.local.LocalCluster;
import synod.cli.local.LocalFiles;
import synod.cli.local.LocalNode;
import synod.cli.local.NodeLauncher;
import synod.node.config.ConfigReader;
import synod.node.config.Ports;
import synod.node.security.LocalAccess;
import synod.storage.file.DurableFiles;

/**
 * Changes the members of a running local cluster with {@code synod member}, and updates its {@code
 * cluster.conf} to match. The methods start and stop no processes, and can be repeated after a
 * failure.
 */
public final class LocalMembers {
  private final LocalFiles files;
  private final NodeLauncher launcher;
  private final Duration timeout;

  /**
   * @param timeout how long to wait for a new node to start and catch up
   */
  public LocalMembers(Path directory, NodeLauncher launcher, Duration timeout) {
    this.files = new LocalFiles(directory);
    this.launcher = launcher;
    this.timeout = timeout;
  }

  private LocalCluster cluster() {
    return LocalCluster.open(files.directory(), launcher);
  }

  /**
   * Adds a node as a replica, after which it can be started.
   *
   * @throws CommandFailedException if the cluster refuses the change
   */
  public void admit(String name, String host, Ports ports) {
    List<String> words = new ArrayList<>(List.of("add", name, "--kind", "replica", "--host", host));
    words.addAll(List.of("--peer-port", Integer.toString(ports.akka())));
    words.addAll(List.of("--client-port", Integer.toString(ports.http())));
    if (ports.etcd() != 0) {
      words.addAll(List.of("--etcd-port", Integer.toString(ports.etcd())));
    }
    write(member(words));
  }

  /** Promotes members to voters once they have caught up. */
  public void promote(List<String> names) {
    member(words("promote", names));
    remember(names.get(0));
  }

  /** Replaces a member with an admitted node once that node has caught up. */
  public void replace(String old, String successor) {
    member(List.of("replace", old, successor));
    remember(successor);
  }

  /** Removes members without stopping their processes. */
  public void dismiss(List<String> names) {
    String staying =
        cluster().nodes().stream()
            .map(LocalNode::name)
            .filter(name -> !names.contains(name))
            .findFirst()
            .orElseThrow();
    member(words("remove", names));
    remember(staying);
  }

  /**
   * Rewrites cluster.conf with the current members. The content comes from {@code synod member
   * add}, which prints the file when it is given an existing member.
   */
  private void remember(String member) {
    write(member(List.of("add", member)));
  }

  private void write(String clusterConf) {
    try {
      DurableFiles.replace(files.cluster(), clusterConf);
    } catch (IOException e) {
      throw new CommandFailedException("can't write " + files.cluster() + ": " + e, e);
    }
  }

  private static List<String> words(String change, List<String> names) {
    return Stream.concat(Stream.of(change), names.stream()).toList();
  }

  /** Runs {@code synod member}, and returns what it prints. */
  private String member(List<String> words) {
    List<String> arguments = new ArrayList<>(List.of("member"));
    arguments.addAll(words);
    arguments.addAll(List.of("--cluster", files.cluster().toString()));
    arguments.addAll(List.of("--wait", timeout.toSeconds() + "s"));
    LocalAccess access = ConfigReader.localAccess(files.load());
    access.ca().ifPresent(ca -> arguments.addAll(List.of("--ca", ca.toString())));
    access
        .identity()
        .ifPresent(
            own -> arguments.addAll(List.of("--cert=" + own.certificate(), "--key=" + own.key())));
    ByteArrayOutputStream out = new ByteArrayOutputStream();
    StringWriter err = new StringWriter();
    int code =
        Main.commandLine(new Streams(null, out, Streams.Format.RAW))
            .setErr(new PrintWriter(err))
            .execute(arguments.toArray(String[]::new));
    if (code != 0) {
      throw new CommandFailedException(
          "synod " + String.join(" ", arguments) + " failed: " + err.toString().strip());
    }
    return out.toString(StandardCharsets.UTF_8);
  }
}
