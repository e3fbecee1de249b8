package synod.cli.remote;

import com.typesafe.config.Config;
import java.io.IOException;
import java.nio.file.Path;
import java.time.Duration;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.function.Supplier;
import javax.net.ssl.SSLContext;
import picocli.CommandLine.Option;
import synod.cli.io.Http;
import synod.cli.io.HttpNode;
import synod.cli.io.UsageException;
import synod.cli.local.LocalCluster;
import synod.client.SynodClient;
import synod.client.config.ClientSettings;
import synod.node.config.ConfigFiles;
import synod.node.config.ConfigReader;
import synod.node.config.Hosts;
import synod.node.config.NodeConfig;
import synod.node.security.SecretFile;
import synod.node.security.Tls;
import synod.paxos.Role;

/**
 * Options that select the nodes, and access to them over HTTP. Its methods throw a {@link
 * UsageException} if an option is wrong.
 */
public final class HttpAccess implements ClusterAccess {
  @Option(
      names = "--node",
      order = 50,
      paramLabel = "NAME",
      description = "Use only this node (otherwise any node, with failover to the others).")
  private String only;

  @Option(
      names = "--cluster",
      order = 51,
      paramLabel = "FILE",
      description =
          "The cluster file. Defaults to the file that cluster start created in this directory, or else the"
              + " built-in cluster.conf.")
  private Path clusterFile;

  @Option(
      names = "--http",
      order = 52,
      paramLabel = "HOST:PORT",
      split = ",",
      description = "The nodes' HTTP addresses instead of a file, separated by commas.")
  private List<String> given = List.of();

  @Option(
      names = "--token-file",
      order = 53,
      paramLabel = "FILE",
      defaultValue = "${env:SYNOD_TOKEN_FILE}",
      description =
          "File that contains only the access token for the nodes' HTTP API (or set"
              + " SYNOD_TOKEN_FILE).")
  private Path tokenFile;

  @Option(
      names = "--user",
      order = 54,
      paramLabel = "NAME",
      defaultValue = "${env:SYNOD_USER}",
      description =
          "Log in as this user of the store, instead of a token (or set SYNOD_USER). Asks for the"
              + " password.")
  private String user;

  @Option(
      names = "--password-file",
      order = 55,
      paramLabel = "FILE",
      defaultValue = "${env:SYNOD_PASSWORD_FILE}",
      description =
          "File with the user's password, instead of asking (or set SYNOD_PASSWORD_FILE).")
  private Path passwordFile;

  @Option(
      names = "--ca",
      order = 56,
      paramLabel = "FILE",
      defaultValue = "${env:SYNOD_CA}",
      description = "Use TLS, and verify the nodes with this CA certificate (or set SYNOD_CA).")
  private Path ca;

  private HttpNodes nodes;

  /** Supplies the bearer token. Set by {@link #nodes()}. */
  private Optional<Supplier<String>> token;

  /** Read lazily, because it may require a prompt. */
  private String password;

  @Override
  public Store store() {
    return new HttpStore(nodes());
  }

  @Override
  public HttpNodes nodes() {
    if (nodes == null) {
      List<Address> addresses =
          isHttpOnly() ? chosen(given.stream().map(this::address).toList()) : configured();
      token = shown(addresses);
      nodes = new HttpNodes(addresses, token, trust());
    }
    return nodes;
  }

  @Override
  public boolean isWholeCluster() {
    return only == null && !isHttpOnly();
  }

  @Override
  public SynodClient connect(Duration timeout) {
    // A JVM that has just started may itself be slow, which should not trigger a failover.
    return SynodClient.connect(
        settings()
            .requestTimeout(timeout)
            .attemptTimeout(Duration.ofMillis(1 + timeout.toMillis() / 4))
            .build());
  }

  /** The nodes, in the order in which they were given. */
  public List<? extends HttpNode> endpoints() {
    return nodes().addresses();
  }

  /** Returns an HTTP client with these nodes' token and TLS settings, for custom requests. */
  public Http http(Duration connectTimeout) {
    nodes();
    return new Http(connectTimeout, token, trust());
  }

  /** The settings of a client for these nodes. */
  public ClientSettings.Builder settings() {
    ClientSettings.Builder settings = ClientSettings.builder();
    List<Address> gateways = nodes().addresses().stream().filter(Address::servesClients).toList();
    if (gateways.isEmpty()) {
      throw new UsageException("none of the nodes serves clients: they have no gateway");
    }
    gateways.forEach(node -> settings.node(node.name(), node.host(), node.port()));
    trust().ifPresent(settings::tls);
    if (user == null) {
      token().ifPresent(settings::token);
    } else {
      settings.user(user, password());
    }
    return settings;
  }

  /**
   * Returns the token supplier. Logs in eagerly, so that a wrong password fails before any command.
   */
  private Optional<Supplier<String>> shown(List<Address> addresses) {
    if (user == null) {
      return token().map(token -> () -> token);
    }
    UserToken ofUser =
        new UserToken(new HttpNodes(addresses, Optional.empty(), trust()), user, password());
    ofUser.get();
    return Optional.of(ofUser);
  }

  private String password() {
    if (password == null && passwordFile != null) {
      try {
        password = SecretFile.read(passwordFile).replaceFirst("\\R$", "");
      } catch (IOException e) {
        throw new UsageException("--password-file: " + e.getMessage());
      }
    } else if (password == null) {
      java.io.Console terminal = System.console();
      if (terminal == null) {
        throw new UsageException("--user needs --password-file when there is no terminal");
      }
      char[] typed = terminal.readPassword("Password of %s: ", user);
      password = typed == null ? "" : new String(typed);
    }
    return password;
  }

  /** Reads the token file; empty if none was given. */
  private Optional<String> token() {
    if (tokenFile == null) {
      return Optional.empty();
    }
    try {
      String token = SecretFile.read(tokenFile).strip();
      if (!token.matches("[!-~]+")) {
        throw new UsageException(
            "--token-file: " + tokenFile + ": must hold one token and nothing else");
      }
      return Optional.of(token);
    } catch (IOException e) {
      throw new UsageException("--token-file: " + e.getMessage());
    }
  }

  /** The TLS context; empty for plain HTTP. */
  Optional<SSLContext> trust() {
    try {
      return ca == null ? Optional.empty() : Optional.of(Tls.trusting(ca));
    } catch (IOException e) {
      throw new UsageException("--ca: " + e.getMessage());
    }
  }

  /** Whether only the nodes' HTTP addresses are known. */
  public boolean isHttpOnly() {
    return !given.isEmpty();
  }

  /**
   * @throws synod.node.config.ConfigurationException if the cluster file is unreadable or invalid
   */
  private List<Address> configured() {
    Path file = clusterFile == null ? LocalCluster.clusterFileHere().orElse(null) : clusterFile;
    Config config = new ConfigFiles(null, file, Map.of()).loadCluster();
    return chosen(ConfigReader.nodes(config).stream().map(this::address).toList());
  }

  private List<Address> chosen(List<Address> all) {
    if (only == null) {
      return all;
    }
    List<Address> chosen = all.stream().filter(node -> node.name().equals(only)).toList();
    if (chosen.isEmpty()) {
      throw new UsageException(
          "no node is named %s: the nodes are %s"
              .formatted(only, String.join(", ", all.stream().map(Address::name).toList())));
    }
    return chosen;
  }

  private Address address(NodeConfig.Node node) {
    return new Address(
        node.name(), node.host(), node.httpPort(), ca != null, node.roles().contains(Role.GATEWAY));
  }

  private Address address(String hostAndPort) {
    return address("--http", hostAndPort, ca != null);
  }

  /** Parses a {@code HOST:PORT} option value. */
  public static Address address(String option, String hostAndPort, boolean hasTls) {
    int colon = hostAndPort.lastIndexOf(':');
    try {
      int port = Integer.parseInt(hostAndPort.substring(colon + 1));
      if (colon > 0 && port > 0 && port < 65536) {
        String host = Hosts.bare(hostAndPort.substring(0, colon));
        return new Address(hostAndPort, host, port, hasTls, true);
      }
    } catch (NumberFormatException e) {
      throw notAnAddress(option, hostAndPort);
    }
    throw notAnAddress(option, hostAndPort);
  }

  private static UsageException notAnAddress(String option, String text) {
    return new UsageException(option + " takes HOST:PORT, as in 127.0.0.1:8081, not " + text);
  }
}
