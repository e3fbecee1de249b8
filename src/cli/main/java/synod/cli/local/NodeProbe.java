package synod.cli.local;

import com.fasterxml.jackson.core.JsonProcessingException;
import com.fasterxml.jackson.databind.JsonNode;
import com.fasterxml.jackson.databind.ObjectMapper;
import java.io.IOException;
import java.net.URI;
import java.net.http.HttpRequest;
import java.net.http.HttpResponse;
import java.net.http.HttpResponse.BodyHandlers;
import java.time.Duration;
import java.util.Optional;
import javax.net.ssl.SSLHandshakeException;
import synod.cli.io.CommandFailedException;
import synod.cli.io.Http;
import synod.node.security.LocalAccess;

/**
 * Checks the health of nodes over HTTP, using TLS and a token if they are configured. Throws only
 * if a configured file is unusable, never because of a node's response or lack of one. Thread-safe.
 * Each request blocks for at most two seconds.
 */
public final class NodeProbe {
  private static final Duration TIMEOUT = Duration.ofSeconds(2);
  private static final int GONE = 410;

  /** No session ever gets this id. */
  private static final String NO_SESSION = Long.MAX_VALUE + "-0";

  private final ObjectMapper json = new ObjectMapper();
  private final LocalAccess access;

  /** Created at the first request: stopping a cluster must work even if its TLS files are gone. */
  private Http http;

  public NodeProbe(LocalAccess access) {
    this.access = access;
  }

  private synchronized Http http() {
    if (http == null) {
      try {
        http = new Http(TIMEOUT, access.token().map(token -> () -> token), access.trust());
      } catch (IOException e) {
        throw new CommandFailedException("can't connect to the nodes: " + e.getMessage(), e);
      }
    }
    return http;
  }

  /**
   * Returns why the node can't serve reads and writes now, or empty if it can. The probe closes a
   * nonexistent session, which goes through the log like any write but is allowed even when the
   * disk quota is exceeded.
   */
  public Optional<String> whyNotServing(LocalNode node) {
    Optional<String> notReady = whyNotReady(node);
    if (notReady.isPresent()) {
      return notReady;
    }
    HttpRequest.Builder write =
        request(node, "/v1/sessions/" + NO_SESSION + "?timeout=1s").DELETE();
    return whyNot(write, GONE, "takes no writes yet");
  }

  /** Why the node reports that it isn't ready; empty if it is. */
  Optional<String> whyNotReady(LocalNode node) {
    return whyNot(request(node, "/health/ready"), 200, "isn't ready yet");
  }

  /** Returns why the node fails its liveness check, or empty if it is live (ready or not). */
  Optional<String> whyNotLive(LocalNode node) {
    return whyNot(request(node, "/health/live"), 200, "isn't healthy");
  }

  /** Describes a role that is still recovering its state from disk; empty if there is none. */
  Optional<String> whyRecovering(LocalNode node) {
    return status(node)
        .flatMap(
            status ->
                status.path("roles").properties().stream()
                    .filter(role -> role.getValue().path("state").asText().equals("recovering"))
                    .map(role -> "the " + role.getKey() + " is recovering")
                    .findFirst());
  }

  /** The node's status; empty if it doesn't answer. */
  public Optional<JsonNode> status(LocalNode node) {
    try {
      HttpResponse<String> response = send(request(node, "/v1/status"));
      return response.statusCode() == 200
          ? Optional.of(json.readTree(response.body()))
          : Optional.empty();
    } catch (IOException e) {
      return Optional.empty();
    }
  }

  private Optional<String> whyNot(HttpRequest.Builder request, int expected, String otherwise) {
    try {
      HttpResponse<String> response = send(request);
      return response.statusCode() == expected
          ? Optional.empty()
          : Optional.of(reason(response.body()).orElse(otherwise));
    } catch (SSLHandshakeException e) {
      return Optional.of("is not trusted: " + e.getMessage());
    } catch (IOException e) {
      return Optional.of("doesn't answer yet");
    }
  }

  /** Extracts the reason from a problem+json response. */
  private Optional<String> reason(String body) {
    try {
      JsonNode answer = json.readTree(body);
      String detail = answer.path("detail").asText();
      return Optional.of(detail.isEmpty() ? answer.path("title").asText() : detail)
          .filter(reason -> !reason.isEmpty());
    } catch (JsonProcessingException e) {
      return Optional.empty();
    }
  }

  private static HttpRequest.Builder request(LocalNode node, String path) {
    return HttpRequest.newBuilder(URI.create(node.url() + path)).timeout(TIMEOUT);
  }

  private HttpResponse<String> send(HttpRequest.Builder request) throws IOException {
    return http().ask(request, BodyHandlers.ofString());
  }
}
