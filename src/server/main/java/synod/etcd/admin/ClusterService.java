package synod.etcd.admin;

import akka.actor.typed.javadsl.AskPattern;
import java.net.URI;
import java.net.URISyntaxException;
import java.time.Duration;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.Set;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.CompletionStage;
import java.util.concurrent.TimeUnit;
import java.util.stream.Stream;
import synod.etcd.kv.MemberIds;
import synod.etcd.messages.MemberAddRequest;
import synod.etcd.messages.MemberAddResponse;
import synod.etcd.messages.MemberListRequest;
import synod.etcd.messages.MemberListResponse;
import synod.etcd.messages.MemberPromoteRequest;
import synod.etcd.messages.MemberPromoteResponse;
import synod.etcd.messages.MemberRemoveRequest;
import synod.etcd.messages.MemberRemoveResponse;
import synod.etcd.messages.MemberUpdateRequest;
import synod.etcd.messages.MemberUpdateResponse;
import synod.etcd.messages.ResponseHeader;
import synod.etcd.rpc.Answers;
import synod.etcd.rpc.EtcdError;
import synod.membership.ChangeRequest;
import synod.membership.ChangeResult;
import synod.membership.Hosts;
import synod.membership.Member;
import synod.membership.Members;
import synod.node.NodeServices;
import synod.node.config.NodeConfig;
import synod.node.message.MembersMessage;
import synod.paxos.Role;
import synod.server.EventLoop;
import synod.server.SharedResources;
import synod.server.members.EtcdMembers;
import synod.server.members.PublishedMembers;

/** The Cluster service, which presents the cluster's nodes as etcd members. */
public final class ClusterService {
  /** Maximum length of the host in a node name. Leaves room for the port and a numeric suffix. */
  private static final int MAX_HOST_IN_NAME = 48;

  /**
   * Time after startup during which this node expects the other new members to publish their names.
   */
  private static final Duration PUBLISHED_WITHIN = Duration.ofSeconds(15);

  private final NodeServices services;
  private final MemberIds ids;
  private final EtcdOptions options;
  private final EventLoop loop;
  private final long startedAt = System.nanoTime();

  /** The wait for the voters' names. Calls share it, because every status change evaluates it. */
  private CompletableFuture<Boolean> published = CompletableFuture.completedFuture(false);

  public ClusterService(SharedResources resources, MemberIds ids, EtcdOptions options) {
    this.options = options;
    this.services = resources.services();
    this.loop = resources.loop();
    this.ids = ids;
  }

  /**
   * Lists the members. A node can serve requests before it has learned the names and URLs of the
   * other nodes, and a client that takes its endpoints from the list would miss those nodes. The
   * call therefore waits up to half of its timeout for that information.
   */
  public CompletionStage<MemberListResponse> list(MemberListRequest request, Answers<?> call) {
    Duration left = PUBLISHED_WITHIN.minusNanos(System.nanoTime() - startedAt);
    if (published.isDone() && !left.isNegative()) {
      published = services.state().facts().waiters().until(this::knowsVoters, left);
    }
    return published
        .copy()
        .completeOnTimeout(false, call.timeout().toNanos() / 2, TimeUnit.NANOSECONDS)
        .thenApplyAsync(
            all ->
                MemberListResponse.newBuilder()
                    .setHeader(ids.header(0))
                    .addAllMembers(members())
                    .build(),
            loop);
  }

  private boolean knowsVoters() {
    return services.members().get().nodes().stream()
        .noneMatch(
            node ->
                node.kind() == Member.Kind.VOTER
                    && services.members().get().hasVote(node.name())
                    && member(node).getName().isEmpty());
  }

  private List<synod.etcd.messages.Member> members() {
    return services.members().get().nodes().stream().map(this::member).toList();
  }

  /**
   * Adds a member. The new node is identified by its peer URL when it starts. It joins as a
   * non-voting member, so that a node that never starts does not affect the quorum. Unless it is
   * added as a learner, it gets its vote when it has caught up.
   */
  public CompletionStage<MemberAddResponse> add(MemberAddRequest request, Answers<?> call) {
    Members present = services.members().get();
    URI url = peerUrl(request.getPeerURLsList());
    String host = Hosts.bare(url.getHost());
    if (present.nodes().stream()
        .anyMatch(node -> node.host().equals(host) && node.peerPort() == url.getPort())) {
      throw EtcdError.PEER_URL_EXISTS;
    }
    Member added =
        new Member(
            newName(host, url.getPort(), present),
            host,
            url.getPort(),
            0,
            new Member.EtcdPort(0, false),
            request.getIsLearner() ? Set.of(Role.LEARNER, Role.GATEWAY) : Set.of(Role.values()));
    List<Member> nodes = Stream.concat(present.nodes().stream(), Stream.of(added)).toList();
    return change(
            new ChangeRequest(
                present.epoch(),
                nodes,
                0,
                0,
                Map.of(),
                Set.of(added.name()),
                Set.of(),
                call.timeout()),
            EtcdError.TOO_FEW_STARTED)
        .thenApply(
            header ->
                MemberAddResponse.newBuilder()
                    .setHeader(header)
                    .setMember(member(added))
                    .addAllMembers(members())
                    .build());
  }

  /**
   * Derives a placeholder for the name from the address, since clients do not supply a name. A node
   * that is removed and added again gets a new name, because it is a different member.
   */
  private static String newName(String host, int port, Members present) {
    String address = host.replaceAll("[^a-zA-Z0-9.-]", "-").replaceFirst("^[^a-zA-Z0-9]", "m-");
    String name = address.substring(0, Math.min(address.length(), MAX_HOST_IN_NAME)) + "-" + port;
    return name + "-" + (present.epoch() + 1);
  }

  public CompletionStage<MemberRemoveResponse> remove(
      MemberRemoveRequest request, Answers<?> call) {
    Member gone = find(request.getID());
    return change(call, gone, Optional.empty(), EtcdError.TOO_FEW_STARTED)
        .thenApply(
            header ->
                MemberRemoveResponse.newBuilder()
                    .setHeader(header)
                    .addAllMembers(members())
                    .build());
  }

  public CompletionStage<MemberPromoteResponse> promote(
      MemberPromoteRequest request, Answers<?> call) {
    Member learner = find(request.getID());
    if (learner.roles().contains(Role.ACCEPTOR)) {
      throw EtcdError.NO_LEARNER;
    }
    return change(call, learner, Optional.of(voter(learner)), EtcdError.LEARNER_BEHIND)
        .thenApply(
            header ->
                MemberPromoteResponse.newBuilder()
                    .setHeader(header)
                    .addAllMembers(members())
                    .build());
  }

  /** Returns a copy of the node as a voting member. */
  private static Member voter(Member node) {
    return node.withRoles(Set.of(Role.values()));
  }

  public CompletionStage<MemberUpdateResponse> update(
      MemberUpdateRequest request, Answers<?> call) {
    Member before = find(request.getID());
    URI url = peerUrl(request.getPeerURLsList());
    Member moved =
        new Member(
            before.name(),
            Hosts.bare(url.getHost()),
            url.getPort(),
            before.clientPort(),
            before.etcdPort(),
            before.roles());
    return change(call, before, Optional.of(moved), EtcdError.TOO_FEW_STARTED)
        .thenApply(
            header ->
                MemberUpdateResponse.newBuilder()
                    .setHeader(header)
                    .addAllMembers(members())
                    .build());
  }

  private Member find(long id) {
    return services.members().get().nodes().stream()
        .filter(node -> EtcdMembers.id(services.members().get(), node.name()) == id)
        .findFirst()
        .orElseThrow(() -> EtcdError.MEMBER_NOT_FOUND);
  }

  /** Validates all of a member's peer URLs and returns the first; only that URL is used. */
  private static URI peerUrl(List<String> texts) {
    List<URI> urls = texts.stream().map(ClusterService::peerUrl).toList();
    return urls.stream().findFirst().orElseThrow(() -> EtcdError.MEMBER_URLS);
  }

  private static URI peerUrl(String text) {
    try {
      URI url = new URI(text);
      boolean isHttp = "http".equals(url.getScheme()) || "https".equals(url.getScheme());
      if (isHttp && url.getHost() != null && url.getPort() > 0 && url.getPath().isEmpty()) {
        return url;
      }
    } catch (URISyntaxException e) {
      throw EtcdError.MEMBER_URLS;
    }
    throw EtcdError.MEMBER_URLS;
  }

  /**
   * Replaces or removes one member.
   *
   * @param next the replacement; empty to remove the member
   * @param notNow the error to report if the new members are not ready to take over
   */
  private CompletionStage<ResponseHeader> change(
      Answers<?> call, Member member, Optional<Member> next, EtcdError notNow) {
    Members present = services.members().get();
    List<Member> nodes =
        present.nodes().stream()
            .flatMap(node -> node.equals(member) ? next.stream() : Stream.of(node))
            .toList();
    return change(new ChangeRequest(present.epoch(), nodes, call.timeout()), notNow);
  }

  private CompletionStage<ResponseHeader> change(ChangeRequest request, EtcdError notNow) {
    return AskPattern.<MembersMessage, ChangeResult>ask(
            services.membership(),
            replyTo -> new MembersMessage.Change(request, replyTo),
            request.timeout().plusSeconds(2),
            services.system().scheduler())
        .thenApplyAsync(changed -> header(changed, notNow), loop);
  }

  private ResponseHeader header(ChangeResult changed, EtcdError notNow) {
    return switch (changed.status()) {
      case DONE -> ids.header(0);
      case INVALID -> throw EtcdError.of(EtcdError.Code.INVALID_ARGUMENT, changed.detail());
      case REFUSED -> throw notNow;
      case OTHER_EPOCH, UNKNOWN -> throw EtcdError.TIMED_OUT;
    };
  }

  private synod.etcd.messages.Member member(Member node) {
    NodeConfig.Security security = services.config().security();
    // A node started with etcd's flags publishes its name and URLs, so they are not in the cluster
    // configuration.
    boolean isKnown = node.clientPort() != 0 || node.isWitness();
    Optional<PublishedMembers.Attributes> published =
        node.name().equals(services.config().self().name())
            ? options.attributes()
            : PublishedMembers.read(services).of(node.name());
    List<String> urls = published.map(PublishedMembers.Attributes::clientUrls).orElse(List.of());
    if (urls.isEmpty() && isKnown && node.roles().contains(Role.GATEWAY)) {
      urls = List.of(node.etcdUrl(security.clientTls().isPresent()));
    }
    return synod.etcd.messages.Member.newBuilder()
        .setID(EtcdMembers.id(services.members().get(), node.name()))
        // An empty name indicates to clients that the member has not started yet.
        .setName(
            published.map(PublishedMembers.Attributes::name).orElse(isKnown ? node.name() : ""))
        .setIsLearner(!node.has(Role.ACCEPTOR))
        .addPeerURLs(node.peerUrl(security.tls().isPresent()))
        .addAllClientURLs(urls)
        .build();
  }
}
