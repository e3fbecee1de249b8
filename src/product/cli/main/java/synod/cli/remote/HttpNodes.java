package synod.cli.remote;

import static java.util.Objects.requireNonNull;

import java.io.IOException;
import java.io.InputStream;
import java.net.http.HttpRequest;
import java.time.Duration;
import java.util.ArrayList;
import java.util.Collections;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.concurrent.ThreadLocalRandom;
import java.util.function.BiFunction;
import java.util.function.Function;
import java.util.function.Supplier;
import java.util.stream.Collectors;
import javax.net.ssl.SSLContext;
import org.jspecify.annotations.Nullable;
import synod.cli.http.Http;
import synod.cli.http.HttpAnswer;
import synod.cli.io.CancellableWaits;
import synod.client.exception.RefusedException;
import synod.client.exception.UnknownOutcomeException;
import synod.client.internal.ConnectionException;
import synod.client.internal.ConnectionFailure;
import synod.client.internal.NodeRotation;
import synod.client.internal.NodeRotation.Trouble;
import synod.model.Reason;
import synod.platform.concurrent.Causes;
import synod.platform.text.Durations;

/**
 * Client for the nodes' HTTP API, with failover. Each request is sent to the nodes in turn,
 * starting at a random node, until a node responds. A write is retried only if it definitely was
 * not applied. Not thread-safe.
 */
public final class HttpNodes {
  private static final Duration CONNECT_TIMEOUT = Duration.ofSeconds(1);

  /** Extra time to wait for an answer beyond the node's own deadline. */
  private static final Duration GRACE = Duration.ofMillis(500);

  private static final int SERVICE_UNAVAILABLE = 503;

  /** The advice for nodes of which it is unknown how they are started. */
  static final String HOW_TO_START_ANY =
      "Start the cluster (\"synod cluster start\" runs one on this machine)";

  private final Supplier<String> howToStart;
  private final List<HttpAddress> addresses;
  private final List<HttpAddress> gateways;
  private final Http http;

  /**
   * @param token supplies the token for each request
   * @param trust the TLS context, for nodes that use TLS
   */
  public HttpNodes(
      List<HttpAddress> addresses, Optional<Http.Token> token, Optional<SSLContext> trust) {
    this(addresses, new Http(CONNECT_TIMEOUT, token, trust), () -> HOW_TO_START_ANY);
  }

  private HttpNodes(List<HttpAddress> addresses, Http http, Supplier<String> howToStart) {
    this.howToStart = howToStart;
    this.http = http;
    this.addresses = List.copyOf(addresses);
    this.gateways = addresses.stream().filter(HttpAddress::servesClients).toList();
  }

  /** The addresses of all nodes, in the order of the configuration. */
  public List<HttpAddress> addresses() {
    return addresses;
  }

  /** Returns a client with the same credentials for other addresses. */
  HttpNodes at(List<HttpAddress> others) {
    return new HttpNodes(others, http, howToStart);
  }

  /** Returns a client that gives this advice if no node can be reached. */
  HttpNodes advising(Supplier<String> advice) {
    return new HttpNodes(addresses, http, advice);
  }

  /** Sends a request to one node. */
  HttpAnswer ask(HttpRequest.Builder request, Duration timeout) throws IOException {
    return http.ask(request.timeout(timeout.plus(GRACE)));
  }

  /**
   * Requests a large response from one node; see {@link Http#open}.
   *
   * @param timeout how long to wait for the response to start
   */
  public InputStream open(String url, Duration timeout) throws IOException {
    return http.open(Http.request(Http.withTimeout(url, timeout)).timeout(timeout.plus(GRACE)))
        .body();
  }

  /**
   * Returns the nodes that serve clients, in round-robin order from a random starting node. A
   * single name may stand for the whole cluster, so it gets one turn for each of its addresses.
   */
  public List<HttpAddress> gatewaysInTurn() {
    if (gateways.isEmpty()) {
      throw new RefusedException(
          Reason.UNAVAILABLE, HttpAddress.names(addresses) + " doesn't serve clients");
    } else if (gateways.size() == 1) {
      HttpAddress only = gateways.get(0);
      return Collections.nCopies(Math.max(1, only.countAddresses(CONNECT_TIMEOUT)), only);
    }
    List<HttpAddress> order = new ArrayList<>(gateways);
    Collections.rotate(order, ThreadLocalRandom.current().nextInt(order.size()));
    return order;
  }

  /**
   * Tries the nodes in turn until one returns a response other than "unavailable".
   *
   * @param target the path and optional query, to which the timeout is appended
   * @param request builds the request for a URL
   * @throws RefusedException if no node served the request in time
   * @throws UnknownOutcomeException if a node may have received a write, and has neither confirmed
   *     nor refused it
   */
  public HttpAnswer askAny(
      boolean isWrite,
      String target,
      Duration timeout,
      Function<String, HttpRequest.Builder> request) {
    return askInTurn(
        isWrite,
        timeout,
        (node, limit) -> request.apply(Http.withTimeout(node.url() + target, limit)));
  }

  /**
   * Sends a GET that may take longer than the longest timeout that a node accepts. The timeout
   * therefore applies only to this client, and the node uses its default to wait for a leader.
   *
   * @throws RefusedException if no node served the request in time
   */
  public HttpAnswer scanAny(String target, Duration timeout) {
    return askInTurn(false, timeout, (node, limit) -> Http.request(node.url() + target));
  }

  private HttpAnswer askInTurn(
      boolean isWrite,
      Duration timeout,
      BiFunction<HttpAddress, Duration, HttpRequest.Builder> request) {
    long deadline = System.nanoTime() + timeout.toNanos();
    NodeRotation<HttpAddress> turns = new NodeRotation<>(gatewaysInTurn(), 0);
    int count = turns.nodes().size();
    int unreachable = 0;
    for (int attempts = 1; ; attempts++) {
      Duration left = Duration.ofNanos(deadline - System.nanoTime());
      if (left.toMillis() < 1) {
        String what = "not served within " + Durations.readable(timeout);
        throw new RefusedException(Reason.UNAVAILABLE, what + text(turns), cause(turns));
      }
      // Reads can be retried, so reserve time to try another node if this node doesn't respond.
      Duration limit = isWrite || count == 1 || left.toMillis() < 2 ? left : left.dividedBy(2);
      HttpAddress node = turns.current();
      try {
        HttpAnswer answer = ask(request.apply(node, limit), limit);
        if (isWrite) {
          answer.expectKnownOutcome();
        }
        if (answer.status() != SERVICE_UNAVAILABLE) {
          return answer;
        }
        turns.failed(node, new Trouble(answer.problem(), null));
        unreachable = 0;
      } catch (IOException e) {
        ConnectionFailure failure = Http.failureOf(e);
        turns.failed(node, trouble(node, e));
        if (isWrite && !failure.isNeverSent()) {
          throw new UnknownOutcomeException(
              "the write may or may not be applied" + text(turns), cause(turns));
        }
        boolean isLasting = failure.isNeverSent() && failure != ConnectionFailure.NOT_ACCEPTED;
        unreachable = isLasting ? unreachable + 1 : 0;
      }
      if (unreachable == count) {
        throw unreachable("all nodes" + text(turns), howToStart.get(), cause(turns));
      }
      CancellableWaits.pause(NodeRotation.pause(attempts, count));
    }
  }

  /** Describes an exception of a request to a node. */
  public static Trouble trouble(HttpAddress node, IOException e) {
    ConnectionFailure failure = Http.failureOf(e);
    String why =
        switch (failure) {
          case UNREACHABLE -> Causes.unreachable(e) + " at " + node.url();
          case NOT_ACCEPTED -> "accepts no connection at " + node.url();
          case UNTRUSTED, HANDSHAKE_REFUSED ->
              "failed the TLS handshake at " + node.url() + ": " + e.getMessage();
          case NO_ANSWER -> "no answer";
          case BROKEN -> "the connection broke";
        };
    return new Trouble(why, failure);
  }

  /**
   * Sends an idempotent request to any node.
   *
   * @param target the path and optional query, to which the timeout is appended
   * @throws RefusedException if no node served the request in time
   */
  public HttpAnswer sendAny(String method, String target, Duration timeout) {
    return askAny(false, target, timeout, url -> Http.request(method, url, null));
  }

  /**
   * Sends a write without a body to any node. Check the answer with {@link
   * HttpAnswer#expectWritten}.
   *
   * @param target the path and optional query, to which the timeout is appended
   * @throws RefusedException if no node served the request in time
   * @throws UnknownOutcomeException if a node may have received the write, and has neither
   *     confirmed nor refused it
   */
  public HttpAnswer write(String method, String target, Duration timeout) {
    return askAny(true, target, timeout, url -> Http.request(method, url, null));
  }

  /** Returns the error for a command that has failed to connect to every address. */
  static RefusedException unreachable(String tried, String howToStart, @Nullable Throwable cause) {
    return new RefusedException(
        Reason.UNAVAILABLE,
        "no node can be reached. The command has tried %s. %s, or name other addresses with --http HOST:PORT (with \"synod etcd\", a client URL)"
            .formatted(tried, howToStart),
        cause);
  }

  private static @Nullable Throwable cause(NodeRotation<HttpAddress> turns) {
    return ConnectionException.of(turns.troubles().values());
  }

  private String text(NodeRotation<HttpAddress> turns) {
    Map<HttpAddress, Trouble> troubles = turns.troubles();
    return gateways.stream()
        .filter(troubles::containsKey)
        .map(node -> node.name() + ": " + requireNonNull(troubles.get(node)).why())
        .collect(Collectors.joining("; ", " (", ")"));
  }
}
