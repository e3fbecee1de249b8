package synod.client;

import com.sun.net.httpserver.HttpExchange;
import com.sun.net.httpserver.HttpServer;
import java.io.IOException;
import java.io.OutputStream;
import java.io.UncheckedIOException;
import java.net.InetAddress;
import java.net.InetSocketAddress;
import java.nio.ByteBuffer;
import java.util.ArrayList;
import java.util.List;
import java.util.concurrent.CountDownLatch;
import java.util.concurrent.ExecutorService;
import java.util.concurrent.Executors;
import java.util.concurrent.atomic.AtomicInteger;
import java.util.function.Function;
import synod.model.request.ClientCodec;
import synod.model.request.Outcome;
import synod.model.request.Reply;
import synod.model.request.Request;

/** A simulated node for clients: answers batches over HTTP with a test's function. */
public final class RemoteGateway implements AutoCloseable {
  /** Number of requests received. */
  public final AtomicInteger requests = new AtomicInteger();

  private final HttpServer server;
  private final ExecutorService threads = Executors.newCachedThreadPool();
  private final CountDownLatch closed = new CountDownLatch(1);

  /**
   * @param answer null for none
   */
  RemoteGateway(Function<Request, Outcome> answer) {
    try {
      server = HttpServer.create(new InetSocketAddress(InetAddress.getLoopbackAddress(), 0), 0);
    } catch (IOException e) {
      throw new UncheckedIOException(e);
    }
    server.setExecutor(threads);
    server.createContext("/v1/batch", exchange -> serve(exchange, answer));
    server.start();
  }

  /** A gateway with a store, which accepts any session. */
  public static RemoteGateway store() {
    return new RemoteGateway(new FakeStore());
  }

  /** Receives requests and never answers. */
  public static RemoteGateway silent() {
    return new RemoteGateway(request -> null);
  }

  /** Answers reads and opens sessions, but never answers a write. */
  static RemoteGateway mute() {
    FakeStore store = new FakeStore();
    return new RemoteGateway(request -> request.session() == null ? store.apply(request) : null);
  }

  public int port() {
    return server.getAddress().getPort();
  }

  private void serve(HttpExchange exchange, Function<Request, Outcome> answer) throws IOException {
    List<Reply> replies = new ArrayList<>();
    List<Request> batch = ClientCodec.decodeRequests(exchange.getRequestBody().readAllBytes());
    for (Request request : batch) {
      requests.incrementAndGet();
      Outcome outcome = answer.apply(request);
      if (outcome != null) {
        replies.add(new Reply(request.id(), outcome));
      }
    }
    exchange.sendResponseHeaders(200, 0);
    OutputStream body = exchange.getResponseBody();
    // Sends each reply in a list of its own, and splits the lists at arbitrary bytes.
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
