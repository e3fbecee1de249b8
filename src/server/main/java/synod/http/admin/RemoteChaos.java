package synod.http.admin;

import com.fasterxml.jackson.databind.JsonNode;
import java.io.IOException;
import java.io.UncheckedIOException;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.CompletionStage;
import java.util.function.Function;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;
import synod.concurrent.Causes;
import synod.http.io.Authorization;
import synod.http.io.Json;
import synod.http.io.Problem;
import synod.http.live.ClusterView;
import synod.node.config.NodeConfig;

/**
 * Sends chaos orders to other nodes, and executes the orders that they send. A node whose
 * configuration doesn't allow chaos over HTTP refuses all orders.
 */
public final class RemoteChaos {
  private static final Logger LOG = LoggerFactory.getLogger(RemoteChaos.class);
  private static final long TIMEOUT_MILLIS = 4000;

  private final NodeConfig config;
  private ClusterView view;
  private Function<ChaosOrder, CompletionStage<?>> here;

  public RemoteChaos(NodeConfig config) {
    this.config = config;
  }

  /**
   * The receiving node's reply.
   *
   * @param problem null if the order was executed
   * @param detail describes the problem
   * @param result null if the order was refused
   */
  record Answer(Problem.Type problem, String detail, JsonNode result) {}

  /** Must be called once, before the first order is sent or received. */
  public void connect(ClusterView to, Function<ChaosOrder, CompletionStage<?>> carryOut) {
    view = to;
    here = carryOut;
  }

  /**
   * @return the other node's answer; fails with a {@link Problem} if it refused or didn't answer
   */
  CompletionStage<?> send(String node, ChaosOrder order) {
    return view.ask(node, Json.bytes(order), TIMEOUT_MILLIS)
        .handle(
            (bytes, failure) -> {
              if (failure != null) {
                throw new Problem(Problem.Type.UNAVAILABLE, node + " gave no answer in time");
              }
              Answer answer = read(bytes, Answer.class);
              if (answer.problem != null) {
                throw new Problem(answer.problem, answer.detail);
              }
              return answer.result;
            });
  }

  /** Executes an order from another node. */
  public CompletionStage<byte[]> receive(byte[] order) {
    CompletionStage<?> result;
    try {
      if (!config.security().chaosOverHttp()) {
        throw Authorization.chaosOff();
      }
      result = here.apply(read(order, ChaosOrder.class));
    } catch (RuntimeException e) {
      result = CompletableFuture.failedFuture(e);
    }
    return result.handle((done, failure) -> Json.bytes(answer(done, failure)));
  }

  private static Answer answer(Object done, Throwable failure) {
    if (failure == null) {
      return new Answer(null, null, Json.mapper().valueToTree(done));
    }
    Throwable cause = Causes.unwrap(failure);
    if (cause instanceof Problem problem) {
      return new Answer(problem.type(), problem.getMessage(), null);
    }
    LOG.error("a chaos order of another node failed: its client gets 500", cause);
    return new Answer(
        Problem.Type.INTERNAL, "it failed at the other node, whose log says why", null);
  }

  private static <T> T read(byte[] json, Class<T> type) {
    try {
      return Json.mapper().readValue(json, type);
    } catch (IOException e) {
      throw new UncheckedIOException(e);
    }
  }
}
