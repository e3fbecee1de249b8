package synod.torture.machine;

import static java.util.Objects.requireNonNull;

import java.io.IOException;
import java.net.ConnectException;
import java.net.InetSocketAddress;
import java.net.NoRouteToHostException;
import java.net.Socket;
import java.net.SocketTimeoutException;
import java.time.Duration;
import java.util.ArrayDeque;
import java.util.ArrayList;
import java.util.Arrays;
import java.util.Collections;
import java.util.Deque;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Locale;
import java.util.Map;
import java.util.Random;
import java.util.concurrent.ConcurrentHashMap;
import java.util.function.Predicate;
import java.util.regex.Matcher;
import java.util.regex.Pattern;
import java.util.stream.Collectors;
import java.util.stream.IntStream;
import java.util.stream.Stream;
import synod.cli.io.CommandFailedException;
import synod.platform.concurrent.Causes;
import synod.platform.concurrent.Poll;

/**
 * A virtual network on this machine. Each node has a network namespace with its own address,
 * connected by a veth pair to a bridge in a separate namespace. Another veth pair connects the
 * bridge to the host, where the clients run. That interface is the only change to the host's
 * network. Requires root.
 */
public final class Network implements AutoCloseable {
  static final String INSIDE = "eth0";
  private static final String BRIDGE = "br0";
  private static final int CLIENTS = 254;
  private static final int TRIES = 50;
  private static final int CLOSED_PORT = 9;
  private static final int CONNECT_MILLIS = 200;
  private static final Duration REACHED_WITHIN = Duration.ofSeconds(10);
  private static final Pattern COUNTER = Pattern.compile("^\\[(\\d+):\\d+] -A INPUT (.*)");

  private static final String SOME = "-m statistic --mode random --probability ";

  private final String name;
  private final String subnet;

  /** The last octet of each node's address, in the order in which the nodes were added. */
  private final Map<String, Integer> numbers = Collections.synchronizedMap(new LinkedHashMap<>());

  /**
   * The available values for the last octet of an IP address. Values freed by removed nodes are
   * reused last.
   */
  private final Deque<Integer> unused =
      new ArrayDeque<>(IntStream.range(1, CLIENTS).boxed().toList());

  /** The lines that add the steady delay, by the sending node. */
  private final Map<String, DelayLine> delays = new ConcurrentHashMap<>();

  private Duration roundTrip = Duration.ZERO;

  /**
   * Packets to drop at a node.
   *
   * @param at the receiving node
   * @param from the packets' source address
   * @param share the fraction to drop, up to 1
   */
  public record Drop(String at, String from, double share) {}

  private Network(String name, String subnet) {
    this.name = name;
    this.subnet = subnet;
  }

  /**
   * Creates the network, leaving nothing behind on failure. When this method returns, the host can
   * reach all nodes.
   *
   * @param name a name unique to this run, used as the prefix of the namespaces' names
   * @param nodes the nodes' names
   * @throws CommandFailedException with the reason for a failure
   */
  public static Network create(String name, List<String> nodes) {
    for (String tool : List.of("ip", "ss", "tc", "iptables-restore", "iptables-save", "nsenter")) {
      if (Shell.find(tool).isEmpty()) {
        throw new CommandFailedException(
            tool + " is not installed (Debian: apt install iproute2 iptables util-linux)");
      }
    }
    Network network = new Network(name, unusedSubnet());
    try {
      network.make(nodes);
      nodes.forEach(network::awaitReached);
    } catch (CommandFailedException e) {
      network.close();
      throw e;
    }
    return network;
  }

  /**
   * Adds a node. When this method returns, the host can reach the node.
   *
   * @throws CommandFailedException with the reason for a failure
   */
  void add(String node) {
    plug(node);
    if (!roundTrip.isZero()) {
      delay(node);
    }
    awaitReached(node);
  }

  /**
   * Delays all packets between nodes, including the nodes that are added later. The packets of
   * clients are not delayed. Call this method at most once.
   *
   * @throws CommandFailedException if this machine does not support delaying packets
   */
  void startDelay(Duration roundTrip) {
    this.roundTrip = roundTrip;
    nodes().forEach(this::delay);
  }

  /**
   * Each half of the subnet is more specific than the interface's own route, and less specific than
   * the addresses that a fault delays.
   */
  private void delay(String node) {
    ip("-n", namespace(node), "route", "add", clients(), "dev", INSIDE);
    List<String> halves = List.of(subnet + ".0/25", subnet + ".128/25");
    delays.put(node, new DelayLine(this, node, halves, roundTrip.toMillis() / 2.0));
  }

  /**
   * Ends the steady delay, and returns the number of delayed packets that the remaining nodes sent.
   *
   * @throws CommandFailedException if the delay of a node has ended early
   */
  public long endDelay() {
    return nodes().stream().mapToLong(this::endDelay).sum();
  }

  private long endDelay(String node) {
    DelayLine line = delays.remove(node);
    return line == null ? 0 : line.end();
  }

  /**
   * Removes a node whose processes have exited. Its address stops responding, like a machine that
   * is switched off.
   */
  void remove(String node) {
    endDelay(node);
    // Delete the interface explicitly, because sockets that are still closing keep the namespace
    // and its interface alive.
    ip("-n", bridgeNamespace(), "link", "del", node);
    ip("netns", "del", namespace(node));
    unused.add(requireNonNull(numbers.remove(node)));
  }

  private List<String> nodes() {
    return List.copyOf(numbers.keySet());
  }

  private void make(List<String> all) {
    ip("netns", "add", bridgeNamespace());
    ip("-n", bridgeNamespace(), "link", "add", BRIDGE, "type", "bridge");
    ip("-n", bridgeNamespace(), "link", "set", BRIDGE, "up");
    all.forEach(this::plug);
    plug("host", hostInterface());
    ip("addr", "add", clients() + "/24", "dev", hostInterface());
    ip("link", "set", hostInterface(), "up");
  }

  private void plug(String node) {
    numbers.put(node, unused.remove());
    String machine = namespace(node);
    ip("netns", "add", machine);
    plug(node, INSIDE, "netns", machine);
    ip("-n", machine, "addr", "add", address(node) + "/24", "dev", INSIDE);
    ip("-n", machine, "link", "set", INSIDE, "up");
    ip("-n", machine, "link", "set", "lo", "up");
    firewall(node, List.of());
  }

  /** Waits until the host can reach a node: new interfaces may take a moment to carry packets. */
  private void awaitReached(String node) {
    if (!Poll.until(REACHED_WITHIN, Duration.ZERO, () -> isReached(node))) {
      throw new CommandFailedException(
          "the network namespace of " + node + " is not reachable at " + address(node));
    }
  }

  private boolean isReached(String node) {
    try (Socket socket = new Socket()) {
      socket.connect(new InetSocketAddress(address(node), CLOSED_PORT), CONNECT_MILLIS);
      return true;
    } catch (ConnectException e) {
      // A refused connection proves that the node's address is reachable.
      return true;
    } catch (SocketTimeoutException | NoRouteToHostException e) {
      return false;
    } catch (IOException e) {
      throw new CommandFailedException(
          "cannot connect to " + address(node) + ": " + Causes.message(e), e);
    }
  }

  /** Creates a veth pair and attaches one end to the bridge. */
  private void plug(String end, String... other) {
    String command = "link add %s netns %s type veth peer name %s";
    ip(command.formatted(end, bridgeNamespace(), String.join(" ", other)).split(" "));
    ip("-n", bridgeNamespace(), "link", "set", end, "master", BRIDGE, "up");
  }

  private static String unusedSubnet() {
    Random random = new Random();
    for (int i = 0; i < TRIES; i++) {
      String subnet = "10." + random.nextInt(64, 255) + "." + random.nextInt(256);
      String covering = ip("-4", "route", "show", "match", subnet + ".0/24");
      String inside = ip("-4", "route", "show", "root", subnet + ".0/24");
      if (inside.isEmpty() && covering.lines().allMatch(line -> line.startsWith("default"))) {
        return subnet;
      }
    }
    throw new CommandFailedException("no private subnet is free");
  }

  private String bridgeNamespace() {
    return name + "-bridge";
  }

  private String namespace(String node) {
    return name + "-" + node;
  }

  /** Name of the host's interface; the kernel allows at most 15 characters. */
  private String hostInterface() {
    return name.replace("-", "");
  }

  /** Returns the address at which clients and other nodes reach the given node. */
  public String address(String node) {
    return subnet + "." + numbers.get(node);
  }

  /** Returns the source address that all clients use, including this program. */
  public String clients() {
    return subnet + "." + CLIENTS;
  }

  /** The command prefix that runs a process in a node's namespace. */
  public List<String> enter(String node) {
    return List.of("nsenter", "--net=/run/netns/" + namespace(node));
  }

  private String in(String node, String input, String... command) {
    return Shell.run(Stream.concat(enter(node).stream(), Arrays.stream(command)).toList(), input);
  }

  /** Replaces the current packet-drop rules with the given rules. */
  public void drop(List<Drop> drops) {
    Map<String, List<Drop>> byNode = drops.stream().collect(Collectors.groupingBy(Drop::at));
    byNode.forEach(this::firewall);
  }

  /** Returns the number of packets dropped by each rule, or 0 for a rule that is not active. */
  public List<Long> dropped(List<Drop> drops) {
    return counters(drops, rule -> rule.endsWith("-j DROP"));
  }

  /** Returns the number of packets that matched each rule, whether or not they were dropped. */
  public List<Long> tried(List<Drop> drops) {
    return counters(drops, rule -> !rule.contains(SOME));
  }

  private List<Long> counters(List<Drop> drops, Predicate<String> wanted) {
    List<Long> counts = new ArrayList<>();
    for (String node : nodes()) {
      if (drops.stream().anyMatch(drop -> drop.at().equals(node))) {
        for (String line : in(node, "", "iptables-save", "-c", "-t", "filter").lines().toList()) {
          Matcher matcher = COUNTER.matcher(line);
          if (matcher.find() && wanted.test(matcher.group(2).strip())) {
            counts.add(Long.parseLong(matcher.group(1)));
          }
        }
      }
    }
    return counts;
  }

  private void firewall(String node, List<Drop> drops) {
    String rules = drops.stream().map(Network::rules).collect(Collectors.joining());
    in(
        node,
        "*filter\n:INPUT ACCEPT [0:0]\n:FORWARD ACCEPT [0:0]\n:OUTPUT ACCEPT [0:0]\n"
            + rules
            + "COMMIT\n",
        "iptables-restore");
  }

  /**
   * Returns the iptables rules that implement the given {@link Drop}. If only a fraction of the
   * packets is dropped, a second rule counts all matching packets.
   */
  private static String rules(Drop drop) {
    String from = "-A INPUT -s " + drop.from() + "/32";
    return drop.share() < 1
        ? String.format(Locale.ROOT, "%s\n%s %s%.4f -j DROP\n", from, from, SOME, drop.share())
        : from + " -j DROP\n";
  }

  /**
   * Sets the queueing discipline for a node's outgoing packets.
   *
   * @param discipline the space-separated arguments of {@code tc qdisc}, starting with the
   *     discipline's name
   * @throws CommandFailedException if the kernel doesn't support it
   */
  public void shape(String node, String discipline) {
    in(node, "", ("tc qdisc add dev " + INSIDE + " root " + discipline).split(" "));
  }

  public void unshape(String node) {
    in(node, "", "tc", "qdisc", "del", "dev", INSIDE, "root");
  }

  /** Returns a counter from the statistics of the queueing discipline set by {@link #shape}. */
  public long statistic(String node, Pattern number) {
    Matcher matcher =
        number.matcher(in(node, "", "tc", "-s", "qdisc", "show", "dev", INSIDE, "root"));
    return matcher.find() ? Long.parseLong(matcher.group(1)) : 0;
  }

  /** Returns the number of a node's established TCP connections to other machines. */
  public long connections(String node) {
    return in(node, "", "ss", "-Htn", "state", "established", "src", address(node)).lines().count();
  }

  /** Disconnects a node from the network completely, as if its cable were unplugged. */
  public void unplug(String node) {
    ip("-n", bridgeNamespace(), "link", "set", node, "down");
  }

  /** Undoes {@link #unplug}. */
  public void replug(String node) {
    ip("-n", bridgeNamespace(), "link", "set", node, "up");
  }

  /** Removes all rules that drop packets. */
  public void heal() {
    nodes().forEach(node -> firewall(node, List.of()));
  }

  /**
   * Removes all components of the network that were created. The nodes' processes must have exited.
   */
  @Override
  public void close() {
    delays.values().forEach(DelayLine::abort);
    String interfaces = ip("-br", "link");
    if (interfaces.lines().anyMatch(line -> line.startsWith(hostInterface() + "@"))) {
      ip("link", "del", hostInterface());
    }
    List<String> there =
        ip("netns", "list").lines().map(line -> line.strip().split(" ")[0]).toList();
    Stream.concat(nodes().stream().map(this::namespace), Stream.of(bridgeNamespace()))
        .filter(there::contains)
        .forEach(machine -> ip("netns", "del", machine));
  }

  private static String ip(String... arguments) {
    return Shell.run(Stream.concat(Stream.of("ip"), Arrays.stream(arguments)).toList());
  }
}
