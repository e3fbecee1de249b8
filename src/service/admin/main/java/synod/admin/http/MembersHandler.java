package synod.admin.http;

import static java.util.Objects.requireNonNull;
import static java.util.Objects.requireNonNullElse;

import java.time.Duration;
import java.util.EnumSet;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.Set;
import java.util.concurrent.CompletionStage;
import org.jspecify.annotations.Nullable;
import synod.access.Store;
import synod.access.serving.PublishedMembers;
import synod.access.serving.SharedResources;
import synod.admin.status.HealthJson;
import synod.admin.status.StatusJson;
import synod.api.http.io.AdminErrorMapper;
import synod.api.http.io.Bodies;
import synod.api.http.io.Conditions;
import synod.api.http.io.HttpRequest;
import synod.api.http.io.HttpResponse;
import synod.api.http.io.Json;
import synod.api.http.io.Parameters;
import synod.api.http.io.Problem;
import synod.api.http.io.RequestOptions;
import synod.api.http.io.RequestTarget;
import synod.membership.ChangeRequest;
import synod.membership.ChangeResult;
import synod.membership.Member;
import synod.membership.MemberState;
import synod.membership.Members;
import synod.membership.PeerReport;
import synod.membership.PollResult;
import synod.node.NodeApi;
import synod.node.advice.ChangeAdvice;
import synod.node.advice.MemberAdvice;
import synod.node.config.NodeConfig;
import synod.node.state.NodeHealth;
import synod.paxos.Role;

/** Handles {@code /v1/members}, whose ETag is the membership epoch, and {@code /v1/health}. */
public final class MembersHandler {

  private static final String WHO = "membership";

  private final NodeApi nodeApi;
  private final Store store;
  private final Bodies bodies;
  private final RequestOptions options;

  public MembersHandler(SharedResources shared, Bodies bodies, RequestOptions options) {
    nodeApi = shared.nodeApi();
    store = shared.store();
    this.bodies = bodies;
    this.options = options;
  }

  /**
   * The membership in requests and responses. The cluster and epoch fields are ignored in requests.
   *
   * @param cluster the cluster's name
   * @param epoch rises with each membership change. A {@code PUT} fails only if the list has
   *     changed since the epoch in its {@code If-Match}
   * @param quorums null to keep the sizes if the number of votes stays, and for majorities
   *     otherwise
   */
  public record MembersJson(
      String cluster,
      Long epoch,
      StatusJson.@Nullable QuorumsJson quorums,
      List<MemberJson> members) {}

  /**
   * @param disk the ID of the disk that has the vote; null if the member has no vote. In a request,
   *     null keeps the recorded disk
   * @param kind voter or replica; ignored in requests
   * @param state null if the node doesn't respond; ignored in requests
   */
  public record MemberJson(
      String name,
      String host,
      int peerPort,
      int clientPort,
      List<String> roles,
      @Nullable String kind,
      @Nullable String disk,
      @Nullable StateJson state) {}

  /**
   * @param name a {@link MemberState.Kind#label}
   * @param disk the ID of the node's current disk
   * @param votes whether the node's acceptor is a voting member with its current disk
   * @param failed whether a role has failed permanently, or the node is fenced, diverged or damaged
   * @param slotsBehind the number of slots by which the node lags the most advanced member
   * @param clientPort the port that the node itself uses; with etcd's flags, none may be recorded
   * @param akkaPort the node's {@code akka-port}; 0 if it takes any free port, or has none
   */
  public record StateJson(
      String name,
      String disk,
      boolean votes,
      boolean failed,
      long epoch,
      long slotsBehind,
      int clientPort,
      int akkaPort) {}

  /** The answer to a {@link #bootstrap} that has formed the cluster. */
  public record Formed(String summary) {}

  public CompletionStage<HttpResponse> get(HttpRequest request, RequestTarget target) {
    return poll()
        .thenApply(this::requireCurrent)
        .thenApply(seen -> response(requireNonNull(seen.members()), seen.reports()));
  }

  /** Answers with status 200 for every verdict, so that the caller always gets the findings. */
  public CompletionStage<HttpResponse> health(HttpRequest request, RequestTarget target) {
    return poll()
        .thenApply(
            seen ->
                Json.response(
                    200,
                    HealthJson.of(
                        nodeApi,
                        nodeApi.monitor().health(nodeApi.monitor().members(), seen.reports()))));
  }

  private CompletionStage<PollResult> poll() {
    return AdminErrorMapper.of(WHO, nodeApi.admin().poll());
  }

  /**
   * Fails if this node's member list may not be the cluster's. A client would mistake it for the
   * current one and skip necessary steps.
   */
  private PollResult requireCurrent(PollResult seen) {
    MemberState state = nodeApi.monitor().summary().membership();
    Members members = seen.members();
    if (members == null || state.kind().isIsolated()) {
      throw new Problem(Problem.Type.UNAVAILABLE, MemberAdvice.problem(state).orElse(""));
    } else if (seen.reports().values().stream()
        .filter(report -> sharesLog(report, members))
        .anyMatch(report -> report.cluster().orElseThrow().listedSince() > members.epoch())) {
      throw new Problem(
          Problem.Type.UNAVAILABLE,
          "this node hasn't caught up with the latest change of members; ask another one");
    }
    return seen;
  }

  /** Whether a node's slots and epochs are those of this cluster. */
  private static boolean sharesLog(PeerReport report, Members members) {
    return report.isOf(members.cluster()) && !report.state().isIsolated();
  }

  public CompletionStage<HttpResponse> put(HttpRequest request, RequestTarget target) {
    long epoch = Conditions.epoch(request);
    Duration timeout = options.longTimeout(request, target);
    return bodies.readJson(
        request,
        MembersJson.class,
        wanted -> {
          ChangeRequest change = parse(epoch, wanted, timeout);
          return store
              .confirmUnrestricted(request.principal(), timeout)
              .thenCompose(confirmed -> submit(change));
        });
  }

  private ChangeRequest parse(long epoch, MembersJson wanted, Duration timeout) {
    if (wanted.members == null) {
      throw Problem.invalid("field members is missing: it replaces the whole list of members");
    }
    Map<String, String> disks = new HashMap<>();
    wanted.members.stream()
        .filter(member -> member != null && member.disk != null)
        .forEach(member -> disks.put(member.name, member.disk));
    StatusJson.QuorumsJson quorums =
        wanted.quorums == null ? new StatusJson.QuorumsJson(0, 0) : wanted.quorums;
    return new ChangeRequest(
        epoch,
        wanted.members.stream().map(this::node).toList(),
        quorums.phase1(),
        quorums.phase2(),
        disks,
        Set.of(),
        timeout);
  }

  private CompletionStage<HttpResponse> submit(ChangeRequest change) {
    return AdminErrorMapper.ofChange(WHO, nodeApi.admin().change(change)).thenApply(this::answer);
  }

  /** Handles {@code POST /v1/bootstrap}. Status 503 makes a client try the next node. */
  public CompletionStage<HttpResponse> bootstrap(HttpRequest request, RequestTarget target) {
    Duration timeout = options.longTimeout(request, target);
    return AdminErrorMapper.ofChange(WHO, nodeApi.admin().bootstrap(timeout))
        .thenApply(
            done -> {
              String detail = ChangeAdvice.of(done, nodeApi.config().self().name());
              return switch (done.status()) {
                case FORMED -> Json.response(200, new Formed(detail));
                case NOT_FOUNDER -> throw new Problem(Problem.Type.UNAVAILABLE, detail);
                case REFUSED, ABANDONED -> throw new Problem(Problem.Type.CONFLICT, detail);
              };
            });
  }

  private HttpResponse answer(ChangeResult done) {
    Members members = requireNonNullElse(done.members(), nodeApi.monitor().members());
    long epoch = members.epoch();
    return switch (done.status()) {
      case DONE -> response(members, Map.of());
      case INVALID -> throw Problem.invalid(ChangeAdvice.of(done));
      case OTHER_EPOCH ->
          throw new Problem(Problem.Type.CONDITION_FAILED, ChangeAdvice.of(done))
              .with("epoch", epoch)
              .with("members", toJson(members, Map.of()))
              .withHeader("ETag", Conditions.tag(epoch));
      case REFUSED -> throw new Problem(Problem.Type.CONFLICT, ChangeAdvice.of(done));
      case UNKNOWN -> throw new Problem(Problem.Type.OUTCOME_UNKNOWN, ChangeAdvice.of(done));
    };
  }

  private List<MemberJson> toJson(Members members, Map<String, PeerReport> reports) {
    long highest =
        reports.values().stream()
            .filter(report -> sharesLog(report, members))
            .mapToLong(report -> report.progress().applied())
            .max()
            .orElse(0);
    return members.nodes().stream()
        .map(node -> toJson(node, members, reports.get(node.name()), highest))
        .toList();
  }

  private HttpResponse response(Members members, Map<String, PeerReport> reports) {
    StatusJson.QuorumsJson quorums =
        new StatusJson.QuorumsJson(members.quorums().phase1(), members.quorums().phase2());
    NodeConfig config = nodeApi.config();
    MembersJson all =
        new MembersJson(config.clusterName(), members.epoch(), quorums, toJson(members, reports));

    return Json.response(200, all).addHeader("ETag", Conditions.tag(members.epoch()));
  }

  private MemberJson toJson(
      Member node, Members members, @Nullable PeerReport report, long highest) {
    return new MemberJson(
        node.name(),
        node.host(),
        node.peerPort(),
        node.clientPort(),
        node.roles().stream().sorted().map(Role::label).toList(),
        node.kind().label(),
        members.voterDisks().get(node.name()),
        report == null
            ? null
            : new StateJson(
                report.state().label(),
                report.disk(),
                sharesLog(report, members)
                    && members.isVoterDisk(node.name(), report.disk())
                    && report.progress().epoch() >= members.listedSince(),
                !NodeHealth.of(report).failure().isEmpty(),
                report.progress().epoch(),
                highest - (sharesLog(report, members) ? report.progress().applied() : 0),
                PublishedMembers.read(nodeApi).clientPort(node),
                fixedPort(NodeHealth.of(report).akka())));
  }

  private static int fixedPort(NodeHealth.@Nullable Akka akka) {
    return akka != null && akka.isPortFixed() ? akka.port() : 0;
  }

  private Member node(MemberJson member) {
    if (member == null || member.name == null || member.host == null || member.roles == null) {
      throw Problem.invalid("a member needs name, host, peerPort, clientPort and roles");
    }
    Set<Role> roles = EnumSet.noneOf(Role.class);
    for (String label : member.roles) {
      roles.add(Parameters.role("a member's role", label));
    }
    return new Member(member.name, member.host, member.peerPort, member.clientPort, roles);
  }
}
