package synod.torture.machine;

import java.io.IOException;
import java.net.InetSocketAddress;
import java.net.Socket;
import java.nio.file.Path;
import java.time.Duration;
import java.util.ArrayList;
import java.util.Collections;
import java.util.EnumMap;
import java.util.EnumSet;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.Set;
import java.util.function.Supplier;
import java.util.stream.Collectors;
import org.jspecify.annotations.Nullable;
import synod.cli.io.CommandFailedException;
import synod.cli.local.LocalNode;
import synod.cli.local.NodeLauncher;
import synod.node.config.Ports;

/**
 * The nodes' simulated machines: network namespaces, clocks, disks and certificates. Each component
 * exists only if the run needs it and the user's permissions allow it. Methods that modify the
 * machines are called only while holding the lock of the {@link Lab}.
 */
public final class Machines {
  private static final Ports PORTS = new Ports(25_520, 8_080);

  /**
   * JVM flags for short-lived nodes. Unlike the demo's nodes, these are under load from their first
   * moment, so delaying their compilations would only cost CPU time.
   */
  private static final List<String> JVM_FLAGS =
      NodeLauncher.small(192, "-XX:CompileThresholdScaling=1");

  /** The faults that also cut the network if they can, but that work without namespaces too. */
  private static final Set<FaultKind> OUTAGES =
      EnumSet.of(
          FaultKind.DISK_LOSS,
          FaultKind.OLD_DISK,
          FaultKind.CLONED_DISK,
          FaultKind.FOREIGN_DISK,
          FaultKind.GROWTH);

  private final String runName = "synod-" + ProcessHandle.current().pid();
  private final Set<FaultKind> wanted;
  private final Map<FaultKind, String> missing = new EnumMap<>(FaultKind.class);

  /** The command prefix of each node. */
  private final Map<String, List<String>> wrappers = new HashMap<>();

  private @Nullable Network network;
  private @Nullable HostNames names;
  private @Nullable CpuLimits cpuLimits;
  private @Nullable Disks disks;
  private @Nullable Clocks clocks;
  private @Nullable CertificateAuthority ca;

  Machines(Set<FaultKind> wanted) {
    this.wanted = wanted;
  }

  /**
   * Creates the network, clocks and certificates for the initial nodes. Disks are mounted
   * separately.
   *
   * @param roundTrip the steady delay between the nodes, or zero
   */
  void create(Path directory, List<String> nodes, boolean tls, Duration roundTrip) {
    Set<FaultKind> onNetwork =
        EnumSet.of(
            FaultKind.VANISH,
            FaultKind.PARTITION,
            FaultKind.LATENCY,
            FaultKind.LOSS,
            FaultKind.BANDWIDTH,
            FaultKind.TURNOVER,
            FaultKind.TURNOVER_KILL);
    onNetwork.addAll(OUTAGES);
    // Set up the host names first, because the JVM chooses its resolver when it first uses the
    // network.
    names =
        tryFor(
            "host names",
            Set.of(FaultKind.VANISH),
            () -> new HostNames(directory.resolve("hosts")));
    if (roundTrip.isZero()) {
      network = tryFor("network namespaces", onNetwork, () -> Network.create(runName, nodes));
    } else {
      try {
        network = Network.create(runName, nodes);
        network.startDelay(roundTrip);
      } catch (CommandFailedException e) {
        throw new CommandFailedException(
            "--round-trip needs root, network namespaces, a TUN device and perl: " + e.getMessage(),
            e);
      }
    }
    missing.keySet().removeAll(OUTAGES);
    cpuLimits = tryFor("control groups", Set.of(FaultKind.CPU), () -> new CpuLimits(runName));
    nodes.forEach(this::publishAddress);
    clocks =
        tryFor(
            "clocks that can be set",
            Set.of(FaultKind.CLOCK),
            () -> new Clocks(directory.resolve("clocks"), nodes));
    nodes.forEach(this::wrap);
    if (tls) {
      List<String> subjects = nodes.stream().map(node -> node + "=" + host(node)).toList();
      ca = new CertificateAuthority(directory.resolve("certs"), subjects, clocks());
    }
  }

  /** Mounts a disk of the given size on the data directory of each node. */
  void mountDisks(List<LocalNode> nodes, long bytes) {
    Map<String, Path> data =
        nodes.stream().collect(Collectors.toMap(LocalNode::name, LocalNode::dataDirectory));
    disks =
        tryFor(
            "loop devices",
            Set.of(FaultKind.POWER_LOSS, FaultKind.LAST_FRAME),
            () -> Disks.mount(runName, data, bytes, true));
    if (disks == null) {
      disks =
          tryFor(
              "RAM disks",
              Set.of(FaultKind.DISK_FULL),
              () -> Disks.mount(runName, data, bytes, false));
    }
  }

  /**
   * Creates a component that the given kinds of faults need. Returns null if none of these kinds is
   * selected or if creation fails.
   */
  private <T> @Nullable T tryFor(String what, Set<FaultKind> uses, Supplier<T> creation) {
    List<FaultKind> needed = uses.stream().filter(wanted::contains).toList();
    try {
      return needed.isEmpty() ? null : creation.get();
    } catch (CommandFailedException e) {
      needed.forEach(kind -> missing.put(kind, "no " + what + " here: " + e.getMessage()));
      return null;
    }
  }

  /** Sets up the simulated machine for an additional node. */
  void add(String node, Path dataDirectory) {
    network().ifPresent(all -> all.add(node));
    publishAddress(node);
    clocks().ifPresent(all -> all.set(node, 0));
    disks().ifPresent(all -> all.mount(node, dataDirectory));
    ca().ifPresent(issuer -> issuer.certify(List.of(node + "=" + host(node))));
    wrap(node);
  }

  /** Removes the disk and the address of a node that is not running. */
  void remove(String node) {
    disks().ifPresent(all -> all.unmount(node));
    network().ifPresent(all -> all.remove(node));
  }

  /** Assigns a new network namespace and a new address to a stopped node. */
  void move(String node) {
    network().orElseThrow().remove(node);
    network().orElseThrow().add(node);
    publishAddress(node);
  }

  private void publishAddress(String node) {
    if (names != null && network != null) {
      names.set(node, network.address(node));
    }
  }

  private void wrap(String node) {
    List<String> words = new ArrayList<>();
    network().ifPresent(all -> words.addAll(all.enter(node)));
    clocks().ifPresent(all -> words.addAll(all.commandPrefix(node)));
    wrappers.put(node, words);
  }

  /** Returns a launcher that starts each node on its simulated machine. */
  NodeLauncher launcher() {
    List<String> flags = new ArrayList<>(JVM_FLAGS);
    if (names != null) {
      flags.add(names.jvmFlag());
    }
    return new NodeLauncher(NodeLauncher.REAL.mainClass(), flags, wrappers);
  }

  String host(String node) {
    if (network == null) {
      return "127.0.0.1";
    }
    return names == null ? network.address(node) : HostNames.of(node);
  }

  /** Returns the ports for the given number of new nodes. */
  List<Ports> ports(int count) {
    return network == null ? Ports.free(count) : Collections.nCopies(count, PORTS);
  }

  /**
   * Connects a socket and returns the socket to use. With TLS, the result is a wrapper around the
   * given socket.
   *
   * @param protocols the application protocols to offer with TLS, if any
   */
  public Socket connect(Socket socket, InetSocketAddress address, int millis, String... protocols)
      throws IOException {
    socket.connect(address, millis);
    socket.setSoTimeout(millis);
    return ca == null ? socket : ca.encrypted(socket, protocols);
  }

  /**
   * Returns the selected kinds of faults that this machine does not support, each with the reason.
   */
  public Map<FaultKind, String> missing() {
    return Map.copyOf(missing);
  }

  public Optional<Network> network() {
    return Optional.ofNullable(network);
  }

  public Optional<CpuLimits> cpuLimits() {
    return Optional.ofNullable(cpuLimits);
  }

  public Optional<Disks> disks() {
    return Optional.ofNullable(disks);
  }

  public Optional<Clocks> clocks() {
    return Optional.ofNullable(clocks);
  }

  Optional<CertificateAuthority> ca() {
    return Optional.ofNullable(ca);
  }
}
