package synod.cli;

import java.io.ByteArrayOutputStream;
import java.io.IOException;
import java.io.PrintWriter;
import java.io.StringWriter;
import java.nio.charset.StandardCharsets;
import java.nio.file.Files;
import java.nio.file.Path;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import java.util.function.Consumer;
import java.util.stream.IntStream;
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
 * Changes the membership of a running local cluster, and updates its processes and {@code
 * cluster.conf} to match. The changes themselves are delegated to {@code synod member}. The methods
 * that only change membership start and stop no processes, and can be retried after a failure.
 */
public final class LocalMembers {
  private static final String HOST = "127.0.0.1";
  private static final Duration TIMEOUT = Duration.ofMinutes(10);

  private final LocalFiles files;
  private final NodeLauncher launcher;
  private final Duration timeout;
  private final Consumer<String> progress;

  public LocalMembers(Path directory, NodeLauncher launcher, Consumer<String> progress) {
    this(directory, launcher, TIMEOUT, progress);
  }

  /**
   * @param timeout how long to wait for a new node to start and catch up
   */
  public LocalMembers(
      Path directory, NodeLauncher launcher, Duration timeout, Consumer<String> progress) {
    this.files = new LocalFiles(directory);
    this.launcher = launcher;
    this.timeout = timeout;
    this.progress = progress;
  }

  private LocalCluster cluster() {
    return LocalCluster.open(files.directory(), launcher);
  }

  /**
   * Adds a voting node.
   *
   * @return the new node's name
   */
  String add() {
    return startVoter(name -> promote(List.of(name)));
  }

  /**
   * Replaces a node, which may be dead, with a new node.
   *
   * @return the new node's name
   */
  public String replace(String old) {
    LocalNode leaving = cluster().node(old);
    String name = startVoter(successor -> replace(old, successor));
    leaving.terminate();
    return name;
  }

  /** Removes nodes and stops their processes. Their data is kept. */
  void remove(List<String> names) {
    List<LocalNode> leaving = names.stream().map(cluster()::node).toList();
    dismiss(names);
    leaving.forEach(LocalNode::terminate);
  }

  /**
   * Adds a node as a non-voting member, after which it can be started.
   *
   * @throws CommandFailedException if the cluster refuses the change
   */
  public void admit(String name, String host, Ports ports) {
    List<String> words = new ArrayList<>(List.of("add", name, "--host", host));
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
   * Starts a new node and makes it a voter. If this method fails, the next call resumes adding the
   * same node.
   */
  private String startVoter(Consumer<String> giveVote) {
    Path note = files.joining();
    try {
      String unfinished = Files.exists(note) ? Files.readString(note) : "";
      String name = unfinished.isEmpty() ? freeName() : unfinished;
      DurableFiles.replace(note, name);
      admit(name, HOST, Ports.free(1).get(0));
      cluster().node(name).start();
      progress.accept("starting " + name + ", which becomes a voter once it has caught up");
      giveVote.accept(name);
      Files.delete(note);
      return name;
    } catch (IOException e) {
      throw new CommandFailedException("can't use " + note + ": " + e, e);
    }
  }

  private String freeName() {
    List<String> taken = cluster().nodes().stream().map(LocalNode::name).toList();
    return IntStream.iterate(taken.size() + 1, i -> i + 1)
        .mapToObj(i -> "n" + i)
        .filter(free -> !taken.contains(free) && !Files.exists(files.data().resolve(free)))
        .findFirst()
        .orElseThrow();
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
