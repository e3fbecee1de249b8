package synod.http.admin;

import akka.actor.typed.ActorRef;
import java.time.Duration;
import java.util.EnumSet;
import java.util.List;
import java.util.Locale;
import java.util.Set;
import java.util.concurrent.CompletionStage;
import java.util.function.Function;
import synod.http.io.Actors;
import synod.http.io.Bodies;
import synod.http.io.HttpRequest;
import synod.http.io.HttpResponse;
import synod.http.io.Json;
import synod.http.io.Parameters;
import synod.http.io.Problem;
import synod.http.io.RequestTarget;
import synod.node.config.NodeConfig;
import synod.node.message.ChaosMessage;
import synod.node.service.NodeServices;
import synod.paxos.Role;

/**
 * Controls the chaos scheduler of this node, or forwards the request to another node: {@code
 * /v1/chaos}. The other node's configuration determines whether it accepts the request.
 */
public final class ChaosHandler {
  /** The query parameter that names another node. */
  public static final String NODE = "node";

  private static final Duration TIMEOUT = Duration.ofSeconds(3);

  private final NodeServices services;
  private final Bodies bodies;
  private final RemoteChaos remoteChaos;

  public ChaosHandler(NodeServices services, Bodies bodies, RemoteChaos remoteChaos) {
    this.services = services;
    this.bodies = bodies;
    this.remoteChaos = remoteChaos;
  }

  /**
   * The chaos schedule in requests and responses. Omitted durations default to the node's
   * configuration.
   *
   * @param roles required; an empty list turns chaos off
   * @param meanTimeBetweenFailures applies to each role separately
   */
  public record Schedule(
      List<String> roles, String meanTimeBetweenFailures, String downtimeMin, String downtimeMax) {
    static Schedule of(NodeConfig.Chaos chaos) {
      return new Schedule(
          chaos.roles().stream().sorted().map(Role::label).toList(),
          text(chaos.meanTimeBetweenFailures()),
          text(chaos.downtimeMin()),
          text(chaos.downtimeMax()));
    }
  }

  /**
   * @param downtime null for a random downtime from the configured range
   */
  public record Kill(String role, String downtime) {}

  record Done(String detail) {}

  public CompletionStage<HttpResponse> get(HttpRequest request, RequestTarget target) {
    return respond(carryOut(target, new ChaosOrder(ChaosOrder.Action.DESCRIBE, null, null)));
  }

  public CompletionStage<HttpResponse> configure(HttpRequest request, RequestTarget target) {
    return bodies.read(
        request,
        Bodies.MAX_JSON_BYTES,
        "the body",
        body ->
            respond(
                carryOut(
                    target,
                    new ChaosOrder(
                        ChaosOrder.Action.CONFIGURE,
                        Json.read(request, body, Schedule.class),
                        null))));
  }

  public CompletionStage<HttpResponse> kill(HttpRequest request, RequestTarget target) {
    return bodies.read(
        request,
        Bodies.MAX_JSON_BYTES,
        "the body",
        body ->
            respond(
                carryOut(
                    target,
                    new ChaosOrder(
                        ChaosOrder.Action.KILL, null, Json.read(request, body, Kill.class)))));
  }

  /** Executes the order on this node, or on the node that the request names. */
  private CompletionStage<?> carryOut(RequestTarget target, ChaosOrder order) {
    String node = target.text(NODE);
    if (node == null || node.equals(services.config().self().name())) {
      return carryOut(order);
    }
    if (services.members().get().node(node).isEmpty()) {
      throw Problem.invalid("query parameter node: no node is named " + node);
    }
    return remoteChaos.send(node, order);
  }

  /**
   * Executes an order on this node, whether it came over HTTP or from another node.
   *
   * @return a {@link Schedule} or a {@link Done}
   */
  public CompletionStage<?> carryOut(ChaosOrder order) {
    return switch (order.action()) {
      case DESCRIBE ->
          this.<NodeConfig.Chaos>ask(ChaosMessage.Describe::new).thenApply(Schedule::of);
      case CONFIGURE -> configure(schedule(order.schedule()));
      case KILL -> kill(order.kill());
    };
  }

  private CompletionStage<Done> configure(NodeConfig.Chaos chaos) {
    return done(
        replyTo ->
            new ChaosMessage.Configure(
                chaos.roles(),
                chaos.meanTimeBetweenFailures(),
                chaos.downtimeMin(),
                chaos.downtimeMax(),
                replyTo));
  }

  private CompletionStage<Done> kill(Kill kill) {
    if (kill.role == null) {
      throw Problem.invalid("field role is missing");
    }
    Role role = role("field role", kill.role);
    Duration downtime = kill.downtime == null ? null : positive("field downtime", kill.downtime);
    return done(replyTo -> new ChaosMessage.Kill(role, downtime, replyTo));
  }

  private static CompletionStage<HttpResponse> respond(CompletionStage<?> result) {
    return result.thenApply(body -> Json.response(200, body));
  }

  private NodeConfig.Chaos schedule(Schedule given) {
    if (given.roles == null) {
      throw Problem.invalid("field roles is missing; [] switches chaos off");
    }
    Set<Role> roles = EnumSet.noneOf(Role.class);
    for (int i = 0; i < given.roles.size(); i++) {
      roles.add(role("field roles[" + i + "]", given.roles.get(i)));
    }
    NodeConfig.Chaos usual = services.config().chaos();
    Duration meanTime =
        given.meanTimeBetweenFailures == null
            ? usual.meanTimeBetweenFailures()
            : positive("field meanTimeBetweenFailures", given.meanTimeBetweenFailures);
    Duration min =
        given.downtimeMin == null
            ? usual.downtimeMin()
            : positive("field downtimeMin", given.downtimeMin);
    Duration max =
        given.downtimeMax == null
            ? usual.downtimeMax()
            : positive("field downtimeMax", given.downtimeMax);
    if (min.compareTo(max) > 0) {
      throw Problem.invalid(
          "field downtimeMin (" + text(min) + ") is above downtimeMax (" + text(max) + ")");
    }
    return new NodeConfig.Chaos(roles, meanTime, min, max, usual.seed());
  }

  private CompletionStage<Done> done(
      Function<ActorRef<ChaosMessage.Answer>, ChaosMessage> message) {
    return ask(message)
        .thenApply(
            answer -> {
              if (!answer.accepted()) {
                throw new Problem(Problem.Type.CONFLICT, answer.detail());
              }
              return new Done(answer.detail());
            });
  }

  private <T> CompletionStage<T> ask(Function<ActorRef<T>, ChaosMessage> message) {
    return Actors.ask(services.system(), "chaos scheduler", services.chaos(), TIMEOUT, message);
  }

  private static Role role(String what, String name) {
    for (Role role : Role.values()) {
      if (role.label().equals(name)) {
        return role;
      }
    }
    throw Problem.invalid(
        what
            + " must be one of "
            + List.of(Role.values()).stream().map(Role::label).toList()
            + ", not "
            + name);
  }

  private static Duration positive(String what, String text) {
    Duration duration = Parameters.duration(what, text);
    if (duration.toMillis() < 1) {
      throw Problem.invalid(what + " must be at least 1ms, not " + text);
    }
    return duration;
  }

  /** Formats a duration in a form that requests accept. */
  private static String text(Duration duration) {
    return duration.toMillis() % 1000 == 0
        ? String.format(Locale.ROOT, "%ds", duration.toSeconds())
        : String.format(Locale.ROOT, "%dms", duration.toMillis());
  }
}
