package synod.cli.http;

import java.io.IOException;
import java.io.InputStream;
import java.net.ConnectException;
import java.net.InetAddress;
import java.net.URI;
import java.net.http.HttpClient;
import java.net.http.HttpConnectTimeoutException;
import java.net.http.HttpRequest;
import java.net.http.HttpRequest.BodyPublishers;
import java.net.http.HttpResponse;
import java.net.http.HttpResponse.BodyHandler;
import java.net.http.HttpResponse.BodyHandlers;
import java.net.http.HttpTimeoutException;
import java.time.Duration;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.ConcurrentHashMap;
import java.util.concurrent.ExecutionException;
import java.util.concurrent.TimeUnit;
import java.util.concurrent.TimeoutException;
import javax.net.ssl.SSLContext;
import org.jspecify.annotations.Nullable;
import synod.cli.io.CancelledException;
import synod.cli.io.JsonOutput;
import synod.client.internal.ConnectionFailure;
import synod.membership.Hosts;
import synod.model.request.HttpRefusals;
import synod.platform.concurrent.Causes;
import synod.platform.io.AddressRotation;
import synod.platform.io.HostLookups;

/**
 * The HTTP/1.1 client used by all commands, tests and benchmarks. Supports TLS and bearer tokens.
 * Thread-safe.
 *
 * <p>The JDK's client connects only to the first address of a name. If a name has several, this
 * class tries them in turn until one accepts the connection. A request that may have been sent is
 * never repeated, but after a failure the next request goes to the next address.
 *
 * <p>The blocking methods throw an {@link IOException} if the server is unreachable or the response
 * is lost. If the thread is interrupted, they throw a {@link CancelledException} and preserve the
 * interrupt status.
 */
public final class Http {
  static {
    // A request to one of a name's addresses must still name the host. The JDK reads this once.
    System.getProperties().putIfAbsent("jdk.httpclient.allowRestrictedHeaders", "host");
  }

  private static final String BEARER = "Bearer ";
  private static final int UNAUTHORIZED = 401;
  private static final int SERVICE_UNAVAILABLE = 503;

  /** Supplies the bearer token of each request. Its exceptions propagate to the caller. */
  public interface Token {
    /** Returns an empty string if no token is to be sent. */
    String get();

    /** Returns whether there is another token to try, after a node has rejected this one. */
    default boolean replace(String rejected) {
      return false;
    }
  }

  private final HttpClient client;
  private final Optional<SSLContext> trust;

  /** The servers whose names have several addresses, by the host and port of their URLs. */
  private final Map<String, Service> services = new ConcurrentHashMap<>();

  private final Duration timeout;
  private final Optional<Token> token;

  /**
   * @param client accepts only certificates for the service's name, although its URLs have IP
   *     addresses
   */
  private record Service(AddressRotation addresses, HttpClient client) {}

  /** Creates a client for servers that require neither TLS nor tokens. */
  public Http(Duration timeout) {
    this(timeout, Optional.empty(), Optional.empty());
  }

  /**
   * @param timeout the connect timeout, and the default timeout for a response
   * @param trust the TLS context, for nodes that use TLS
   */
  public Http(Duration timeout, Optional<Token> token, Optional<SSLContext> trust) {
    this.timeout = timeout;
    this.token = token;
    this.trust = trust;
    this.client = newClient(trust);
  }

  private HttpClient newClient(Optional<SSLContext> tls) {
    HttpClient.Builder builder =
        HttpClient.newBuilder().version(HttpClient.Version.HTTP_1_1).connectTimeout(timeout);
    // The Java client connects directly too, and all commands must reach the same nodes.
    builder.proxy(HttpClient.Builder.NO_PROXY);
    tls.ifPresent(builder::sslContext);
    return builder.build();
  }

  public static HttpRequest.Builder request(String url) {
    return HttpRequest.newBuilder(URI.create(url));
  }

  /**
   * Builds a request with a JSON body.
   *
   * @param json a JSON tree, map or record; null for no body
   */
  public static HttpRequest.Builder request(String method, String url, @Nullable Object json) {
    return json == null
        ? request(url).method(method, BodyPublishers.noBody())
        : request(url)
            .header("Content-Type", "application/json")
            .method(method, BodyPublishers.ofString(JsonOutput.tree(json).toString()));
  }

  /** Appends the {@code timeout} parameter, which limits how long the node works on a request. */
  public static String withTimeout(String url, Duration timeout) {
    return url + (url.contains("?") ? "&" : "?") + "timeout=" + timeout.toMillis() + "ms";
  }

  public HttpAnswer get(String url) throws IOException {
    return ask(request(url));
  }

  /** Sends a request and waits for the complete response, regardless of its status code. */
  public HttpAnswer ask(HttpRequest.Builder request) throws IOException {
    HttpResponse<byte[]> response = ask(request, BodyHandlers.ofByteArray());
    if (replacesToken(response, response.body())) {
      response = ask(request, BodyHandlers.ofByteArray());
    }
    return answer(response, response.body());
  }

  /** Whether a node has refused a request for its token, and another token is now at hand. */
  private boolean replacesToken(HttpResponse<?> response, byte[] body) {
    if (token.isEmpty()
        || response.statusCode() != UNAUTHORIZED
        || !HttpRefusals.isRefusal(UNAUTHORIZED, answer(response, body).text())) {
      return false;
    }
    String shown = response.request().headers().firstValue("Authorization").orElse(BEARER);
    return token.get().replace(shown.substring(BEARER.length()));
  }

  /** Sends a request and passes the response body to a handler, regardless of the status code. */
  public <T> HttpResponse<T> ask(HttpRequest.Builder request, BodyHandler<T> body)
      throws IOException {
    Duration limit = request.build().timeout().orElse(timeout);
    HttpRequest built = authorized(request.copy().timeout(limit));
    long deadline = System.nanoTime() + limit.toNanos();
    List<InetAddress> found = addressesOf(built.uri().getHost(), limit);
    if (found.size() == 1) {
      return send(client, until(deadline, built).build(), body);
    }
    Service service =
        services.computeIfAbsent(built.uri().getAuthority(), key -> newService(built.uri()));
    for (int untried = found.size() - 1; ; untried--) {
      InetAddress address = service.addresses().update(found);
      try {
        HttpResponse<T> response =
            send(service.client(), addressed(built, address, deadline), body);
        if (response.statusCode() == SERVICE_UNAVAILABLE) {
          service.addresses().failed(address);
        }
        return response;
      } catch (IOException e) {
        service.addresses().failed(address);
        if (!failureOf(e).isNeverSent() || untried == 0 || System.nanoTime() - deadline >= 0) {
          throw e;
        }
      }
    }
  }

  /**
   * Looks up all addresses of a host.
   *
   * @throws ConnectException if the host is unknown, or the name server has not answered in time
   */
  public static List<InetAddress> addressesOf(String host, Duration limit) throws ConnectException {
    Throwable cause;
    try {
      return HostLookups.addressesOf(host).get(limit.toNanos(), TimeUnit.NANOSECONDS);
    } catch (TimeoutException e) {
      cause = new HostLookups.Unanswered(host);
    } catch (ExecutionException e) {
      cause = Causes.root(e);
    } catch (InterruptedException e) {
      Thread.currentThread().interrupt();
      throw new CancelledException(e);
    }
    ConnectException failure = new ConnectException(host + " " + Causes.unreachable(cause));
    failure.initCause(cause);
    throw failure;
  }

  private Service newService(URI url) {
    return new Service(
        new AddressRotation(),
        trust.map(tls -> newClient(Optional.of(NamedTls.of(tls, url.getHost())))).orElse(client));
  }

  /** Copies a request, with the time that is left as its timeout. */
  private static HttpRequest.Builder until(long deadline, HttpRequest request) {
    return HttpRequest.newBuilder(request, (name, value) -> true)
        .timeout(Duration.ofNanos(Math.max(1, deadline - System.nanoTime())));
  }

  /** Copies a request for one address of its host. */
  private static HttpRequest addressed(HttpRequest request, InetAddress address, long deadline) {
    URI url = request.uri();
    String rest = url.toString().substring((url.getScheme() + "://" + url.getHost()).length());
    return until(deadline, request)
        .uri(URI.create(url.getScheme() + "://" + Hosts.bracketed(address.getHostAddress()) + rest))
        .setHeader("Host", url.getAuthority())
        .build();
  }

  /** Classifies an exception of this class. */
  public static ConnectionFailure failureOf(IOException failure) {
    return switch (failure) {
      case HttpConnectTimeoutException _ -> ConnectionFailure.NOT_ACCEPTED;
      case HttpTimeoutException _ -> ConnectionFailure.NO_ANSWER;
      default -> ConnectionFailure.of(failure);
    };
  }

  private static <T> HttpResponse<T> send(
      HttpClient client, HttpRequest request, BodyHandler<T> body) throws IOException {
    Duration limit = request.timeout().orElseThrow();
    CompletableFuture<HttpResponse<T>> response = client.sendAsync(request, body);
    try {
      // The request's own timeout ends with the headers, but a node can also stall in the body.
      return response.get(limit.plusSeconds(1).toMillis(), TimeUnit.MILLISECONDS);
    } catch (TimeoutException e) {
      response.cancel(true);
      throw new HttpTimeoutException("the response was not completed in time");
    } catch (ExecutionException e) {
      throw e.getCause() instanceof IOException cause ? cause : new IOException(e.getCause());
    } catch (InterruptedException e) {
      response.cancel(true);
      Thread.currentThread().interrupt();
      throw new CancelledException(e);
    }
  }

  /**
   * Sends a request and returns as soon as the response headers arrive, so that a large body can be
   * streamed. The caller must close the body.
   *
   * @throws IOException with the server's description of the error, if the status is not 200
   */
  public HttpResponse<InputStream> open(HttpRequest.Builder request) throws IOException {
    for (boolean isFirst = true; ; isFirst = false) {
      HttpResponse<InputStream> response = ask(request, BodyHandlers.ofInputStream());
      if (response.statusCode() == 200) {
        return response;
      }
      try (InputStream body = response.body()) {
        byte[] error = body.readAllBytes();
        if (!isFirst || !replacesToken(response, error)) {
          throw new IOException(answer(response, error).problem());
        }
      }
    }
  }

  private static HttpAnswer answer(HttpResponse<?> response, byte[] body) {
    return new HttpAnswer(response.uri(), response.statusCode(), response.headers(), body);
  }

  private HttpRequest authorized(HttpRequest.Builder request) {
    token
        .map(Token::get)
        .filter(shown -> !shown.isEmpty())
        .ifPresent(shown -> request.setHeader("Authorization", BEARER + shown));
    return request.build();
  }
}
