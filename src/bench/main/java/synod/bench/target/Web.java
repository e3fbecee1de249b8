package synod.bench.target;

import com.fasterxml.jackson.databind.JsonNode;
import com.fasterxml.jackson.databind.ObjectMapper;
import java.io.IOException;
import java.io.InputStream;
import java.net.URI;
import java.net.http.HttpRequest;
import java.net.http.HttpRequest.BodyPublishers;
import java.net.http.HttpResponse;
import java.net.http.HttpResponse.BodyHandlers;
import java.nio.charset.StandardCharsets;
import java.time.Duration;
import java.util.OptionalDouble;
import synod.cli.io.Http;

/**
 * Sends HTTP requests that are not part of the load, such as for metrics. Thread-safe; blocks for a
 * few seconds at most.
 */
public final class Web {
  private static final Duration TIMEOUT = Duration.ofSeconds(3);
  private static final int OK = 200;
  private static final int REASON_BYTES = 500;

  private final ObjectMapper json = new ObjectMapper();
  private final Http http = new Http(TIMEOUT);

  /**
   * @throws IOException if there is no answer, or an error
   */
  public String get(String url) throws IOException {
    return send(HttpRequest.newBuilder(URI.create(url)).timeout(TIMEOUT));
  }

  JsonNode json(String url) throws IOException {
    return json.readTree(get(url));
  }

  void post(String url, JsonNode body) throws IOException {
    send(
        HttpRequest.newBuilder(URI.create(url))
            .timeout(TIMEOUT)
            .header("Content-Type", "application/json")
            .POST(BodyPublishers.ofByteArray(json.writeValueAsBytes(body))));
  }

  /**
   * @param version the version to replace, sent as {@code If-Match}
   */
  void put(String url, long version, JsonNode body) throws IOException {
    send(
        HttpRequest.newBuilder(URI.create(url))
            .timeout(TIMEOUT)
            .header("Content-Type", "application/json")
            .header("If-Match", "\"" + version + "\"")
            .PUT(BodyPublishers.ofByteArray(json.writeValueAsBytes(body))));
  }

  /**
   * Requests a long response, and closes the connection as soon as the headers arrive.
   *
   * @return the full length of the response, in bytes
   */
  public long begin(String url, Duration timeout) throws IOException {
    HttpRequest.Builder request = HttpRequest.newBuilder(URI.create(url)).timeout(timeout);
    HttpResponse<InputStream> answer = http.ask(request, BodyHandlers.ofInputStream());
    try (InputStream body = answer.body()) {
      if (!isSuccess(answer)) {
        throw refused(answer, new String(body.readNBytes(REASON_BYTES), StandardCharsets.UTF_8));
      }
      return answer.headers().firstValueAsLong("Content-Length").orElse(0);
    }
  }

  private String send(HttpRequest.Builder request) throws IOException {
    HttpResponse<String> answer = http.ask(request, BodyHandlers.ofString());
    if (!isSuccess(answer)) {
      throw refused(answer, answer.body());
    }
    return answer.body();
  }

  private static boolean isSuccess(HttpResponse<?> answer) {
    return answer.statusCode() / 100 == OK / 100;
  }

  private static IOException refused(HttpResponse<?> answer, String reason) {
    return new IOException(
        (answer.uri() + " answered " + answer.statusCode() + " " + reason.strip()).strip());
  }

  /**
   * The sum of all values of a metric in Prometheus's text format; empty if there are none.
   *
   * @param beginning the prefix of the lines: the metric's name, with a brace and labels if it has
   *     any
   */
  public static OptionalDouble sum(String scraped, String beginning) {
    return scraped
        .lines()
        .filter(line -> line.startsWith(beginning))
        .mapToDouble(line -> Double.parseDouble(line.substring(line.lastIndexOf(' ') + 1)))
        .reduce(Double::sum);
  }

  /**
   * The value of a counter without labels in Prometheus's text format.
   *
   * @throws IOException if it is missing
   */
  public static long metric(String scraped, String name) throws IOException {
    return (long)
        scraped
            .lines()
            .filter(line -> line.startsWith(name + " "))
            .mapToDouble(line -> Double.parseDouble(line.substring(name.length()).strip()))
            .findFirst()
            .orElseThrow(() -> new IOException("there is no metric " + name));
  }
}
