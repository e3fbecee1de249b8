package synod.cli;

import com.sun.net.httpserver.HttpExchange;
import com.sun.net.httpserver.HttpServer;
import java.io.IOException;
import java.io.UncheckedIOException;
import java.net.InetAddress;
import java.net.InetSocketAddress;
import java.nio.ByteBuffer;
import java.nio.charset.StandardCharsets;
import java.util.List;
import java.util.Map;
import java.util.concurrent.CopyOnWriteArrayList;
import java.util.concurrent.ExecutorService;
import java.util.concurrent.Executors;
import java.util.function.Function;
import java.util.stream.Stream;
import synod.cli.http.Samples;
import synod.model.internal.Command;
import synod.model.internal.Query;
import synod.model.internal.RequestLimits;
import synod.model.internal.Result;
import synod.model.internal.SessionId;
import synod.model.request.ClientCodec;
import synod.model.request.Operation;
import synod.model.request.Outcome;
import synod.model.request.Request;

/** A fake HTTP node on a free port that gives scripted replies and records its requests. */
public final class FakeNode implements AutoCloseable {
  /** A received request, with its target exactly as sent. */
  public record Received(
      String method, String target, Map<String, List<String>> headers, byte[] body) {
    public String text() {
      return new String(body, StandardCharsets.UTF_8);
    }

    /** Returns the header's value, or null if it is absent. */
    public String header(String name) {
      List<String> values = headers.get(name);
      return values == null ? null : values.get(0);
    }
  }

  /**
   * A scripted HTTP response.
   *
   * @param status the status code, or 0 to drop the connection
   * @param sent the number of body bytes to send; the connection is dropped if the body is longer
   */
  public record Reply(int status, Map<String, String> headers, byte[] body, int sent) {
    public Reply(int status, Map<String, String> headers, byte[] body) {
      this(status, headers, body, body.length);
    }

    public Reply cutTo(int bytes) {
      return new Reply(status, headers, body, bytes);
    }

    public static Reply json(int status, String json) {
      return new Reply(
          status,
          Map.of("Content-Type", "application/json", "Synod-Slot", "17"),
          json.getBytes(StandardCharsets.UTF_8));
    }

    /** A successful answer; see {@link Samples#json}. */
    public static Reply of(Class<? extends Record> type, String partial) {
      return json(200, Samples.json(type, partial));
    }

    public static Reply problem(int status, String type, String more) {
      String json =
          "{\"type\":\"urn:synod:%s\",\"detail\":\"because of the test\"%s}".formatted(type, more);
      return new Reply(
          status,
          Map.of("Content-Type", "application/problem+json"),
          json.getBytes(StandardCharsets.UTF_8));
    }

    public static Reply broken() {
      return new Reply(0, Map.of(), new byte[0]);
    }
  }

  public final List<Received> received = new CopyOnWriteArrayList<>();
  private final HttpServer server;
  private final ExecutorService threads = Executors.newCachedThreadPool();

  public FakeNode(Function<Received, Reply> answer) {
    try {
      server = HttpServer.create(new InetSocketAddress(InetAddress.getLoopbackAddress(), 0), 0);
    } catch (IOException e) {
      throw new UncheckedIOException(e);
    }
    server.createContext("/", exchange -> handle(exchange, answer));
    server.setExecutor(threads);
    server.start();
  }

  /**
   * Creates a fake node for the Java client. The node handles session operations itself, and passes
   * all other operations to the {@code answer} function.
   */
  public static FakeNode gateway(Function<Operation, Outcome> answer) {
    return new FakeNode(
        batch -> {
          byte[] replies =
              ClientCodec.encodeReplies(
                  ClientCodec.decodeRequests(batch.body(), RequestLimits.DEFAULT).stream()
                      .map(
                          request ->
                              new synod.model.request.Reply(
                                  request.id(), outcome(request.operation(), answer)))
                      .toList());
          return new Reply(
              200,
              Map.of(),
              ByteBuffer.allocate(Integer.BYTES + replies.length)
                  .putInt(replies.length)
                  .put(replies)
                  .array());
        });
  }

  private static Outcome outcome(Operation operation, Function<Operation, Outcome> answer) {
    if (!isOfSession(operation)) {
      return answer.apply(operation);
    }
    return written(
        ((Operation.Write) operation).command() instanceof Command.OpenSession open
            ? new Result.SessionOpened(new SessionId(1, 0), open.ttlMillis())
            : new Result.Done());
  }

  private static boolean isOfSession(Operation operation) {
    return operation instanceof Operation.Write write
        && (write.command() instanceof Command.OpenSession
            || write.command() instanceof Command.CloseSession);
  }

  public static Outcome written(Result result) {
    return new Outcome.Written(result, 17);
  }

  public static Outcome answered(Query.Answer answer) {
    return new Outcome.Answered(answer, answer.revision());
  }

  /** The operations that a {@link #gateway} has received, except for session management. */
  public List<Operation> operations() {
    return requests().filter(operation -> !isOfSession(operation)).toList();
  }

  /** The number of requests to open or close a session that a {@link #gateway} has received. */
  public long sessionRequests() {
    return requests().filter(FakeNode::isOfSession).count();
  }

  private Stream<Operation> requests() {
    return received.stream()
        .flatMap(batch -> ClientCodec.decodeRequests(batch.body(), RequestLimits.DEFAULT).stream())
        .map(Request::operation);
  }

  /** The commands of {@link #operations}, which must all be writes. */
  public List<Command> commands() {
    return operations().stream().map(operation -> ((Operation.Write) operation).command()).toList();
  }

  /** The values of {@link #commands}, which must all be puts, with one character per byte. */
  public List<String> values() {
    return commands().stream()
        .map(put -> new String(((Command.Put) put).value(), StandardCharsets.ISO_8859_1))
        .toList();
  }

  private void handle(HttpExchange exchange, Function<Received, Reply> answer) throws IOException {
    try (exchange) {
      Received request =
          new Received(
              exchange.getRequestMethod(),
              exchange.getRequestURI().toString(),
              exchange.getRequestHeaders(),
              exchange.getRequestBody().readAllBytes());
      received.add(request);
      Reply reply = answer.apply(request);
      if (reply.status() == 0) {
        throw new IOException("broken off by the test");
      }
      reply.headers().forEach(exchange.getResponseHeaders()::set);
      exchange.sendResponseHeaders(
          reply.status(), reply.body().length == 0 ? -1 : reply.body().length);
      exchange.getResponseBody().write(reply.body(), 0, reply.sent());
    }
  }

  public String address() {
    return "127.0.0.1:" + server.getAddress().getPort();
  }

  public int port() {
    return server.getAddress().getPort();
  }

  @Override
  public void close() {
    server.stop(0);
    threads.shutdownNow();
  }
}
