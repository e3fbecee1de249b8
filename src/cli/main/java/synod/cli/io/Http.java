package synod.cli.io;

import java.io.IOException;
import java.net.http.HttpClient;
import java.net.http.HttpRequest;
import java.net.http.HttpResponse;
import java.net.http.HttpResponse.BodyHandler;
import java.time.Duration;
import java.util.Optional;
import java.util.concurrent.CompletableFuture;
import java.util.function.Supplier;
import javax.net.ssl.SSLContext;

/**
 * The HTTP client of all commands: HTTP/1.1, with TLS and a token for nodes that need them.
 * Thread-safe.
 */
public final class Http {
  private final HttpClient client;
  private final Optional<Supplier<String>> token;

  /** Creates a client for servers without TLS and tokens. */
  public Http(Duration connectTimeout) {
    this(connectTimeout, Optional.empty(), Optional.empty());
  }

  /**
   * @param token supplies the token for each request; empty for none. Its exceptions propagate to
   *     the caller
   * @param trust the TLS context, for nodes that use TLS
   */
  public Http(
      Duration connectTimeout, Optional<Supplier<String>> token, Optional<SSLContext> trust) {
    this.client =
        HttpClient.newBuilder()
            .version(HttpClient.Version.HTTP_1_1)
            .connectTimeout(connectTimeout)
            .sslContext(trust.orElseGet(NoTls::context))
            .build();
    this.token = token;
  }

  /**
   * Sends a request and waits for the answer, whatever its status.
   *
   * @throws IOException if the server can't be reached, or the answer is lost
   */
  public <T> HttpResponse<T> send(HttpRequest.Builder request, BodyHandler<T> body)
      throws IOException, InterruptedException {
    return client.send(authorized(request), body);
  }

  /**
   * Like {@link #send}, but converts an interrupt into a command failure.
   *
   * @throws CommandFailedException if the thread is interrupted; its interrupt status stays set
   */
  public <T> HttpResponse<T> ask(HttpRequest.Builder request, BodyHandler<T> body)
      throws IOException {
    try {
      return send(request, body);
    } catch (InterruptedException e) {
      Thread.currentThread().interrupt();
      throw new CommandFailedException("interrupted", e);
    }
  }

  /** Sends a request; the result completes with the answer, or with an {@link IOException}. */
  public <T> CompletableFuture<HttpResponse<T>> sendAsync(
      HttpRequest.Builder request, BodyHandler<T> body) {
    return client.sendAsync(authorized(request), body);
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
