package synod.cli.remote;

import static java.util.Objects.requireNonNull;

import com.typesafe.config.Config;
import java.io.Console;
import java.io.IOException;
import java.nio.file.Path;
import java.time.Duration;
import java.util.Collections;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.function.Consumer;
import java.util.function.Supplier;
import javax.net.ssl.SSLContext;
import org.jspecify.annotations.Nullable;
import picocli.CommandLine.Option;
import synod.cli.http.Http;
import synod.cli.http.HttpAnswer;
import synod.cli.http.HttpNode;
import synod.cli.io.Installation;
import synod.cli.io.UsageException;
import synod.cli.local.LocalCluster;
import synod.cli.local.OwnNodes;
import synod.client.SynodClient;
import synod.client.access.InternalClient;
import synod.client.config.ClientSettings;
import synod.client.exception.RefusedException;
import synod.concurrent.Causes;
import synod.concurrent.Worker;
import synod.io.SecretFile;
import synod.membership.Member;
import synod.model.Reason;
import synod.node.config.ConfigFiles;
import synod.node.config.ConfigReader;
import synod.node.config.ConfigurationException;
import synod.node.security.Tls;
import synod.node.security.TlsSettings.Identity;
import synod.paxos.Role;

/**
 * The options that select a cluster's nodes, and the connections to those nodes, which are opened
 * on first use. The methods throw a {@link UsageException} if an option is invalid. Not
 * thread-safe.
 */
public final class ClusterAccess implements AutoCloseable {
  private static final Duration IDENTITY_TIMEOUT = Duration.ofSeconds(5);

  /** Long enough for TCP to repeat its first packet twice. */
  private static final Duration CONNECT_TIMEOUT = Duration.ofSeconds(4);

  @Option(
      names = "--node",
      order = 50,
      paramLabel = "NAME",
      description = "Use only this node (otherwise any node, with failover to the others).")
  private @Nullable String only;

  @Option(
      names = "--cluster",
      order = 51,
      paramLabel = "FILE",
      description =
          "The cluster file. Defaults to the file that cluster start created in this directory (unless only nodes that were started by hand run here), then"
              + " the cluster.conf of the source tree or package.")
  private @Nullable Path clusterFile;

  @Option(
      names = "--http",
      order = 52,
      paramLabel = "ADDRESS",
      split = ",",
      description =
          "The nodes' URLs or HOST:PORT addresses, separated by commas, instead of a cluster file.")
  private List<String> given = List.of();

  @Option(
      names = "--token-file",
      order = 53,
      paramLabel = "FILE",
      defaultValue = "${env:SYNOD_TOKEN_FILE}",
      description =
          "File that contains only the access token for the nodes' HTTP API (or set"
              + " SYNOD_TOKEN_FILE).")
  private @Nullable Path tokenFile;

  @Option(
      names = "--user",
      order = 54,
      paramLabel = "NAME",
      defaultValue = "${env:SYNOD_USER}",
      description =
          "Log in as this user instead of using a token (or set SYNOD_USER). Prompts for the"
              + " password.")
  private @Nullable String user;

  @Option(
      names = "--password-file",
      order = 55,
      paramLabel = "FILE",
      defaultValue = "${env:SYNOD_PASSWORD_FILE}",
      description =
          "Read the user's password from this file instead of prompting (or set SYNOD_PASSWORD_FILE).")
  private @Nullable Path passwordFile;

  @Option(
      names = "--ca",
      order = 56,
      paramLabel = "FILE",
      defaultValue = "${env:SYNOD_CA}",
      description = "Use TLS, and verify the nodes with this CA certificate (or set SYNOD_CA).")
  private @Nullable Path ca;

  @Option(
      names = "--cert",
      order = 57,
      paramLabel = "FILE",
      defaultValue = "${env:SYNOD_CERT}",
      description = "Present this client certificate; needs --key and --ca (or set SYNOD_CERT).")
  private @Nullable Path certificate;

  @Option(
      names = "--key",
      order = 58,
      paramLabel = "FILE",
      defaultValue = "${env:SYNOD_KEY}",
      description = "The private key of the client certificate (or set SYNOD_KEY).")
  private @Nullable Path key;

  private @Nullable Selection selection;
  private @Nullable HttpNodes nodes;
  private @Nullable SynodClient client;

  /** The console's client, if this object serves one of its lines; otherwise null. */
  private @Nullable SynodClient ofConsole;

  private Optional<Consumer<String>> answerListener = Optional.empty();

  /** Supplies the bearer token. Set by {@link #nodes()}. */
  private Optional<Supplier<String>> token = Optional.empty();

  /** The user's password. It is read lazily, because reading it may require a prompt. */
  private @Nullable String password;

  /** The nodes in the cluster file; null until it has been read. */
  private @Nullable List<Member> configured;

  public ClusterAccess() {}

  /** Selects one node of a console's cluster, with the same credentials and session. */
  ClusterAccess(ClusterAccess console, String node) {
    only = node;
    ofConsole = console.client;
    given = console.given;
    clusterFile = console.clusterFile;
    selection = console.selection;
    configured = console.configured;
    tokenFile = console.tokenFile;
    user = console.user;
    passwordFile = console.passwordFile;
    password = console.password;
    ca = console.ca;
    certificate = console.certificate;
    key = console.key;
    answerListener = console.answerListener;
  }

  /** The nodes' HTTP API, for status and administration. */
  public HttpNodes nodes() {
    requireOwnCluster();
    if (nodes == null) {
      List<HttpAddress> addresses = addresses();
      token = tokenSupplier(addresses);
      nodes = new HttpNodes(addresses, token, trust());
    }
    return nodes;
  }

  /** The addresses of the selected nodes. This method opens no connection. */
  public List<HttpAddress> addresses() {
    List<HttpAddress> all =
        given.isEmpty()
            ? configured().stream().map(this::address).toList()
            : given.stream().map(value -> HttpAddress.parse("--http", value, ca != null)).toList();
    return only == null ? all : List.of(HttpAddress.named(only, all));
  }

  /**
   * Refuses to use a local cluster while something else listens at one of its addresses. A console
   * can outlive its cluster, so each command repeats the check.
   *
   * @throws RefusedException if a listener cannot be identified as a node of that cluster
   */
  private void requireOwnCluster() {
    Optional<OwnNodes> own = given.isEmpty() ? selection().own() : Optional.empty();
    if (own.isEmpty()) {
      return;
    }
    for (HttpAddress node : addresses()) {
      if (!own.get().isRunning(node.name())
          && !node.refusesConnections()
          && !isMember(node, own.get())) {
        throw new RefusedException(
            Reason.INVALID,
            ("the command was not sent, because something else listens at %s."
                    + " That is the address of %s, but no such node runs with the data in %s."
                    + " Start your own nodes, or select a running node with --node."
                    + " If you know that the listener is yours, pass --http %s")
                .formatted(node.url(), node.name(), own.get().data(), node.url()));
      }
    }
  }

  private boolean isMember(HttpAddress node, OwnNodes own) {
    // The listener may be another user's, so it gets no credentials.
    Http anonymous = new Http(IDENTITY_TIMEOUT, Optional.empty(), trust());
    try {
      HttpAnswer status = anonymous.get(node.url() + "/v1/status");
      return own.isOfSameCluster(status);
    } catch (IOException e) {
      // A node that was shutting down is gone by now.
      return node.refusesConnections();
    }
  }

  /** Whether the command targets all members, because no nodes were selected by name or address. */
  boolean isWholeCluster() {
    return only == null && given.isEmpty();
  }

  /**
   * Returns the shared client for individual reads and writes. The client is closed by {@link
   * #close}.
   *
   * @param timeout the request timeout, if this call creates the client
   * @throws RefusedException if no node is running, since a new client would otherwise retry until
   *     its timeout
   */
  public SynodClient client(Duration timeout) {
    requireOwnCluster();
    if (client == null) {
      if (only != null) {
        requireReachable(addresses().get(0), timeout);
      } else if (refusesConnections()) {
        List<String> urls = addresses().stream().map(HttpAddress::describe).toList();
        throw HttpNodes.unreachable(String.join(", ", urls));
      }
      client = ofConsole == null ? connect(timeout) : borrow(ofConsole);
    }
    return client;
  }

  /** A new client would open and close a session, which takes two slots of the log. */
  private SynodClient borrow(SynodClient shared) {
    ClientSettings.Node node = settings().build().nodes().get(0);
    InternalClient.operations(shared)
        .useOnly(new Worker.Target(node.name(), node.host(), node.port()));
    return shared;
  }

  /** A machine that is off refuses nothing, and the client has no other node to fail over to. */
  private static void requireReachable(HttpAddress node, Duration timeout) {
    if (!node.acceptsConnections(Collections.min(List.of(timeout, CONNECT_TIMEOUT)))) {
      throw new RefusedException(
          Reason.UNAVAILABLE,
          "the node %s cannot be reached, so the command was not sent. Its process or its machine may be down. Leave out --node to use any node that runs"
              .formatted(node.name()));
    }
  }

  /** Whether connecting fails immediately for every selected node. */
  public boolean refusesConnections() {
    return addresses().stream().allMatch(HttpAddress::refusesConnections);
  }

  /** Sets the client that {@link #client} returns. */
  public void use(SynodClient shared) {
    client = observed(shared);
  }

  /** Makes the clients from now on report the name of the node that answers each operation. */
  public void onAnswer(Consumer<String> listener) {
    answerListener = Optional.of(listener);
  }

  private SynodClient observed(SynodClient created) {
    answerListener.ifPresent(listener -> InternalClient.operations(created).onAnswer(listener));
    return created;
  }

  /**
   * Returns the client that was passed to {@link #use}. Once {@link #nodes} has been called, this
   * method changes nothing, so other threads may call it too.
   */
  public SynodClient sharedClient() {
    requireOwnCluster();
    return requireNonNull(client);
  }

  /** Creates a client for long-running work such as locks. The caller must close it. */
  public SynodClient connect(Duration timeout) {
    return observed(SynodClient.connect(settings(timeout).build()));
  }

  /**
   * Returns a failure's message, and adds a hint if the likely cause is that the node requires TLS
   * or a client certificate.
   */
  public String explain(RuntimeException failure) {
    String message = Causes.message(failure);
    boolean isBroken =
        message.contains("closed the connection") || message.contains("connection broke");
    if (ca == null) {
      return isBroken ? message + "; a node with TLS needs --ca" : message;
    }
    return (isBroken || message.contains("fatal alert")) && certificate == null
        ? message + "; a node that requires a client certificate needs --cert and --key"
        : message;
  }

  @Override
  public void close() {
    if (client != null && ofConsole != null) {
      InternalClient.operations(ofConsole).useOnly(null);
    } else if (client != null) {
      client.close();
    }
    client = null;
  }

  /** The nodes, in the order in which they were given. */
  public List<? extends HttpNode> endpoints() {
    return nodes().addresses();
  }

  /**
   * Returns an HTTP client for custom requests, configured with the token and TLS settings for the
   * selected nodes.
   */
  public Http http(Duration connectTimeout) {
    nodes();
    return new Http(connectTimeout, token, trust());
  }

  /** Returns the client settings for the selected nodes, with the given request timeout. */
  public ClientSettings.Builder settings(Duration timeout) {
    // Allow a generous timeout per attempt, so that a slow, newly started client JVM does not
    // trigger a failover.
    return settings()
        .requestTimeout(timeout)
        .attemptTimeout(Duration.ofMillis(1 + timeout.toMillis() / 4));
  }

  /** Returns the client settings for the selected nodes. */
  public ClientSettings.Builder settings() {
    requireOwnCluster();
    ClientSettings.Builder settings = ClientSettings.builder();
    List<HttpAddress> gateways = addresses().stream().filter(HttpAddress::servesClients).toList();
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
   * Returns the token supplier. Logs in immediately, so that a wrong password is reported before
   * the first request.
   */
  private Optional<Supplier<String>> tokenSupplier(List<HttpAddress> addresses) {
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
        throw new UsageException("--password-file: " + Causes.message(e));
      }
    } else if (password == null) {
      Console terminal = System.console();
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
      throw new UsageException("--token-file: " + Causes.message(e));
    }
  }

  /** The TLS context; empty for plain HTTP. */
  private Optional<SSLContext> trust() {
    Optional<Identity> identity = identity();
    try {
      return ca == null ? Optional.empty() : Optional.of(Tls.trusting(ca, identity));
    } catch (IOException e) {
      throw new UsageException(
          (identity.isEmpty() ? "--ca: " : "--ca, --cert or --key: ") + Causes.message(e));
    }
  }

  private Optional<Identity> identity() {
    if (certificate == null && key == null) {
      return Optional.empty();
    }
    if (certificate == null || key == null || ca == null) {
      throw new UsageException("a client certificate needs all of --cert, --key and --ca");
    }
    return Optional.of(new Identity(certificate, key));
  }

  /**
   * @throws synod.node.config.ConfigurationException if the cluster file is unreadable or invalid
   */
  private List<Member> configured() {
    if (configured == null) {
      try {
        Config config =
            new ConfigFiles(null, selection().file().orElse(null), Map.of(), Installation.home())
                .loadCluster();
        configured = ConfigReader.nodes(config);
      } catch (ConfigurationException e) {
        throw new ConfigurationException(
            e.problems().stream()
                .map(problem -> problem + "; correct the file, or name a node with --http")
                .toList());
      }
    }
    return configured;
  }

  /**
   * The cluster that the commands use.
   *
   * @param file the cluster file; empty for the file of the source tree or package
   * @param own the user's nodes that must be at the file's addresses; empty if any nodes may be
   *     there
   */
  private record Selection(Optional<Path> file, Optional<OwnNodes> own) {}

  private Selection selection() {
    if (selection == null) {
      selection = select();
    }
    return selection;
  }

  private Selection select() {
    Optional<Path> file = Optional.ofNullable(clusterFile).or(LocalCluster::clusterFileHere);
    if (file.isEmpty()) {
      return new Selection(file, OwnNodes.startedByHand());
    }
    Optional<OwnNodes> local = file.flatMap(OwnNodes::ofLocalCluster);
    // A stopped local cluster must not hide the nodes that the user has started in terminals.
    boolean isStopped = clusterFile == null && local.isPresent() && !local.get().isAnyRunning();
    Optional<OwnNodes> byHand =
        isStopped ? OwnNodes.startedByHand().filter(OwnNodes::isAnyRunning) : Optional.empty();
    return byHand.isPresent()
        ? new Selection(Optional.empty(), byHand)
        : new Selection(file, local);
  }

  private HttpAddress address(Member node) {
    return new HttpAddress(
        node.name(),
        node.host(),
        node.clientPort(),
        ca != null,
        node.roles().contains(Role.GATEWAY));
  }
}
