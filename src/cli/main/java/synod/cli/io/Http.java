package synod.cli.io;

import java.io.IOException;
import java.io.InputStream;
import java.net.URI;
import java.net.http.HttpClient;
import java.net.http.HttpRequest;
import java.net.http.HttpRequest.BodyPublishers;
import java.net.http.HttpResponse;
import java.net.http.HttpResponse.BodyHandler;
import java.net.http.HttpResponse.BodyHandlers;
import java.time.Duration;
import java.util.Optional;
import java.util.function.Supplier;
import javax.net.ssl.SSLContext;

/**
 * The HTTP client of all commands, tests and benchmarks: HTTP/1.1, with TLS and a token for nodes
 * that need them. Thread-safe. The blocking methods throw an {@link IOException} if the server
 * can't be reached or the answer is lost, and a {@link CancelledException} if the thread is
 * interrupted, which keeps its interrupt status.
 */
public final class Http {
  private final HttpClient client;
  private final Duration timeout;
  private final Optional<Supplier<String>> token;

  /** Creates a client for servers without TLS and tokens. */
  public Http(Duration timeout) {
    this(timeout, Optional.empty(), Optional.empty());
  }

  /**
   * @param timeout limits connecting, and waiting for an answer if the request has no timeout of
   *     its own
   * @param token supplies the token for each request; empty for none. Its exceptions propagate to
   *     the caller
   * @param trust the TLS context, for nodes that use TLS
   */
  public Http(Duration timeout, Optional<Supplier<String>> token, Optional<SSLContext> trust) {
    this.client =
        HttpClient.newBuilder()
            .version(HttpClient.Version.HTTP_1_1)
            .connectTimeout(timeout)
            .sslContext(trust.orElseGet(NoTls::context))
            .build();
    this.timeout = timeout;
    this.token = token;
  }

  public static HttpRequest.Builder request(String url) {
    return HttpRequest.newBuilder(URI.create(url));
  }

  /**
   * Builds a request with a JSON body.
   *
   * @param json a JSON tree, map or record; null for no body
   */
  public static HttpRequest.Builder request(String method, String url, Object json) {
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

  /** Sends a request and waits for the whole answer, whatever its status. */
  public HttpAnswer ask(HttpRequest.Builder request) throws IOException {
    HttpResponse<byte[]> response = ask(request, BodyHandlers.ofByteArray());
    return answer(response, response.body());
  }

  /** Sends a request and passes the body to a handler, whatever the status. */
  public <T> HttpResponse<T> ask(HttpRequest.Builder request, BodyHandler<T> body)
      throws IOException {
    try {
      Duration limit = request.build().timeout().orElse(timeout);
      return client.send(authorized(request.timeout(limit)), body);
    } catch (InterruptedException e) {
      Thread.currentThread().interrupt();
      throw new CancelledException(e);
    }
  }

  /**
   * Requests a long response and returns when its headers arrive. The caller closes the body.
   *
   * @throws IOException with the server's description of the error, if the status is not 200
   */
  public HttpResponse<InputStream> open(HttpRequest.Builder request) throws IOException {
    HttpResponse<InputStream> response = ask(request, BodyHandlers.ofInputStream());
    if (response.statusCode() != 200) {
      try (InputStream body = response.body()) {
        throw new IOException(answer(response, body.readAllBytes()).problem());
      }
    }
    return response;
  }

  private static HttpAnswer answer(HttpResponse<?> response, byte[] body) {
    return new HttpAnswer(response.uri(), response.statusCode(), response.headers(), body);
  }

  private HttpRequest authorized(HttpRequest.Builder request) {
    token
        .map(Supplier::get)
        .filter(shown -> !shown.isEmpty())
        .ifPresent(shown -> request.setHeader("Authorization", "Bearer " + shown));
    return request.build();
  }

  /**
   * Stops all HTTP clients of this process, before it exits. The JVM would wait 300 ms for their
   * threads, which are in native code, and Java 17 has no method that closes a client.
   */
  public static void stopAll() {
    Thread.getAllStackTraces().keySet().stream()
        .filter(thread -> thread.getName().matches("HttpClient-\\d+-SelectorManager"))
        .forEach(Thread::interrupt);
  }
}
