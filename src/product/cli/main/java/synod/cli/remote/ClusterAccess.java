package synod.cli.remote;

import static java.util.Objects.requireNonNull;

import java.time.Duration;
import java.util.Collections;
import java.util.List;
import java.util.Optional;
import java.util.Set;
import java.util.function.Consumer;
import org.jspecify.annotations.Nullable;
import picocli.CommandLine.Mixin;
import synod.cli.http.Http;
import synod.cli.http.HttpNode;
import synod.cli.io.UsageException;
import synod.client.SynodClient;
import synod.client.access.InternalClient;
import synod.client.config.ClientSettings;
import synod.client.exception.RefusedException;
import synod.client.internal.ConnectionException;
import synod.client.internal.ConnectionFailure;
import synod.model.Reason;
import synod.platform.concurrent.Causes;
import synod.platform.concurrent.Worker;

/**
 * The connections to the nodes that a command's options select. They are opened on first use. The
 * methods throw a {@link UsageException} if an option is invalid. Not thread-safe.
 */
public final class ClusterAccess implements AutoCloseable {
  /** Long enough for TCP to repeat its first packet twice. */
  private static final Duration CONNECT_TIMEOUT = Duration.ofSeconds(4);

  @Mixin private NodeSelection selection = new NodeSelection();
  @Mixin private Credentials credentials = new Credentials();

  private @Nullable HttpNodes nodes;
  private @Nullable SynodClient client;

  /** The console's client, if this object serves one of its lines; otherwise null. */
  private @Nullable SynodClient ofConsole;

  private Optional<Consumer<String>> answerListener = Optional.empty();

  /** Supplies the bearer token. Set by {@link #nodes()}. */
  private Optional<Http.Token> token = Optional.empty();

  public ClusterAccess() {}

  /** Selects one node of a console's cluster, with the same credentials and session. */
  ClusterAccess(ClusterAccess console, String node) {
    selection = console.selection.only(node);
    credentials = console.credentials;
    ofConsole = console.client;
    answerListener = console.answerListener;
  }

  /** The nodes' HTTP API, for status and administration. */
  public HttpNodes nodes() {
    requireOwnCluster();
    if (nodes == null) {
      List<HttpAddress> addresses = addresses();
      token = credentials.tokenSupplier(addresses);
      nodes = new HttpNodes(addresses, token, credentials.trust()).advising(this::howToStart);
    }
    return nodes;
  }

  /** The addresses of the selected nodes. This method opens no connection. */
  public List<HttpAddress> addresses() {
    return selection.addresses(credentials.usesTls());
  }

  private void requireOwnCluster() {
    selection.requireOwnCluster(credentials);
  }

  /** Whether the command targets all members, because no nodes were selected by name or address. */
  boolean isWholeCluster() {
    return selection.isWholeCluster();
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
      if (selection.isOneNode()) {
        requireReachable(addresses().get(0), timeout);
      } else if (refusesConnections()) {
        List<String> urls = addresses().stream().map(HttpAddress::describe).toList();
        throw HttpNodes.unreachable(String.join(", ", urls), howToStart(), null);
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

  /** Returns the advice for nodes that do not run, as the beginning of a sentence. */
  public String howToStart() {
    return selection.howToStart();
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
    Set<ConnectionFailure> causes = ConnectionException.among(failure);
    boolean isBroken = causes.contains(ConnectionFailure.BROKEN);
    if (!credentials.usesTls()) {
      return isBroken ? message + "; a node with TLS needs --ca" : message;
    }
    return (isBroken || causes.contains(ConnectionFailure.HANDSHAKE_REFUSED))
            && !credentials.hasCertificate()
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
    return new Http(connectTimeout, token, credentials.trust());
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
    credentials.addTo(settings);
    return settings;
  }
}
