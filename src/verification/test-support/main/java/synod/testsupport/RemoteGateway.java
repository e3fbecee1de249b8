package synod.testsupport;

import com.sun.net.httpserver.HttpExchange;
import com.sun.net.httpserver.HttpServer;
import java.io.IOException;
import java.io.OutputStream;
import java.io.UncheckedIOException;
import java.net.InetAddress;
import java.net.InetSocketAddress;
import java.nio.ByteBuffer;
import java.nio.charset.StandardCharsets;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.concurrent.CountDownLatch;
import java.util.concurrent.ExecutorService;
import java.util.concurrent.Executors;
import java.util.concurrent.atomic.AtomicInteger;
import java.util.function.Function;
import synod.model.internal.RequestLimits;
import synod.model.request.ClientCodec;
import synod.model.request.Outcome;
import synod.model.request.Reply;
import synod.model.request.Request;

/**
 * A fake node for client tests. It serves batches over HTTP and computes each reply with a function
 * that the test supplies.
 */
public final class RemoteGateway implements AutoCloseable {
  /** Number of requests received. */
  public final AtomicInteger requests = new AtomicInteger();

  /** The ID of the cluster that the responses name. */
  public volatile String cluster = "fake";

  /** Further headers of the responses. */
  public volatile Map<String, String> headers = Map.of();

  /** Replaces the responses after their requests have been executed; empty to send the replies. */
  public volatile Optional<ErrorPage> error = Optional.empty();

  public record ErrorPage(int status, String body) {}

  private final HttpServer server;
  private final ExecutorService threads = Executors.newCachedThreadPool();
  private final CountDownLatch closed = new CountDownLatch(1);

  /**
   * @param answer computes the outcome of a request, or returns null to send no reply
   */
  RemoteGateway(Function<Request, Outcome> answer) {
    this(answer, unstarted());
  }

  private RemoteGateway(Function<Request, Outcome> answer, HttpServer server) {
    this.server = server;
    server.setExecutor(threads);
    server.createContext("/v1/batch", exchange -> serve(exchange, answer));
    server.start();
  }

  private static HttpServer unstarted() {
    try {
      return HttpServer.create(new InetSocketAddress(InetAddress.getLoopbackAddress(), 0), 0);
    } catch (IOException e) {
      throw new UncheckedIOException(e);
    }
  }

  /** Like {@link #store()}, but starts the given server, which may have any address or use TLS. */
  public static RemoteGateway store(HttpServer server) {
    return new RemoteGateway(new FakeStore(), server);
  }

  /** Creates a gateway that is backed by a fake store and accepts any session. */
  public static RemoteGateway store() {
    return new RemoteGateway(new FakeStore());
  }

  /** Creates a gateway that receives requests but never answers. */
  public static RemoteGateway silent() {
    return new RemoteGateway(request -> null);
  }

  /** Creates a gateway that answers reads and opens sessions, but never answers a write. */
  public static RemoteGateway mute() {
    FakeStore store = new FakeStore();
    return new RemoteGateway(request -> request.session() == null ? store.apply(request) : null);
  }

  public int port() {
    return server.getAddress().getPort();
  }

  private void serve(HttpExchange exchange, Function<Request, Outcome> answer) throws IOException {
    List<Reply> replies = new ArrayList<>();
    List<Request> batch =
        ClientCodec.decodeRequests(exchange.getRequestBody().readAllBytes(), RequestLimits.DEFAULT);
    for (Request request : batch) {
      requests.incrementAndGet();
      Outcome outcome = answer.apply(request);
      if (outcome != null) {
        replies.add(new Reply(request.id(), outcome));
      }
    }
    Optional<ErrorPage> page = error;
    if (page.isPresent()) {
      exchange.sendResponseHeaders(page.get().status(), 0);
      exchange.getResponseBody().write(page.get().body().getBytes(StandardCharsets.UTF_8));
      exchange.close();
      return;
    }
    headers.forEach(exchange.getResponseHeaders()::set);
    exchange.getResponseHeaders().set("Synod-Cluster", cluster);
    exchange.sendResponseHeaders(200, 0);
    OutputStream body = exchange.getResponseBody();
    // Send each reply in a separate list, and split the lists at arbitrary byte offsets.
    for (Reply reply : replies) {
      byte[] list = ClientCodec.encodeReplies(List.of(reply));
      body.write(ByteBuffer.allocate(Integer.BYTES).putInt(list.length).array());
      body.write(list);
    }
    body.flush();
    if (replies.size() < batch.size()) {
      try {
        closed.await();
      } catch (InterruptedException e) {
        Thread.currentThread().interrupt();
      }
    }
    exchange.close();
  }

  /** Breaks all connections. */
  @Override
  public void close() {
    server.stop(0);
    closed.countDown();
    threads.shutdownNow();
  }
}
