package synod.cli.remote;

import com.fasterxml.jackson.databind.JsonNode;
import com.fasterxml.jackson.databind.node.NullNode;
import java.io.IOException;
import java.net.http.HttpConnectTimeoutException;
import java.net.http.HttpRequest;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import java.util.Optional;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.ExecutorService;
import java.util.concurrent.Executors;
import org.jspecify.annotations.Nullable;
import synod.cli.http.Http;
import synod.cli.http.HttpAnswer;
import synod.cli.io.CancellableWaits;
import synod.client.exception.RefusedException;
import synod.model.Reason;
import synod.platform.concurrent.Causes;

/** Sends a request to several nodes in parallel. */
public final class NodeAnswers {
  /**
   * One node's answer, or the reason why there is none.
   *
   * @param body empty if the request failed
   * @param json the body as the node sent it, for {@code --json}; JSON null if the request failed
   * @param problem why the request failed; null if it succeeded
   * @param refusal why the node has answered with an error; null if it has not
   */
  public record NodeAnswer<T>(
      HttpAddress node,
      Optional<T> body,
      JsonNode json,
      @Nullable String problem,
      @Nullable Reason refusal) {
    public NodeAnswer(HttpAddress node, String problem) {
      this(node, Optional.empty(), NullNode.getInstance(), problem, null);
    }

    public boolean isOk() {
      return problem == null;
    }
  }

  private NodeAnswers() {}

  /**
   * Returns the answers in the order of the nodes. The timeout applies to each node.
   *
   * @param body null for none
   * @param type the record of a successful answer
   */
  public static <T extends Record> List<NodeAnswer<T>> ask(
      HttpNodes http,
      List<HttpAddress> nodes,
      Duration timeout,
      String method,
      String target,
      @Nullable JsonNode body,
      Class<T> type) {
    ExecutorService threads = Executors.newVirtualThreadPerTaskExecutor();
    try {
      List<CompletableFuture<NodeAnswer<T>>> asked = new ArrayList<>();
      for (HttpAddress node : nodes) {
        HttpRequest.Builder request = Http.request(method, node.url() + target, body);
        asked.add(
            CompletableFuture.supplyAsync(() -> ask(http, node, request, timeout, type), threads));
      }
      return asked.stream().map(CancellableWaits::result).toList();
    } finally {
      threads.shutdownNow();
    }
  }

  private static <T extends Record> NodeAnswer<T> ask(
      HttpNodes http,
      HttpAddress node,
      HttpRequest.Builder request,
      Duration timeout,
      Class<T> type) {
    try {
      HttpAnswer answer = askWithRetry(http, node, request, timeout);
      return new NodeAnswer<>(node, Optional.of(answer.expect(type)), answer.json(), null, null);
    } catch (RefusedException e) {
      return new NodeAnswer<>(
          node, Optional.empty(), NullNode.getInstance(), Causes.message(e), e.reason());
    } catch (IOException e) {
      return new NodeAnswer<>(
          node,
          switch (Http.failureOf(e)) {
            case UNREACHABLE, NOT_ACCEPTED -> Causes.unreachable(e);
            case UNTRUSTED, HANDSHAKE_REFUSED -> "is not trusted: " + e.getMessage();
            case NO_ANSWER, BROKEN -> "no answer";
          });
    }
  }

  /**
   * Sends a request, and retries after a connect timeout. On a busy machine, a JVM's first TLS
   * handshake can exceed that timeout.
   */
  private static HttpAnswer askWithRetry(
      HttpNodes http, HttpAddress node, HttpRequest.Builder request, Duration timeout)
      throws IOException {
    long deadline = System.nanoTime() + timeout.toNanos();
    Duration left = timeout;
    while (true) {
      try {
        return http.ask(request, left);
      } catch (HttpConnectTimeoutException e) {
        left = Duration.ofNanos(deadline - System.nanoTime());
        if (!node.tls() || left.toMillis() <= 0) {
          throw e;
        }
      }
    }
  }
}
