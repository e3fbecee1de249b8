package synod.etcd;

import static synod.server.Requirement.ADMIN;
import static synod.server.Requirement.BACKUP;
import static synod.server.Requirement.COMPACT;
import static synod.server.Requirement.DISCOVER;
import static synod.server.Requirement.INSPECT;
import static synod.server.Requirement.MEMBERS;
import static synod.server.Requirement.NONE;
import static synod.server.Requirement.READ_KEYS;
import static synod.server.Requirement.WATCH;
import static synod.server.Requirement.WRITE_KEYS;

import com.google.protobuf.Message;
import java.util.HashMap;
import java.util.Map;
import java.util.Optional;
import java.util.Set;
import java.util.concurrent.CompletableFuture;
import java.util.function.Function;
import synod.etcd.admin.AuthMethods;
import synod.etcd.admin.AuthService;
import synod.etcd.admin.ClusterService;
import synod.etcd.admin.EtcdOptions;
import synod.etcd.admin.MaintenanceService;
import synod.etcd.admin.SnapshotCall;
import synod.etcd.kv.KvService;
import synod.etcd.kv.LeaseService;
import synod.etcd.kv.MemberIds;
import synod.etcd.kv.RangeReader;
import synod.etcd.lock.ElectionService;
import synod.etcd.lock.LockCandidate;
import synod.etcd.lock.LockService;
import synod.etcd.messages.AlarmRequest;
import synod.etcd.messages.CampaignRequest;
import synod.etcd.messages.CampaignResponse;
import synod.etcd.messages.CompactionRequest;
import synod.etcd.messages.DefragmentRequest;
import synod.etcd.messages.DeleteRangeRequest;
import synod.etcd.messages.HashKVRequest;
import synod.etcd.messages.HashRequest;
import synod.etcd.messages.HealthCheckRequest;
import synod.etcd.messages.HealthCheckResponse;
import synod.etcd.messages.LeaderRequest;
import synod.etcd.messages.LeaderResponse;
import synod.etcd.messages.LeaseGrantRequest;
import synod.etcd.messages.LeaseKeepAliveRequest;
import synod.etcd.messages.LeaseKeepAliveResponse;
import synod.etcd.messages.LeaseLeasesRequest;
import synod.etcd.messages.LeaseRevokeRequest;
import synod.etcd.messages.LeaseTimeToLiveRequest;
import synod.etcd.messages.LockRequest;
import synod.etcd.messages.LockResponse;
import synod.etcd.messages.MemberAddRequest;
import synod.etcd.messages.MemberListRequest;
import synod.etcd.messages.MemberPromoteRequest;
import synod.etcd.messages.MemberRemoveRequest;
import synod.etcd.messages.MemberUpdateRequest;
import synod.etcd.messages.MoveLeaderRequest;
import synod.etcd.messages.ProclaimRequest;
import synod.etcd.messages.PutRequest;
import synod.etcd.messages.RangeRequest;
import synod.etcd.messages.ResignRequest;
import synod.etcd.messages.SnapshotRequest;
import synod.etcd.messages.SnapshotResponse;
import synod.etcd.messages.StatusRequest;
import synod.etcd.messages.TxnRequest;
import synod.etcd.messages.UnlockRequest;
import synod.etcd.messages.WatchRequest;
import synod.etcd.messages.WatchResponse;
import synod.etcd.rpc.Answers;
import synod.etcd.rpc.Method;
import synod.etcd.rpc.Method.Answer;
import synod.etcd.rpc.Requests;
import synod.etcd.watch.ReplicaChanges;
import synod.etcd.watch.WatchCall;
import synod.etcd.watch.Watches;
import synod.server.Requirement;
import synod.server.SharedResources;

/** The table of RPC methods, indexed by gRPC name and by JSON path. */
final class Methods {
  private final Map<String, Method<?, ?>> byName = new HashMap<>();
  private final Map<String, Method<?, ?>> byPath = new HashMap<>();

  Methods(SharedResources resources, EtcdOptions options) {
    MemberIds ids = new MemberIds(resources.services().status());
    RangeReader ranges = new RangeReader(resources);
    KvService keys = new KvService(resources, ranges, ids);
    addKeys(keys);
    Watches watches =
        new Watches(new ReplicaChanges(resources), resources.answers(), options.progressInterval());
    LockCandidate.Watching watching =
        answers ->
            new WatchCall(
                watches,
                resources.answers(),
                ids::header,
                resources.services().status()::access,
                answers);
    addWatch(watching);
    LeaseService leases = new LeaseService(resources, ids);
    addLeases(leases);
    addLocks(new LockService(keys, leases, watching));
    addElections(new ElectionService(keys, leases, watching));
    addMaintenance(
        new MaintenanceService(resources, ranges, ids),
        answers -> new SnapshotCall(resources, ids, answers));
    ClusterService cluster = new ClusterService(resources, ids);
    add(
        "etcdserverpb.Cluster/MemberList",
        "cluster/member/list",
        Method.single(MemberListRequest.getDefaultInstance(), request -> DISCOVER, cluster::list));
    add(
        "etcdserverpb.Cluster/MemberAdd",
        "cluster/member/add",
        Method.single(MemberAddRequest.getDefaultInstance(), request -> MEMBERS, cluster::add));
    add(
        "etcdserverpb.Cluster/MemberRemove",
        "cluster/member/remove",
        Method.single(
            MemberRemoveRequest.getDefaultInstance(), request -> MEMBERS, cluster::remove));
    add(
        "etcdserverpb.Cluster/MemberPromote",
        "cluster/member/promote",
        Method.single(
            MemberPromoteRequest.getDefaultInstance(), request -> MEMBERS, cluster::promote));
    add(
        "etcdserverpb.Cluster/MemberUpdate",
        "cluster/member/update",
        Method.single(
            MemberUpdateRequest.getDefaultInstance(), request -> MEMBERS, cluster::update));
    AuthMethods.addTo(this::add, new AuthService(resources, ids));
    byName.put(
        "grpc.health.v1.Health/Check",
        local(
            HealthCheckRequest.getDefaultInstance(),
            NONE,
            request -> health(resources.services().status().view().ready())));
  }

  private void addWatch(LockCandidate.Watching watching) {
    add(
        "etcdserverpb.Watch/Watch",
        "watch",
        new Method<WatchRequest, WatchResponse>(
            WatchRequest.getDefaultInstance(), request -> WATCH, true, watching::begin));
  }

  private void addLeases(LeaseService leases) {
    add(
        "etcdserverpb.Lease/LeaseGrant",
        "lease/grant",
        Method.single(
            LeaseGrantRequest.getDefaultInstance(), request -> WRITE_KEYS, leases::grant));
    addLease(
        "Revoke",
        "revoke",
        Method.single(
            LeaseRevokeRequest.getDefaultInstance(), request -> WRITE_KEYS, leases::revoke));
    add(
        "etcdserverpb.Lease/LeaseKeepAlive",
        "lease/keepalive",
        new Method<LeaseKeepAliveRequest, LeaseKeepAliveResponse>(
            LeaseKeepAliveRequest.getDefaultInstance(),
            request -> WRITE_KEYS,
            true,
            leases::renew));
    addLease(
        "TimeToLive",
        "timetolive",
        Method.single(
            LeaseTimeToLiveRequest.getDefaultInstance(), request -> READ_KEYS, leases::timeToLive));
    addLease(
        "Leases",
        "leases",
        Method.single(LeaseLeasesRequest.getDefaultInstance(), request -> READ_KEYS, leases::list));
  }

  /** Also registers the method under its legacy path, which some clients still use. */
  private void addLease(String name, String path, Method<?, ?> method) {
    add("etcdserverpb.Lease/Lease" + name, "lease/" + path, method);
    byPath.put("kv/lease/" + path, method);
  }

  private void addLocks(LockService locks) {
    add(
        "v3lockpb.Lock/Lock",
        "lock/lock",
        new Method<LockRequest, LockResponse>(
            LockRequest.getDefaultInstance(), request -> WRITE_KEYS, false, locks::lock));
    add(
        "v3lockpb.Lock/Unlock",
        "lock/unlock",
        Method.single(UnlockRequest.getDefaultInstance(), request -> WRITE_KEYS, locks::unlock));
  }

  private void addElections(ElectionService elections) {
    add(
        "v3electionpb.Election/Campaign",
        "election/campaign",
        new Method<CampaignRequest, CampaignResponse>(
            CampaignRequest.getDefaultInstance(),
            request -> WRITE_KEYS,
            false,
            elections::campaign));
    add(
        "v3electionpb.Election/Proclaim",
        "election/proclaim",
        Method.single(
            ProclaimRequest.getDefaultInstance(), request -> WRITE_KEYS, elections::proclaim));
    add(
        "v3electionpb.Election/Leader",
        "election/leader",
        Method.single(LeaderRequest.getDefaultInstance(), request -> READ_KEYS, elections::leader));
    add(
        "v3electionpb.Election/Observe",
        "election/observe",
        new Method<LeaderRequest, LeaderResponse>(
            LeaderRequest.getDefaultInstance(), request -> READ_KEYS, true, elections::observe));
    add(
        "v3electionpb.Election/Resign",
        "election/resign",
        Method.single(
            ResignRequest.getDefaultInstance(), request -> WRITE_KEYS, elections::resign));
  }

  /** The gRPC names of all methods. */
  Set<String> names() {
    return byName.keySet();
  }

  /** Looks up a method by its gRPC name, such as {@code etcdserverpb.KV/Range}. */
  Optional<Method<?, ?>> named(String name) {
    return Optional.ofNullable(byName.get(name));
  }

  /** Looks up a method by its JSON path without the version prefix, such as {@code kv/range}. */
  Optional<Method<?, ?>> at(String path) {
    return Optional.ofNullable(byPath.get(path));
  }

  private void addKeys(KvService keys) {
    add(
        "etcdserverpb.KV/Range",
        "kv/range",
        Method.single(RangeRequest.getDefaultInstance(), request -> READ_KEYS, keys::range));
    add(
        "etcdserverpb.KV/Put",
        "kv/put",
        Method.single(PutRequest.getDefaultInstance(), request -> WRITE_KEYS, keys::put));
    add(
        "etcdserverpb.KV/DeleteRange",
        "kv/deleterange",
        Method.single(
            DeleteRangeRequest.getDefaultInstance(), request -> WRITE_KEYS, keys::delete));
    add(
        "etcdserverpb.KV/Txn",
        "kv/txn",
        Method.single(TxnRequest.getDefaultInstance(), KvService::needed, keys::transact));
    add(
        "etcdserverpb.KV/Compact",
        "kv/compaction",
        Method.single(CompactionRequest.getDefaultInstance(), request -> COMPACT, keys::compact));
  }

  private void addMaintenance(
      MaintenanceService node,
      Function<Answers<SnapshotResponse>, Requests<SnapshotRequest>> snapshots) {
    add(
        "etcdserverpb.Maintenance/Status",
        "maintenance/status",
        local(StatusRequest.getDefaultInstance(), INSPECT, request -> node.status()));
    add(
        "etcdserverpb.Maintenance/Alarm",
        "maintenance/alarm",
        Method.single(
            AlarmRequest.getDefaultInstance(),
            request -> request.getAction() == AlarmRequest.AlarmAction.GET ? DISCOVER : ADMIN,
            (request, call) ->
                CompletableFuture.completedFuture(new Answer<>(node.alarm(request)))));
    add(
        "etcdserverpb.Maintenance/Defragment",
        "maintenance/defragment",
        local(DefragmentRequest.getDefaultInstance(), ADMIN, request -> node.defragment()));
    add(
        "etcdserverpb.Maintenance/HashKV",
        "maintenance/hashkv",
        Method.single(HashKVRequest.getDefaultInstance(), request -> INSPECT, node::hashAt));
    add(
        "etcdserverpb.Maintenance/Hash",
        "maintenance/hash",
        Method.single(HashRequest.getDefaultInstance(), request -> INSPECT, node::hash));
    add(
        "etcdserverpb.Maintenance/Snapshot",
        "maintenance/snapshot",
        new Method<SnapshotRequest, SnapshotResponse>(
            SnapshotRequest.getDefaultInstance(), request -> BACKUP, true, snapshots));
    add(
        "etcdserverpb.Maintenance/MoveLeader",
        "maintenance/transfer-leadership",
        Method.single(MoveLeaderRequest.getDefaultInstance(), request -> ADMIN, node::moveLeader));
  }

  private void add(String name, String path, Method<?, ?> method) {
    byName.put(name, method);
    byPath.put(path, method);
  }

  /** A method that this node answers from its local state. */
  private static <Q extends Message, A extends Message> Method<Q, A> local(
      Q example, Requirement needed, Function<Q, A> answer) {
    return Method.single(
        example,
        request -> needed,
        (request, call) -> CompletableFuture.completedFuture(new Answer<>(answer.apply(request))));
  }

  private static HealthCheckResponse health(boolean isReady) {
    return HealthCheckResponse.newBuilder()
        .setStatus(
            isReady
                ? HealthCheckResponse.ServingStatus.SERVING
                : HealthCheckResponse.ServingStatus.NOT_SERVING)
        .build();
  }
}
