package synod.admin.http;

import com.fasterxml.jackson.annotation.JsonInclude;
import com.fasterxml.jackson.databind.JsonNode;
import java.util.List;
import org.jspecify.annotations.Nullable;
import synod.api.http.io.Problem;

/**
 * A command for a node's chaos scheduler.
 *
 * @param schedule set only for {@link Action#CONFIGURE}, otherwise null
 * @param kill set only for {@link Action#KILL}, otherwise null
 * @param restart set only for {@link Action#RESTART}, otherwise null
 */
public record ChaosRequest(
    Action action, @Nullable Schedule schedule, @Nullable Kill kill, @Nullable Restart restart) {
  enum Action {
    DESCRIBE,
    CONFIGURE,
    KILL,
    RESTART
  }

  /**
   * The chaos schedule in requests and responses. Omitted durations default to the node's
   * configuration.
   *
   * @param roles required; an empty list turns chaos off
   * @param meanTimeBetweenFailures applies to each role separately
   */
  public record Schedule(
      List<String> roles, String meanTimeBetweenFailures, String downtimeMin, String downtimeMax) {}

  /**
   * @param downtime null for a random downtime from the configured range
   * @param afterProposing true to stop the leader's proposer directly after its next proposal; null
   *     means false
   * @param beforeVoting true to stop the acceptor instead of its vote for the next write; null
   *     means false, and is not relayed, because a node of release 3.1 refuses the field
   */
  public record Kill(
      @Nullable String role,
      @Nullable String downtime,
      @Nullable Boolean afterProposing,
      @JsonInclude(JsonInclude.Include.NON_NULL) @Nullable Boolean beforeVoting) {}

  /** Ends the downtime of a stopped role. */
  public record Restart(@Nullable String role) {}

  /**
   * The reply of a node that received a chaos command from another node.
   *
   * @param problem null if the command was executed
   * @param detail describes the problem
   * @param result null if the command was refused
   */
  record RelayedResult(
      Problem.@Nullable Type problem, @Nullable String detail, @Nullable JsonNode result) {}
}
