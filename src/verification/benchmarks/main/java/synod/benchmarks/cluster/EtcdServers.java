package synod.benchmarks.cluster;

import java.io.File;
import java.io.IOException;
import java.net.InetSocketAddress;
import java.nio.file.Files;
import java.nio.file.Path;
import java.time.Duration;
import java.util.ArrayList;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.OptionalLong;
import java.util.stream.Collectors;
import java.util.stream.Stream;
import synod.benchmarks.cluster.Servers.Member;
import synod.cli.io.CommandFailedException;
import synod.node.config.Ports;
import synod.platform.concurrent.Causes;
import synod.testsupport.ChildProcesses;

/**
 * An etcd cluster on free ports. Each member is a process with its own data directory. The cluster
 * uses etcd's defaults, so every write is synced. The only exception is the storage quota, which is
 * raised because a long run would exceed the default.
 */
public final class EtcdServers implements Servers {
  private static final Duration START_TIMEOUT = Duration.ofSeconds(60);
  private static final Duration ELECTION_TIMEOUT = Duration.ofSeconds(5);
  private static final List<String> FLAGS =
      List.of(
          "--quota-backend-bytes",
          Long.toString(8L << 30),
          "--logger",
          "zap",
          "--log-level",
          "warn");
  private static final String LOOPBACK = "127.0.0.1";
  private static final Path SETSID = Path.of("/usr/bin/setsid");

  private final String program;
  private final Path directory;
  private final List<String> flags;
  private final Map<String, String> environment;
  private final Security security;
  private final Map<String, Ports> ports = new LinkedHashMap<>();
  private final Map<String, Integer> listenPeerPorts = new LinkedHashMap<>();
  private final ChildProcesses processes = new ChildProcesses();
  private volatile String version = "etcd";

  /**
   * Prepares a cluster without starting it.
   *
   * @param directory the directory to create
   * @param program as for {@link #find}
   * @param relay carries the traffic between the members; null for direct connections
   */
  public EtcdServers(
      Path directory, int members, Path program, Security security, DelayRelay relay) {
    this(directory, Ports.free(members), program, FLAGS, Map.of(), security);
    if (relay != null) {
      listenPeerPorts.replaceAll((name, port) -> relay.intercept(port));
    }
  }

  /**
   * Prepares a cluster of any program that takes etcd's flags. The directory may already have data.
   *
   * @param flags the flags other than the names, addresses and directories
   * @param environment additional environment variables of the members
   */
  public EtcdServers(
      Path directory,
      List<Ports> members,
      Path program,
      List<String> flags,
      Map<String, String> environment,
      Security security) {
    this.security = security;
    this.program = find(program);
    this.directory = directory;
    this.flags = flags;
    this.environment = environment;
    members.forEach(member -> ports.put("m" + (ports.size() + 1), member));
    ports.forEach((name, member) -> listenPeerPorts.put(name, member.peer()));
  }

  /**
   * Returns the path of the etcd executable.
   *
   * @param chosen the path that the user specified; null to search the PATH
   * @throws CommandFailedException if the executable doesn't exist; the message says how to install
   *     etcd
   */
  public static String find(Path chosen) {
    if (chosen != null && !Files.isExecutable(chosen)) {
      throw new CommandFailedException("--etcd: no such program: " + chosen);
    }
    Optional<Path> found = Optional.ofNullable(chosen).or(EtcdServers::installed);
    if (found.isEmpty()) {
      throw new CommandFailedException(
          "etcd is not installed (Debian: apt install etcd-server); use --etcd FILE if it is not on the PATH");
    }
    return found.get().toAbsolutePath().toString();
  }

  /** The etcd program on the PATH. */
  public static Optional<Path> installed() {
    return Stream.of(System.getenv().getOrDefault("PATH", "").split(File.pathSeparator))
        .filter(place -> !place.isEmpty())
        .map(place -> Path.of(place, "etcd"))
        .filter(Files::isExecutable)
        .findFirst();
  }

  @Override
  public void launch() {
    members().stream().filter(member -> member.pid().isEmpty()).forEach(this::start);
  }

  @Override
  public void start() {
    launch();
    try {
      Retry.await(START_TIMEOUT, "etcd isn't available", this::isHealthy);
      version = "etcd " + leader().get("/version").path("etcdserver").asText();
    } catch (IOException | CommandFailedException e) {
      throw new CommandFailedException(Causes.message(e) + logTails(), e);
    }
  }

  private boolean isHealthy() throws IOException {
    requireRunning();
    for (Member member : members()) {
      if (!member.get("/health").path("health").asText().equals("true")) {
        return false;
      }
    }
    return findLeader() != null;
  }

  private void start(Member member) {
    try {
      Files.createDirectories(directory);
      ProcessBuilder builder = new ProcessBuilder(command(member));
      builder.environment().putAll(environment);
      processes.start(member.name(), builder, directory.resolve(member.name() + ".log"));
    } catch (IOException e) {
      throw new CommandFailedException("etcd cannot be started: " + Causes.message(e), e);
    }
  }

  private List<String> command(Member member) {
    List<String> command = new ArrayList<>();
    // Without setsid, Ctrl-C in the terminal would stop the member too.
    if (Files.isExecutable(SETSID)) {
      command.add(SETSID.toString());
    }
    String peers =
        members().stream().map(m -> m.name() + "=" + peerUrl(m)).collect(Collectors.joining(","));
    command.addAll(List.of(program, "--name", member.name()));
    command.addAll(List.of("--data-dir", directory.resolve(member.name()).toString()));
    command.addAll(List.of("--listen-client-urls", member.url()));
    command.addAll(List.of("--advertise-client-urls", member.url()));
    command.addAll(List.of("--listen-peer-urls", url(listenPeerPorts.get(member.name()))));
    command.addAll(List.of("--initial-advertise-peer-urls", peerUrl(member)));
    command.addAll(List.of("--initial-cluster", peers, "--initial-cluster-state", "new"));
    command.addAll(List.of("--initial-cluster-token", directory.toString()));
    command.addAll(security.etcdFlags());
    command.addAll(flags);
    return command;
  }

  private String peerUrl(Member member) {
    return url(ports.get(member.name()).peer());
  }

  private String url(int port) {
    return security.scheme() + LOOPBACK + ":" + port;
  }

  @Override
  public List<Member> members() {
    return ports.keySet().stream().map(this::member).toList();
  }

  private Member member(String name) {
    InetSocketAddress address = new InetSocketAddress(LOOPBACK, ports.get(name).client());

    return new Member(
        name,
        address,
        processes.isAlive(name) ? OptionalLong.of(processes.get(name).pid()) : OptionalLong.empty(),
        security);
  }

  @Override
  public Member leader() {
    return Retry.until(ELECTION_TIMEOUT, "etcd has no leader", this::findLeader);
  }

  /** Returns the member that reports itself as the leader; null if there is none. */
  public Member findLeader() throws IOException {
    for (Member member : members()) {
      if (member.pid().isPresent() && member.metrics().get("etcd_server_is_leader") == 1) {
        return member;
      }
    }
    return null;
  }

  @Override
  public void kill(Member member) {
    processes.kill(member.name());
  }

  @Override
  public String version() {
    return version;
  }

  @Override
  public Counters counters() {
    // Every member counts every leader change, so take the maximum.
    return Counters.read(members(), "etcd_server_leader_changes_seen_total", Math::max);
  }

  private String logTails() {
    return ports.keySet().stream()
        .map(name -> "\n" + processes.describe(name))
        .collect(Collectors.joining());
  }

  @Override
  public void close() {
    processes.close();
  }
}
