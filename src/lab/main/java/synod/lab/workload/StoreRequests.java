package synod.lab.workload;

import java.net.URLEncoder;
import java.net.http.HttpRequest;
import java.net.http.HttpRequest.BodyPublishers;
import java.nio.charset.StandardCharsets;
import java.time.Duration;
import java.util.List;
import java.util.Map;
import synod.cli.io.HttpNode;
import synod.cli.io.JsonOutput;
import synod.lab.history.Invocation;
import synod.lab.history.Invocation.Condition;

/** Translates the operations of a history into requests to Synod's HTTP API. */
record StoreRequests(Failover.Timeouts timeouts) {
  /** Builds the request for a put or a delete, including its condition. */
  HttpRequest.Builder write(HttpNode node, Invocation write) {
    HttpRequest.Builder request = timeouts.request(node, path(write));
    Condition condition = write.condition();
    switch (condition.kind()) {
      case NONE -> {}
      case ABSENT -> request.header("If-None-Match", "*");
      case PRESENT -> request.header("If-Match", "*");
      case MOD_REVISION -> request.header("If-Match", "\"" + condition.revision() + "\"");
    }
    return write instanceof Invocation.Put put
        ? request.PUT(BodyPublishers.ofByteArray(put.value().toArray()))
        : request.DELETE();
  }

  /** Builds the request for a linearizable or stale read. */
  HttpRequest.Builder read(HttpNode node, Invocation read) {
    String query =
        read instanceof Invocation.StaleGet stale
            ? "?consistency=stale&min-revision=" + stale.minRevision()
            : "";
    return timeouts.request(node, path(read) + query);
  }

  private static String path(Invocation operation) {
    String key = new String(operation.key().toArray(), StandardCharsets.UTF_8);
    return "/v1/kv/" + URLEncoder.encode(key, StandardCharsets.UTF_8);
  }

  /**
   * Builds the request for a transaction that contains either puts and deletes, or reads. If the
   * first operation's condition does not hold, the transaction reads that operation's key instead.
   */
  HttpRequest.Builder transaction(HttpNode node, List<Invocation> operations) {
    Invocation first = operations.get(0);
    Map<String, Object> body =
        Map.of(
            "if",
            comparisons(first),
            "then",
            operations.stream().map(StoreRequests::step).toList(),
            "else",
            List.of(step(new Invocation.Get(first.key()))));
    return timeouts
        .request(node, "/v1/txn")
        .header("Content-Type", "application/json")
        .POST(BodyPublishers.ofString(JsonOutput.tree(body).toString()));
  }

  private static List<Map<String, Object>> comparisons(Invocation operation) {
    byte[] key = operation.key().toArray();
    Condition condition = operation.condition();
    return switch (condition.kind()) {
      case NONE -> List.of();
      case PRESENT -> List.of(Map.of("key64", key, "is", "!=", "modRevision", 0));
      case ABSENT, MOD_REVISION ->
          List.of(Map.of("key64", key, "modRevision", condition.revision()));
    };
  }

  private static Map<String, Object> step(Invocation operation) {
    byte[] key = operation.key().toArray();
    if (operation instanceof Invocation.Put put) {
      return Map.of("op", "put", "key64", key, "value64", put.value().toArray());
    }
    return Map.of("op", operation instanceof Invocation.Delete ? "delete" : "get", "key64", key);
  }

  /** Builds the request to open a session that expires after the given idle time. */
  HttpRequest.Builder openSession(HttpNode node, Duration ttl) {
    return timeouts
        .request(node, "/v1/sessions?ttl=" + ttl.toMillis() + "ms")
        .POST(BodyPublishers.noBody());
  }
}
