package synod.cli.admin;

import com.fasterxml.jackson.databind.JsonNode;
import com.fasterxml.jackson.databind.ObjectMapper;
import com.fasterxml.jackson.databind.node.ObjectNode;
import java.io.IOException;
import java.io.InputStream;
import java.net.ConnectException;
import java.net.URI;
import java.net.http.HttpRequest;
import java.net.http.HttpRequest.BodyPublishers;
import java.net.http.HttpResponse;
import java.net.http.HttpResponse.BodyHandlers;
import java.time.Duration;
import java.util.ArrayList;
import java.util.Arrays;
import java.util.Iterator;
import java.util.List;
import java.util.Optional;
import javax.net.ssl.SSLContext;
import synod.cli.io.CommandFailedException;
import synod.cli.io.Http;
import synod.cli.io.JsonOutput;
import synod.model.KeyRange;
import synod.model.KeyValue;

/**
 * Reads the keys of an etcd cluster at one revision, in byte order, through etcd's JSON gateway. At
 * most {@link #MAX_ANSWER_BYTES} bytes of data are held in memory at a time.
 */
final class EtcdSource {
  private static final int MAX_ANSWER_BYTES = 8 << 20;

  /**
   * Maximum number of keys per page. Large pages make the import faster, because etcd counts all
   * remaining keys for every page.
   */
  private static final int MAX_LIMIT = 10_000;

  private static final int FIRST_LIMIT = 100;
  private static final Duration CONNECT_TIMEOUT = Duration.ofSeconds(5);

  /** The gRPC status code for a response that is too large. */
  private static final int RESOURCE_EXHAUSTED = 8;

  private final URI address;
  private final Http http;
  private final Duration timeout;
  private final ObjectMapper json = new ObjectMapper();
  private String token;

  private byte[] from;
  private final byte[] end;
  private long revision;
  private int limit = FIRST_LIMIT;
  private boolean isOver;
  private Iterator<KeyValue> page = List.<KeyValue>of().iterator();

  /**
   * @param address only the scheme, host and port
   * @param timeout the timeout of each request
   */
  EtcdSource(URI address, Optional<SSLContext> tls, byte[] prefix, Duration timeout) {
    this.address = address;
    this.http = new Http(CONNECT_TIMEOUT, Optional.empty(), tls);
    this.timeout = timeout;
    KeyRange range = KeyRange.withPrefix(prefix);
    from = range.key();
    end = range.end();
  }

  void logIn(String user, String password) {
    ObjectNode request = JsonOutput.object().put("name", user).put("password", password);
    token = call("auth/authenticate", request).path("token").asText();
  }

  /** Returns the revision being read. It is available after the first call to {@link #next}. */
  long revision() {
    return revision;
  }

  /** Returns the next key, or null after the last key. */
  KeyValue next() {
    while (!page.hasNext() && !isOver) {
      readPage();
    }
    return page.hasNext() ? page.next() : null;
  }

  private void readPage() {
    ObjectNode request = JsonOutput.object().put("key", from).put("range_end", end);
    JsonNode answer = call("kv/range", request.put("revision", revision).put("limit", limit));
    if (answer == null) {
      limit = Math.max(1, limit / 4);
      return;
    }
    revision = revision == 0 ? answer.at("/header/revision").asLong() : revision;
    List<KeyValue> keys = new ArrayList<>();
    answer.path("kvs").forEach(key -> keys.add(keyValue(key)));
    isOver = !answer.path("more").asBoolean();
    if (!keys.isEmpty()) {
      byte[] last = keys.get(keys.size() - 1).key();
      from = Arrays.copyOf(last, last.length + 1);
    }
    limit = Math.min(MAX_LIMIT, 2 * limit);
    page = keys.iterator();
  }

  private static KeyValue keyValue(JsonNode key) {
    return new KeyValue(
        JsonOutput.bytes(key.path("key")),
        JsonOutput.bytes(key.path("value")),
        key.path("create_revision").asLong(),
        key.path("mod_revision").asLong(),
        key.path("version").asLong(),
        key.path("lease").asLong());
  }

  /** Returns the TTL that a lease was granted with, or empty if the lease has expired. */
  Optional<Duration> ttl(long lease) {
    JsonNode answer = call("lease/timetolive", JsonOutput.object().put("ID", Long.toString(lease)));
    return answer.path("TTL").asLong() <= 0
        ? Optional.empty()
        : Optional.of(Duration.ofSeconds(answer.path("grantedTTL").asLong()));
  }

  /** Calls etcd. Returns null if the response is too large and a smaller page can be requested. */
  private JsonNode call(String method, ObjectNode request) {
    HttpRequest.Builder post =
        HttpRequest.newBuilder(address.resolve("/v3/" + method))
            .timeout(timeout)
            .POST(BodyPublishers.ofString(request.toString()));
    if (token != null) {
      post.header("Authorization", token);
    }
    try {
      HttpResponse<InputStream> response = http.ask(post, BodyHandlers.ofInputStream());
      byte[] body;
      try (InputStream in = response.body()) {
        body = in.readNBytes(MAX_ANSWER_BYTES + 1);
      }
      boolean canBeSmaller = request.path("limit").asInt() > 1;
      if (body.length > MAX_ANSWER_BYTES && canBeSmaller) {
        return null;
      }
      JsonNode answer = json.readTree(body);
      if (response.statusCode() == 200) {
        return answer;
      }
      if (answer.path("code").asInt() == RESOURCE_EXHAUSTED && canBeSmaller) {
        return null;
      }
      throw new CommandFailedException(
          address + ": " + answer.path("message").asText("answered " + response.statusCode()));
    } catch (ConnectException e) {
      throw new CommandFailedException(address + ": can't be reached", e);
    } catch (IOException e) {
      throw new CommandFailedException(
          address + ": no etcd of version 3.4 or newer answers: " + e, e);
    }
  }
}
