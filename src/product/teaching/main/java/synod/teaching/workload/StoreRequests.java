package synod.teaching.workload;

import java.net.http.HttpRequest;
import java.net.http.HttpRequest.BodyPublishers;
import java.time.Duration;
import synod.api.http.io.PercentEncoding;
import synod.checker.history.Invocation;
import synod.checker.history.Invocation.Condition;
import synod.cli.http.HttpNode;

/** Translates the operations of a history into requests to Synod's HTTP API. */
record StoreRequests(FailoverSender.Timeouts timeouts) {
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
    return "/v1/kv/" + PercentEncoding.encode(operation.key().toArray());
  }

  /** Builds the request to open a session that expires after the given idle time. */
  HttpRequest.Builder openSession(HttpNode node, Duration ttl) {
    return timeouts
        .request(node, "/v1/sessions?ttl=" + ttl.toMillis() + "ms")
        .POST(BodyPublishers.noBody());
  }
}
