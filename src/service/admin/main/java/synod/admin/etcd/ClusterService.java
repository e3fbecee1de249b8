package synod.admin.etcd;

import static java.util.Objects.requireNonNull;

import java.net.URI;
import java.net.URISyntaxException;
import java.time.Duration;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.Set;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.CompletionStage;
import java.util.function.Function;
import java.util.function.Predicate;
import java.util.stream.Stream;
import synod.access.Store;
import synod.access.loop.EventLoop;
import synod.access.members.EtcdMembers;
import synod.access.serving.PublishedMembers;
import synod.access.serving.SharedResources;
import synod.api.etcd.kv.MemberIds;
import synod.api.etcd.rpc.EtcdError;
import synod.api.etcd.rpc.RpcResponder;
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
import synod.membership.Address;
import synod.membership.ChangeRequest;
import synod.membership.Hosts;
import synod.membership.Member;
import synod.membership.Members;
import synod.node.NodeApi;
import synod.node.advice.ChangeAdvice;
import synod.node.config.NodeConfig;
import synod.paxos.Role;
import synod.store.ReadView;

/** The Cluster service, which presents the cluster's nodes as etcd members. */
public final class ClusterService {
  /** Maximum length of the host in a node name. Leaves room for the port and a numeric suffix. */
  private static final int MAX_HOST_IN_NAME = 48;

  /**
   * Time after startup during which this node expects the other new members to publish their client
   * URLs.
   */
  private static final Duration PUBLISHED_WITHIN = Duration.ofSeconds(15);

  private final NodeApi nodeApi;
  private final Store store;
  private final MemberIds ids;
  private final EtcdOptions options;
  private final EventLoop loop;
  private final long startedAt = System.nanoTime();

  /** The wait for the voters' URLs. Calls share it, because every status change evaluates it. */
  private SharedWait published = new SharedWait(CompletableFuture.completedFuture(false));

  public ClusterService(SharedResources resources, MemberIds ids, EtcdOptions options) {
    this.options = options;
    this.nodeApi = resources.nodeApi();
    store = resources.store();
    this.loop = resources.loop();
    this.ids = ids;
  }

  /**
   * Lists the members. A node can serve requests before it has learned the client URLs of the other
   * nodes, and a client that takes its endpoints from the list would miss those nodes. The call
   * therefore waits up to half of its timeout for that information.
   */
  public CompletionStage<MemberListResponse> list(MemberListRequest request, RpcResponder<?> call) {
    if (nodeApi.monitor().summary().membership().kind().isIsolated()) {
      // A client would take its endpoints from a list that may be another cluster's.
      throw EtcdError.NO_LEADER;
    }
    Duration left = PUBLISHED_WITHIN.minusNanos(System.nanoTime() - startedAt);
    if (published.isDone() && !left.isNegative()) {
      published = new SharedWait(nodeApi.monitor().waiters().until(this::knowsVoters, left));
    }
    return published
        .atMost(call.timeout().dividedBy(2))
        .thenComposeAsync(
            all ->
                request.getLinearizable()
                    ? confirmedMembers(call)
                    : CompletableFuture.completedFuture(nodeApi.monitor().members()),
            loop)
        .thenApply(
            known ->
                MemberListResponse.newBuilder()
                    .setHeader(ids.header(0))
                    .addAllMembers(members(known))
                    .build());
  }

  /** Returns the members, including every change that was acknowledged before the call. */
  private CompletionStage<Members> confirmedMembers(RpcResponder<?> call) {
    return store
        .catchUp(call.timeout())
        .thenApply(
            reached -> {
              try (ReadView view = nodeApi.views().pin()) {
                if (view == null || view.applied() < reached.appliedSlot()) {
                  throw EtcdError.TIMED_OUT; // The replica was reopened, and is catching up.
                }
                // The monitor follows the replica with a delay, but may also have heard of a later
                // epoch.
                Members heard = nodeApi.monitor().members();
                return view.epoch().number() > heard.epoch() ? Members.of(view.epoch()) : heard;
              }
            });
  }

  private boolean knowsVoters() {
    Members members = nodeApi.monitor().members();
    return members.nodes().stream()
        .filter(node -> members.isVoter(node.name()))
        .noneMatch(node -> member(members, node).getName().isEmpty());
  }

  private List<synod.etcd.messages.Member> members(Members members) {
    return members.nodes().stream().map(node -> member(members, node)).toList();
  }

  /**
   * Adds a member. The new node is identified by its peer URL when it starts. It joins as a
   * non-voting member, so that a node that never starts does not affect the quorum. Unless it is
   * added as a learner, it gets its vote when it has caught up.
   */
  public CompletionStage<MemberAddResponse> add(MemberAddRequest request, RpcResponder<?> call) {
    URI url = peerUrl(request.getPeerURLsList());
    Address address = new Address(Hosts.bare(url.getHost()), url.getPort());
    Set<Role> roles =
        request.getIsLearner() ? Set.of(Role.LEARNER, Role.GATEWAY) : Set.of(Role.values());
    return change(call, EtcdError.TOO_FEW_STARTED, current -> adding(current, address, roles))
        .thenApply(
            next ->
                MemberAddResponse.newBuilder()
                    .setHeader(ids.header(0))
                    .setMember(
                        member(
                            next, next.at(address).orElseThrow(() -> EtcdError.MEMBER_NOT_FOUND)))
                    .addAllMembers(members(next))
                    .build());
  }

  private static Edit adding(Members current, Address address, Set<Role> roles) {
    if (current.at(address).isPresent()) {
      throw EtcdError.PEER_URL_EXISTS;
    }
    String name = newName(address.host(), address.port(), current);
    Member added = new Member(name, address.host(), address.port(), 0, roles);
    return new Edit(
        Stream.concat(current.nodes().stream(), Stream.of(added)).toList(), Set.of(name));
  }

  /**
   * Derives a placeholder for the name from the address, since clients do not supply a name. A node
   * that is removed and added again gets a new name, because it is a different member.
   */
  private static String newName(String host, int port, Members current) {
    String address = host.replaceAll("[^a-zA-Z0-9.-]", "-").replaceFirst("^[^a-zA-Z0-9]", "m-");
    String name = address.substring(0, Math.min(address.length(), MAX_HOST_IN_NAME)) + "-" + port;
    return name + "-" + (current.epoch() + 1);
  }

  public CompletionStage<MemberRemoveResponse> remove(
      MemberRemoveRequest request, RpcResponder<?> call) {
    return change(
            call, EtcdError.TOO_FEW_STARTED, replacing(request.getID(), gone -> Stream.empty()))
        .thenApply(
            next ->
                MemberRemoveResponse.newBuilder()
                    .setHeader(ids.header(0))
                    .addAllMembers(members(next))
                    .build());
  }

  public CompletionStage<MemberPromoteResponse> promote(
      MemberPromoteRequest request, RpcResponder<?> call) {
    return change(
            call,
            EtcdError.LEARNER_BEHIND,
            replacing(request.getID(), learner -> Stream.of(voter(learner))))
        .thenApply(
            next ->
                MemberPromoteResponse.newBuilder()
                    .setHeader(ids.header(0))
                    .addAllMembers(members(next))
                    .build());
  }

  private static Member voter(Member learner) {
    if (learner.has(Role.ACCEPTOR)) {
      throw EtcdError.NO_LEARNER;
    }
    return learner.withRoles(Set.of(Role.values()));
  }

  public CompletionStage<MemberUpdateResponse> update(
      MemberUpdateRequest request, RpcResponder<?> call) {
    URI url = peerUrl(request.getPeerURLsList());
    return change(
            call,
            EtcdError.TOO_FEW_STARTED,
            replacing(request.getID(), node -> Stream.of(moved(node, url))))
        .thenApply(
            next ->
                MemberUpdateResponse.newBuilder()
                    .setHeader(ids.header(0))
                    .addAllMembers(members(next))
                    .build());
  }

  private static Member moved(Member node, URI url) {
    return new Member(
        node.name(), Hosts.bare(url.getHost()), url.getPort(), node.clientPort(), node.roles());
  }

  /**
   * Returns a member's only peer URL. The cluster records just one host and port for each member,
   * so it could not honor a further URL or another scheme.
   */
  private URI peerUrl(List<String> texts) {
    List<URI> urls = texts.stream().map(ClusterService::parseUrl).distinct().toList();
    if (urls.isEmpty()) {
      throw EtcdError.MEMBER_URLS;
    }
    if (urls.size() > 1) {
      throw EtcdError.of(
          EtcdError.Code.INVALID_ARGUMENT,
          "a member has only one peer URL. Give the URL that all other members can reach");
    }
    String scheme = peersUseTls() ? "https" : "http";
    if (!scheme.equals(urls.get(0).getScheme())) {
      throw EtcdError.of(
          EtcdError.Code.INVALID_ARGUMENT,
          "the peer URL must begin with "
              + scheme
              + "://, like those of all members. To turn peer TLS on or off, stop all members first;"
              + " see \"Change peer TLS\" in docs/reference/etcd.md");
    }
    return urls.get(0);
  }

  private boolean peersUseTls() {
    return nodeApi.config().security().tls().isPresent();
  }

  private static URI parseUrl(String text) {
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

  /** A new member list, and the placeholder names that it introduces. */
  private record Edit(List<Member> nodes, Set<String> unnamed) {}

  /** Returns the edit that replaces the member with this ID by at most one other. */
  private static Function<Members, Edit> replacing(
      long id, Function<Member, Stream<Member>> replacement) {
    return current -> {
      Predicate<Member> isMeant = node -> EtcdMembers.id(current, node.name()) == id;
      if (current.nodes().stream().noneMatch(isMeant)) {
        throw EtcdError.MEMBER_NOT_FOUND;
      }
      return new Edit(
          current.nodes().stream()
              .flatMap(node -> isMeant.test(node) ? replacement.apply(node) : Stream.of(node))
              .toList(),
          Set.of());
    };
  }

  /**
   * Changes the members, and returns the result. The cluster also changes the list by itself, when
   * it names a new member or gives it a vote. etcd's calls have no precondition, so an edit that
   * loses such a race is applied to the newer list.
   *
   * @param notNow the error to report if the new members are not ready to take over
   */
  private CompletionStage<Members> change(
      RpcResponder<?> call, EtcdError notNow, Function<Members, Edit> editor) {
    long deadline = System.nanoTime() + call.timeout().toNanos();
    return store
        .confirmUnrestricted(call.principal(), call.timeout())
        .thenCompose(confirmed -> change(nodeApi.monitor().members(), deadline, notNow, editor));
  }

  private CompletionStage<Members> change(
      Members current, long deadline, EtcdError notNow, Function<Members, Edit> editor) {
    Edit edit = editor.apply(current);
    Duration left = Duration.ofNanos(deadline - System.nanoTime());
    if (left.isNegative()) {
      throw EtcdError.TIMED_OUT;
    }
    ChangeRequest request =
        new ChangeRequest(current.epoch(), edit.nodes(), 0, 0, Map.of(), edit.unnamed(), left);
    return nodeApi
        .admin()
        .change(request)
        .thenComposeAsync(
            result ->
                switch (result.status()) {
                  case DONE -> CompletableFuture.completedFuture(requireNonNull(result.members()));
                  case OTHER_EPOCH ->
                      change(requireNonNull(result.members()), deadline, notNow, editor);
                  case INVALID ->
                      throw EtcdError.of(EtcdError.Code.INVALID_ARGUMENT, ChangeAdvice.of(result));
                  case REFUSED -> throw notNow;
                  case UNKNOWN -> throw EtcdError.TIMED_OUT;
                },
            loop);
  }

  private synod.etcd.messages.Member member(Members members, Member node) {
    List<String> urls = clientUrls(node);
    // An empty name means that the member has not started, and so has no client URLs yet.
    boolean hasStarted =
        !members.isUnnamed(node.name()) && (!urls.isEmpty() || !node.has(Role.GATEWAY));
    return synod.etcd.messages.Member.newBuilder()
        .setID(EtcdMembers.id(members, node.name()))
        .setName(hasStarted ? node.name() : "")
        .setIsLearner(!node.has(Role.ACCEPTOR))
        .addPeerURLs(node.peerUrl(peersUseTls()))
        .addAllClientURLs(urls)
        .build();
  }

  /** A member without a gateway has no client URLs, so that no client is directed to it. */
  private List<String> clientUrls(Member node) {
    if (!node.has(Role.GATEWAY)) {
      return List.of();
    }
    NodeConfig config = nodeApi.config();
    Optional<PublishedMembers.Attributes> published =
        node.name().equals(config.self().name())
            ? options.attributes()
            : PublishedMembers.read(nodeApi).of(node.name());
    if (published.isPresent()) {
      return published.get().clientUrls();
    }
    // With etcd's flags, the advertised URLs need not be on the peer URL's host.
    return node.clientPort() == 0 || config.usesEtcdFlags()
        ? List.of()
        : List.of(node.url(config.security().clientTls().isPresent()));
  }
}
