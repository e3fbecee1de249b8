package synod.torture.machine;

import java.net.InetAddress;
import java.net.UnknownHostException;
import java.nio.file.Path;
import java.security.Security;
import java.util.Map;
import java.util.TreeMap;
import java.util.stream.Collectors;
import synod.cli.io.CommandFailedException;
import synod.storage.file.DurableFiles;

/**
 * Host names for the nodes, in a hosts file that only this program and the nodes read. The nodes
 * keep their own DNS cache settings. Not thread-safe.
 */
final class HostNames {
  /** The time for which this program caches a resolved address. */
  static final int CACHE_SECONDS = 1;

  private static final String PROPERTY = "jdk.net.hosts.file";
  private static final String PROBE = "probe";

  private final Path file;
  private final Map<String, String> addresses = new TreeMap<>();

  /**
   * Makes this JVM resolve all host names from the given hosts file. Must be called before the JVM
   * first uses the network.
   *
   * @throws CommandFailedException if the JVM does not use the file
   */
  HostNames(Path file) {
    this.file = file;
    addresses.put("localhost " + Shell.run("uname", "-n"), "127.0.0.1");
    set(PROBE, "127.0.0.1");
    System.setProperty(PROPERTY, file.toString());
    Security.setProperty("networkaddress.cache.ttl", Integer.toString(CACHE_SECONDS));
    try {
      InetAddress.getByName(of(PROBE));
    } catch (UnknownHostException e) {
      throw new CommandFailedException("this JVM has already chosen its resolver", e);
    }
  }

  static String of(String node) {
    return node + ".synod.test";
  }

  /** Returns the flag that makes a node's JVM use the hosts file. */
  String jvmFlag() {
    return "-D" + PROPERTY + "=" + file;
  }

  /** Sets a node's address. The hosts file is replaced atomically. */
  void set(String node, String address) {
    addresses.put(of(node), address);
    String lines =
        addresses.entrySet().stream()
            .map(entry -> entry.getValue() + " " + entry.getKey() + "\n")
            .collect(Collectors.joining());
    Shell.files(file + " cannot be written", () -> DurableFiles.replace(file, lines));
  }
}
