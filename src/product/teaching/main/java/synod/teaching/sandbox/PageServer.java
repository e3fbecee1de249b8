package synod.teaching.sandbox;

import static java.nio.charset.StandardCharsets.UTF_8;

import com.sun.net.httpserver.Headers;
import com.sun.net.httpserver.HttpExchange;
import com.sun.net.httpserver.HttpServer;
import java.io.ByteArrayInputStream;
import java.io.IOException;
import java.io.InputStream;
import java.net.InetSocketAddress;
import java.util.HashMap;
import java.util.Map;
import java.util.regex.Matcher;
import java.util.regex.Pattern;
import synod.access.serving.QueryString;
import synod.platform.concurrent.Causes;

/**
 * Serves the live page's scripts and styles and one {@code /data} resource on a free loopback port.
 * The Content-Security-Policy allows no other connection, so the page cannot reach a cluster.
 */
public final class PageServer implements AutoCloseable {
  private static final String LOOPBACK = "127.0.0.1";
  private static final Pattern OWN_HOST = Pattern.compile("(127\\.0\\.0\\.1|localhost)(:\\d+)?");
  private static final Pattern FILE = Pattern.compile("/page/([A-Za-z.]+\\.(js|css|html))");
  private static final String POLICY =
      "default-src 'self'; img-src data:; base-uri 'none'; form-action 'none'; frame-ancestors 'none'";

  /** The source of {@code /data}. */
  public interface Data {
    /**
     * Returns the response text for the given query parameters. The server closes the stream.
     *
     * @throws IllegalArgumentException if a parameter is invalid; the page shows the message
     */
    InputStream open(Map<String, String> query) throws IOException;
  }

  private final HttpServer server;
  private final Map<String, String> aliases;
  private final Data data;

  /**
   * Starts the server.
   *
   * @param aliases maps request paths to the paths to serve, such as {@code /} to the page's HTML
   */
  public PageServer(Map<String, String> aliases, Data data) throws IOException {
    this.aliases = aliases;
    this.data = data;
    server = HttpServer.create(new InetSocketAddress(LOOPBACK, 0), 0);
    server.createContext("/", this::answer);
    server.start();
  }

  /** The page's address, ending with a slash. */
  public String url() {
    return "http://" + LOOPBACK + ":" + server.getAddress().getPort() + "/";
  }

  /** Prints the page's address with a suffix, and waits until the process is terminated. */
  public void serveUntilEnded(String suffix) throws InterruptedException {
    System.out.println("Open " + url() + suffix + " in a browser. Press Ctrl-C to stop.");
    Thread.currentThread().join();
  }

  private void answer(HttpExchange exchange) throws IOException {
    String path = exchange.getRequestURI().getPath();
    // Check the Host header to prevent DNS rebinding, in which another site points its name at this
    // machine to read a recording.
    if (!OWN_HOST
        .matcher(String.valueOf(exchange.getRequestHeaders().getFirst("Host")))
        .matches()) {
      refuse(exchange, 403, "this page is served only as " + url());
    } else if (path.equals("/data")) {
      try {
        send(exchange, 200, "plain", data.open(query(exchange)));
      } catch (IllegalArgumentException e) {
        refuse(exchange, 400, Causes.message(e));
      }
    } else {
      sendFile(exchange, aliases.getOrDefault(path, path));
    }
  }

  private static void sendFile(HttpExchange exchange, String path) throws IOException {
    Matcher file = FILE.matcher(path);
    InputStream content =
        file.matches()
            ? PageServer.class.getResourceAsStream("/synod/page/" + file.group(1))
            : null;
    if (content == null) {
      refuse(exchange, 404, "there is nothing at this path");
    } else {
      send(exchange, 200, file.group(2).equals("js") ? "javascript" : file.group(2), content);
    }
  }

  private static Map<String, String> query(HttpExchange exchange) {
    Map<String, String> query = new HashMap<>();
    QueryString.decode(exchange.getRequestURI().toString())
        .forEach((name, values) -> query.put(name, values.get(values.size() - 1)));
    return query;
  }

  private static void refuse(HttpExchange exchange, int status, String reason) throws IOException {
    send(exchange, status, "plain", new ByteArrayInputStream(reason.getBytes(UTF_8)));
  }

  private static void send(HttpExchange exchange, int status, String subtype, InputStream content)
      throws IOException {
    try (exchange;
        content) {
      Headers headers = exchange.getResponseHeaders();
      headers.set("Content-Type", "text/" + subtype + "; charset=UTF-8");
      headers.set("Content-Security-Policy", POLICY);
      headers.set("X-Content-Type-Options", "nosniff");
      headers.set("Cache-Control", "no-store");
      exchange.sendResponseHeaders(status, 0);
      content.transferTo(exchange.getResponseBody());
    }
  }

  @Override
  public void close() {
    server.stop(0);
  }
}
