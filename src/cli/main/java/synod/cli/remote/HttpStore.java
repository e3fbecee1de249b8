package synod.cli.remote;

import com.fasterxml.jackson.databind.JsonNode;
import java.io.IOException;
import java.io.UncheckedIOException;
import java.net.http.HttpRequest;
import java.net.http.HttpRequest.BodyPublisher;
import java.net.http.HttpRequest.BodyPublishers;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import java.util.Optional;
import synod.cli.io.HttpAnswer;
import synod.cli.io.Text;
import synod.client.ReadOptions;
import synod.client.WriteOptions;
import synod.client.WriteResult;
import synod.client.exception.RefusedException;
import synod.model.Command;
import synod.model.Command.Condition;
import synod.model.KeyValue;
import synod.model.KvLimits;
import synod.model.Query;
import synod.model.Query.KeyAnswer;
import synod.model.Query.PageAnswer;
import synod.model.request.Outcome.Reason;

/** Accesses the store over HTTP. The options must have a timeout. */
public final class HttpStore implements Store {
  private static final String KEY_NOT_FOUND = "key-not-found";
  private static final int CONDITION_FAILED = 412;

  private final HttpNodes nodes;

  public HttpStore(HttpNodes nodes) {
    this.nodes = nodes;
  }

  @Override
  public WriteResult put(byte[] key, byte[] value, WriteOptions options) {
    return put(key, value, null, options);
  }

  /**
   * @param lease the id of the lease to attach the key to; null for none
   */
  public WriteResult put(byte[] key, byte[] value, String lease, WriteOptions options) {
    refuse(KvLimits.check(new Command.Put(key, value, options.condition(), false)));
    String more = lease == null ? "" : "&lease=" + Text.percentEncoded(Text.utf8(lease));
    return write("PUT", key, BodyPublishers.ofByteArray(value), more, options);
  }

  @Override
  public WriteResult delete(byte[] key, WriteOptions options) {
    refuse(KvLimits.check(new Command.Delete(key, options.condition(), false)));
    return write("DELETE", key, BodyPublishers.noBody(), "", options);
  }

  /**
   * @param more further query parameters, each with its ampersand
   */
  private WriteResult write(
      String method, byte[] key, BodyPublisher body, String more, WriteOptions options) {
    String parameters = more + (options.previous() ? "&prev=true" : "");
    HttpAnswer answer =
        nodes.askAny(
            true,
            options.timeout(),
            (node, limit) -> {
              HttpRequest.Builder request =
                  HttpRequest.newBuilder(node.uri(target(key) + timeout(limit) + parameters))
                      .method(method, body);
              condition(request, options.condition());
              return request;
            });
    long slot = answer.headers().firstValueAsLong("Synod-Slot").orElse(0);
    if (!answer.isOk() && answer.json().path("type").asText().endsWith(KEY_NOT_FOUND)) {
      return new WriteResult.NotFound(slot);
    }
    if (answer.status() == CONDITION_FAILED) {
      return new WriteResult.ConditionFailed(answer.json().path("currentRevision").asLong(), slot);
    }
    JsonNode json = answer.expectWritten().json();
    JsonNode held = json.path("previous");
    return new WriteResult.Applied(
        json.path("revision").asLong(),
        json.path("version").asLong(),
        held.isObject() ? Optional.of(keyValue(held)) : Optional.empty(),
        slot);
  }

  private static void condition(HttpRequest.Builder request, Condition condition) {
    if (condition instanceof Condition.ModRevision expected) {
      request.header("If-Match", "\"" + expected.revision() + "\"");
    } else if (condition instanceof Condition.Absent) {
      request.header("If-None-Match", "*");
    } else if (condition instanceof Condition.Present) {
      request.header("If-Match", "*");
    }
  }

  @Override
  public KeyAnswer get(byte[] key, ReadOptions options) {
    return get(key, Query.Range.PRESENT, options);
  }

  /**
   * @param revision the store's revision to read, or {@link Query.Range#PRESENT}
   */
  public KeyAnswer get(byte[] key, long revision, ReadOptions options) {
    refuse(KvLimits.check(new Query.Get(key)));
    String past = revision == Query.Range.PRESENT ? "" : "revision=" + revision + "&";
    HttpAnswer answer = read(target(key) + past, options);
    long readAt = answer.headers().firstValueAsLong("Synod-Store-Revision").orElse(0);
    if (!answer.isOk() && answer.json().path("type").asText().endsWith(KEY_NOT_FOUND)) {
      return new KeyAnswer(null, readAt);
    }
    answer.expectOk();
    String tag = answer.headers().firstValue("ETag").orElse("\"0\"");
    return new KeyAnswer(
        new KeyValue(
            key,
            answer.body(),
            answer.headers().firstValueAsLong("Synod-Create-Revision").orElse(0),
            Long.parseLong(tag.replace("\"", "")),
            answer.headers().firstValueAsLong("Synod-Version").orElse(0),
            lease(answer.headers().firstValue("Synod-Lease").orElse("0"))),
        readAt);
  }

  @Override
  public PageAnswer list(byte[] prefix, byte[] after, int limit, ReadOptions options) {
    refuse(KvLimits.check(new Query.ListKeys(prefix, after, limit)));
    return list(
        "limit=%d&prefix=%s&after=%s"
            .formatted(limit, Text.percentEncoded(prefix), Text.percentEncoded(after)),
        options);
  }

  /**
   * @param parameters the query parameters of {@code GET /v1/kv}
   */
  public PageAnswer list(String parameters, ReadOptions options) {
    HttpAnswer answer = read("/v1/kv?" + parameters + "&", options).expectOk();
    List<KeyValue> entries = new ArrayList<>();
    answer.json().path("entries").forEach(entry -> entries.add(keyValue(entry)));
    return new PageAnswer(
        entries, answer.json().path("more").asBoolean(), answer.json().path("revision").asLong());
  }

  /**
   * Counts keys.
   *
   * @param parameters the query parameters of {@code GET /v1/kv}
   */
  public long count(String parameters, ReadOptions options) {
    HttpAnswer answer = read("/v1/kv?count=true&" + parameters + "&", options).expectOk();
    return answer.json().path("count").asLong();
  }

  private HttpAnswer read(String target, ReadOptions options) {
    String consistency =
        options.stale() ? "&consistency=stale&min-revision=" + options.minRevision() : "";
    return nodes.askAny(
        false,
        options.timeout(),
        (node, limit) -> HttpRequest.newBuilder(node.uri(target + timeout(limit) + consistency)));
  }

  private static String target(byte[] key) {
    return "/v1/kv/" + Text.percentEncoded(key) + "?";
  }

  private static String timeout(Duration limit) {
    return "timeout=" + limit.toMillis() + "ms";
  }

  private static long lease(String id) {
    return Long.parseLong(id, 16);
  }

  private static KeyValue keyValue(JsonNode json) {
    try {
      byte[] value = json.path("value64").binaryValue();
      return new KeyValue(
          json.path("key64").binaryValue(),
          value == null ? new byte[0] : value,
          json.path("createRevision").asLong(),
          json.path("modRevision").asLong(),
          json.path("version").asLong(),
          lease(json.path("lease").asText("0")));
    } catch (IOException e) {
      throw new UncheckedIOException("a node sent invalid Base64", e);
    }
  }

  private static void refuse(Optional<String> fault) {
    if (fault.isPresent()) {
      throw new RefusedException(Reason.INVALID, fault.get());
    }
  }
}
