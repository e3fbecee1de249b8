package synod.admin.http;

import static java.util.Objects.requireNonNull;

import java.time.Duration;
import java.util.EnumSet;
import java.util.Set;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.CompletionStage;
import org.jspecify.annotations.Nullable;
import synod.admin.http.ChaosRequest.Kill;
import synod.admin.http.ChaosRequest.RelayedResult;
import synod.admin.http.ChaosRequest.Schedule;
import synod.api.http.io.AdminErrorMapper;
import synod.api.http.io.Authorization;
import synod.api.http.io.Json;
import synod.api.http.io.Parameters;
import synod.api.http.io.Problem;
import synod.logging.Log;
import synod.node.NodeApi;
import synod.node.admin.ChaosResult;
import synod.node.config.NodeConfig;
import synod.paxos.Role;
import synod.platform.concurrent.Causes;
import synod.platform.text.Durations;

/** Passes chaos commands from HTTP clients and from other nodes to this node's chaos scheduler. */
public final class LocalChaos {
  private static final Log LOG = Log.of(LocalChaos.class);
  private static final String WHO = "chaos scheduler";

  private final NodeApi nodeApi;

  public LocalChaos(NodeApi nodeApi) {
    this.nodeApi = nodeApi;
  }

  public record Done(String detail) {}

  /** Executes a chaos command from another node, unless this node disallows chaos over HTTP. */
  public CompletionStage<byte[]> receive(byte[] order) {
    CompletionStage<?> result;
    try {
      if (!nodeApi.config().security().chaosOverHttp()) {
        throw Authorization.chaosOff();
      }
      result = execute(Json.parse(order, ChaosRequest.class));
    } catch (RuntimeException e) {
      result = CompletableFuture.failedFuture(e);
    }
    return result.handle((done, failure) -> Json.bytes(answer(done, failure)));
  }

  private static RelayedResult answer(Object done, Throwable failure) {
    if (failure == null) {
      return new RelayedResult(null, null, Json.mapper().valueToTree(done));
    }
    Throwable cause = Causes.unwrap(failure);
    if (cause instanceof Problem problem) {
      return new RelayedResult(problem.type(), problem.getMessage(), null);
    }
    LOG.error("a chaos order from another node failed: its client gets 500", cause);
    return new RelayedResult(
        Problem.Type.INTERNAL, "the request failed on the other node; see its log", null);
  }

  /**
   * @return a {@link Schedule} or a {@link Done}
   */
  CompletionStage<?> execute(ChaosRequest chaosRequest) {
    return switch (chaosRequest.action()) {
      case DESCRIBE ->
          AdminErrorMapper.of(WHO, nodeApi.admin().chaosSchedule()).thenApply(LocalChaos::schedule);
      case CONFIGURE -> configure(requireNonNull(chaosRequest.schedule()));
      case KILL -> kill(requireNonNull(chaosRequest.kill()));
      case RESTART -> restart(role(requireNonNull(chaosRequest.restart()).role()));
    };
  }

  private static Schedule schedule(NodeConfig.Chaos chaos) {
    return new Schedule(
        chaos.roles().stream().sorted().map(Role::label).toList(),
        Durations.text(chaos.meanTimeBetweenFailures()),
        Durations.text(chaos.downtimeMin()),
        Durations.text(chaos.downtimeMax()));
  }

  private CompletionStage<Done> configure(Schedule given) {
    if (given.roles() == null) {
      throw Problem.invalid("field roles is missing; [] switches chaos off");
    }
    Set<Role> roles = EnumSet.noneOf(Role.class);
    for (int i = 0; i < given.roles().size(); i++) {
      roles.add(Parameters.role("field roles[" + i + "]", given.roles().get(i)));
    }
    NodeConfig.Chaos usual = nodeApi.config().chaos();
    Duration meanTime =
        duration(
            "meanTimeBetweenFailures",
            given.meanTimeBetweenFailures(),
            usual.meanTimeBetweenFailures());
    Duration min = duration("downtimeMin", given.downtimeMin(), usual.downtimeMin());
    Duration max = duration("downtimeMax", given.downtimeMax(), usual.downtimeMax());
    if (min.compareTo(max) > 0) {
      throw Problem.invalid(
          "field downtimeMin ("
              + Durations.text(min)
              + ") is above downtimeMax ("
              + Durations.text(max)
              + ")");
    }
    return done(nodeApi.admin().scheduleChaos(roles, meanTime, min, max));
  }

  private CompletionStage<Done> kill(Kill kill) {
    Role role = role(kill.role());
    Duration downtime = kill.downtime() == null ? null : duration("downtime", kill.downtime());
    boolean afterProposing = Boolean.TRUE.equals(kill.afterProposing());
    boolean beforeVoting = Boolean.TRUE.equals(kill.beforeVoting());
    if (afterProposing && role != Role.PROPOSER) {
      throw Problem.invalid("field afterProposing applies only to the role proposer");
    }
    if (beforeVoting && role != Role.ACCEPTOR) {
      throw Problem.invalid("field beforeVoting applies only to the role acceptor");
    }
    if (afterProposing) {
      return done(nodeApi.admin().stopAfterProposing(downtime));
    }
    return done(
        beforeVoting
            ? nodeApi.admin().stopBeforeVoting(downtime)
            : nodeApi.admin().stop(role, downtime));
  }

  private CompletionStage<Done> restart(Role role) {
    return done(nodeApi.admin().restart(role));
  }

  private static Role role(@Nullable String field) {
    if (field == null) {
      throw Problem.invalid("field role is missing");
    }
    return Parameters.role("field role", field);
  }

  private static CompletionStage<Done> done(CompletionStage<ChaosResult> result) {
    return AdminErrorMapper.ofChange(WHO, result)
        .thenApply(
            answer -> {
              if (!answer.accepted()) {
                throw new Problem(Problem.Type.CONFLICT, answer.detail());
              }
              return new Done(answer.detail());
            });
  }

  private static Duration duration(String field, @Nullable String text, Duration otherwise) {
    return text == null ? otherwise : duration(field, text);
  }

  private static Duration duration(String field, String text) {
    Duration duration = Parameters.duration("field " + field, text);
    if (duration.toMillis() < 1) {
      throw Problem.invalid("field " + field + " must be at least 1ms, not " + text);
    }
    return duration;
  }
}
