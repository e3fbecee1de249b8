package synod.lab.workload;

import com.fasterxml.jackson.databind.JsonNode;
import com.fasterxml.jackson.databind.ObjectMapper;
import java.io.IOException;
import java.net.URI;
import java.net.URLEncoder;
import java.net.http.HttpRequest;
import java.net.http.HttpRequest.BodyPublisher;
import java.net.http.HttpRequest.BodyPublishers;
import java.net.http.HttpResponse;
import java.net.http.HttpResponse.BodyHandlers;
import java.nio.charset.StandardCharsets;
import java.time.Duration;
import java.util.HashSet;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.Set;
import java.util.stream.Collectors;
import java.util.stream.Stream;
import javax.net.ssl.SSLContext;
import synod.cli.io.Http;
import synod.cli.io.HttpNode;
import synod.lab.history.Invocation;

/** Requests to single nodes over HTTP. Thread-safe. */
public final class NodeHttp {
  private final ObjectMapper json = new ObjectMapper();
  private final Http http;
  private final Duration margin;

  /** A write's session and sequence number. */
  record Stamp(String session, long sequence) {}

  /** Creates a client for nodes without TLS. */
  public NodeHttp(Duration margin) {
    this(margin, Optional.empty());
  }

  /**
   * @param margin extra time to wait beyond the node's own timeout, so that the node's answer comes
   *     first
   * @param trust decides which certificates to trust; for nodes with TLS
   */
  public NodeHttp(Duration margin, Optional<SSLContext> trust) {
    this(margin, new Http(Duration.ofSeconds(1), Optional.empty(), trust));
  }

  /**
   * @param http the client to use, with its token and trust
   */
  public NodeHttp(Duration margin, Http http) {
    this.margin = margin;
    this.http = http;
  }

  /**
   * Sends a put or a delete, with its condition.
   *
   * @throws IOException if the node can't be reached, or the answer is lost
   */
  HttpResponse<byte[]> write(HttpNode node, Invocation write, Stamp stamp, Duration timeout)
      throws IOException {
    HttpRequest.Builder request = stamped(key(node, write, "", timeout), stamp);
    Invocation.Condition condition = write.condition();
    if (condition instanceof Invocation.Condition.Absent) {
      request.header("If-None-Match", "*");
    } else if (condition instanceof Invocation.Condition.Present) {
      request.header("If-Match", "*");
    } else if (condition instanceof Invocation.Condition.ModRevision expected) {
      request.header("If-Match", "\"" + expected.revision() + "\"");
    }
    return send(
        write instanceof Invocation.Put put
            ? request.PUT(BodyPublishers.ofByteArray(put.value().toArray()))
            : request.DELETE());
  }

  /**
   * Sends a transaction of puts and deletes, or of reads. If the first operation's condition
   * doesn't hold, the transaction reads that key instead.
   *
   * @throws IOException if the node can't be reached, or the answer is lost
   */
  HttpResponse<byte[]> transact(
      HttpNode node, List<Invocation> operations, Stamp stamp, Duration timeout)
      throws IOException {
    Invocation first = operations.get(0);
    Map<String, Object> body =
        Map.of(
            "if", comparisons(first),
            "then", operations.stream().map(NodeHttp::step).toList(),
            "else", List.of(step(new Invocation.Get(first.key()))));
    String path = "/v1/txn?timeout=%dms".formatted(timeout.toMillis());
    return send(
        stamped(request(node, path, timeout), stamp)
            .header("Content-Type", "application/json")
            .POST(BodyPublishers.ofByteArray(json.writeValueAsBytes(body))));
  }

  private static List<Map<String, Object>> comparisons(Invocation operation) {
    byte[] key = operation.key().toArray();
    Invocation.Condition condition = operation.condition();
    if (condition instanceof Invocation.Condition.None) {
      return List.of();
    } else if (condition instanceof Invocation.Condition.Present) {
      return List.of(Map.of("key64", key, "is", "!=", "modRevision", 0));
    }
    long expected =
        condition instanceof Invocation.Condition.ModRevision exactly ? exactly.revision() : 0;
    return List.of(Map.of("key64", key, "modRevision", expected));
  }

  private static Map<String, Object> step(Invocation operation) {
    byte[] key = operation.key().toArray();
    if (operation instanceof Invocation.Put put) {
      return Map.of("op", "put", "key64", key, "value64", put.value().toArray());
    }
    return Map.of("op", operation instanceof Invocation.Delete ? "delete" : "get", "key64", key);
  }

  /** Sends a linearizable or stale read. */
  HttpResponse<byte[]> read(HttpNode node, Invocation read, Duration timeout) throws IOException {
    String query =
        read instanceof Invocation.StaleGet stale
            ? "&consistency=stale&min-revision=" + stale.minRevision()
            : "";
    return send(key(node, read, query, timeout));
  }

  /**
   * Opens a session and returns its id. Any other response causes an {@link IOException}.
   *
   * @param ttl the idle time after which the session expires
   */
  public String openSession(HttpNode node, Duration ttl, Duration timeout) throws IOException {
    String path =
        "/v1/sessions?ttl=%dms&timeout=%dms".formatted(ttl.toMillis(), timeout.toMillis());
    HttpResponse<byte[]> answer = send(request(node, path, timeout).POST(BodyPublishers.noBody()));
    if (answer.statusCode() != 201) {
      throw new IOException("no session: " + new String(answer.body(), StandardCharsets.UTF_8));
    }
    return json.readTree(answer.body()).path("session").asText();
  }

  /** The ids of all open sessions; any other answer is an {@link IOException}. */
  public Set<String> sessions(HttpNode node) throws IOException {
    Set<String> open = new HashSet<>();
    String after = "";
    boolean more = true;
    while (more) {
      HttpResponse<byte[]> answer = get(node, "/v1/sessions?limit=1000" + after);
      if (answer.statusCode() != 200) {
        throw new IOException("no list: " + new String(answer.body(), StandardCharsets.UTF_8));
      }
      JsonNode page = json.readTree(answer.body());
      page.path("sessions").forEach(session -> open.add(session.path("session").asText()));
      more = page.path("more").asBoolean();
      after = "&after=" + page.path("next").asText();
    }
    return open;
  }

  public JsonNode status(HttpNode node) throws IOException {
    HttpResponse<byte[]> answer = get(node, "/v1/status");
    if (answer.statusCode() != 200) {
      throw new IOException("no status: " + new String(answer.body(), StandardCharsets.UTF_8));
    }
    return json.readTree(answer.body());
  }

  /** Returns the node's answer, whatever its status. */
  public HttpResponse<byte[]> get(HttpNode node, String path) throws IOException {
    return send(request(node, path, Duration.ZERO));
  }

  /**
   * Opens a stream of lines, which the caller closes.
   *
   * @throws IOException if the node can't be reached, or answers anything but 200
   */
  public Stream<String> lines(HttpNode node, String path) throws IOException {
    HttpResponse<Stream<String>> answer =
        http.ask(request(node, path, Duration.ZERO), BodyHandlers.ofLines());
    if (answer.statusCode() != 200) {
      throw new IOException(answer.body().collect(Collectors.joining()));
    }
    return answer.body();
  }

  /**
   * Sends a request without a session, and returns the node's answer, whatever its status.
   *
   * @param path may have a query
   * @param timeout passed on to the node
   * @throws IOException if the node can't be reached, or the answer is lost
   */
  public HttpResponse<byte[]> send(
      HttpNode node, String method, String path, byte[] body, Duration timeout) throws IOException {
    String timed = path + (path.contains("?") ? "&" : "?") + "timeout=" + timeout.toMillis() + "ms";
    return send(request(node, timed, timeout).method(method, BodyPublishers.ofByteArray(body)));
  }

  /**
   * @return whether the node accepted it
   */
  public boolean post(HttpNode node, String path, Object body) throws IOException {
    return sendJson(node, "POST", path, body);
  }

  public boolean put(HttpNode node, String path, Object body) throws IOException {
    return sendJson(node, "PUT", path, body);
  }

  private boolean sendJson(HttpNode node, String method, String path, Object body)
      throws IOException {
    BodyPublisher content = BodyPublishers.ofByteArray(json.writeValueAsBytes(body));
    int status =
        send(request(node, path, Duration.ZERO)
                .header("Content-Type", "application/json")
                .method(method, content))
            .statusCode();
    return status / 100 == 2;
  }

  private HttpRequest.Builder key(
      HttpNode node, Invocation operation, String query, Duration timeout) {
    String key = new String(operation.key().toArray(), StandardCharsets.UTF_8);
    String path =
        "/v1/kv/"
            + URLEncoder.encode(key, StandardCharsets.UTF_8)
            + "?timeout="
            + timeout.toMillis()
            + "ms";
    return request(node, path + query, timeout);
  }

  private static HttpRequest.Builder stamped(HttpRequest.Builder request, Stamp stamp) {
    return request
        .header("Synod-Session", stamp.session())
        .header("Synod-Sequence", Long.toString(stamp.sequence()))
        .header("Synod-Acknowledged", Long.toString(stamp.sequence() - 1));
  }

  private HttpRequest.Builder request(HttpNode node, String path, Duration timeout) {
    return HttpRequest.newBuilder(URI.create(node.url() + path)).timeout(timeout.plus(margin));
  }

  private HttpResponse<byte[]> send(HttpRequest.Builder request) throws IOException {
    return http.ask(request, BodyHandlers.ofByteArray());
  }
}
