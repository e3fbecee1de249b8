package synod.etcd;

import static java.util.concurrent.CompletableFuture.completedFuture;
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

import java.util.List;
import java.util.function.Function;
import synod.etcd.admin.AuthMethods;
import synod.etcd.admin.AuthService;
import synod.etcd.admin.ClusterService;
import synod.etcd.admin.EtcdOptions;
import synod.etcd.admin.MaintenanceService;
import synod.etcd.kv.KvService;
import synod.etcd.kv.LeaseService;
import synod.etcd.kv.MemberIds;
import synod.etcd.kv.ViewResponses;
import synod.etcd.lock.ElectionService;
import synod.etcd.lock.LockService;
import synod.etcd.messages.AlarmRequest;
import synod.etcd.messages.CampaignRequest;
import synod.etcd.messages.CompactionRequest;
import synod.etcd.messages.DefragmentRequest;
import synod.etcd.messages.DeleteRangeRequest;
import synod.etcd.messages.HashKVRequest;
import synod.etcd.messages.HashRequest;
import synod.etcd.messages.HealthCheckRequest;
import synod.etcd.messages.HealthCheckResponse;
import synod.etcd.messages.HealthCheckResponse.ServingStatus;
import synod.etcd.messages.LeaderRequest;
import synod.etcd.messages.LeaseGrantRequest;
import synod.etcd.messages.LeaseKeepAliveRequest;
import synod.etcd.messages.LeaseLeasesRequest;
import synod.etcd.messages.LeaseRevokeRequest;
import synod.etcd.messages.LeaseTimeToLiveRequest;
import synod.etcd.messages.LockRequest;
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
import synod.etcd.messages.StatusRequest;
import synod.etcd.messages.TxnRequest;
import synod.etcd.messages.UnlockRequest;
import synod.etcd.messages.WatchRequest;
import synod.etcd.messages.WatchResponse;
import synod.etcd.rpc.CallHandler;
import synod.etcd.rpc.Method;
import synod.etcd.rpc.Method.ReservedResponse;
import synod.etcd.rpc.MethodTable;
import synod.etcd.rpc.RpcResponder;
import synod.etcd.watch.ServerWatchStream;
import synod.etcd.watch.WatchDispatcher;
import synod.node.health.NodeMonitor;
import synod.server.SharedResources;

/** Lists each RPC method with its required permission and its handler. */
final class Methods {
  private Methods() {}

  static MethodTable create(
      SharedResources resources, EtcdOptions options, WatchDispatcher dispatcher) {
    NodeMonitor monitor = resources.nodeApi().monitor();
    MemberIds ids = new MemberIds(monitor);
    ViewResponses views = new ViewResponses(resources);
    KvService keys = new KvService(resources, views, ids);
    LeaseService leases = new LeaseService(resources, keys, views, ids);
    Function<RpcResponder<WatchResponse>, CallHandler<WatchRequest>> watching =
        answers ->
            new ServerWatchStream(
                dispatcher,
                resources.answers(),
                ids::header,
                resources.nodeApi().monitor().access()::latest,
                answers);

    MethodTable table = new MethodTable();
    addKeys(table, keys);
    table.streaming("watch", WatchRequest.getDefaultInstance(), WATCH, watching);
    addLeases(table, leases);
    addLocks(table, new LockService(keys, leases, watching));
    addMaintenance(table, new MaintenanceService(resources, keys, views, ids));
    addCluster(table, new ClusterService(resources, ids, options));
    AuthMethods.addTo(table, new AuthService(resources, ids));
    table.unary(
        null,
        HealthCheckRequest.getDefaultInstance(),
        NONE,
        // Clients use this check to choose their endpoints, so a node without a gateway never
        // passes it.
        (request, call) ->
            completedFuture(
                health(
                    monitor.summary().ready()
                        && resources.readiness().whyNoLeader().isEmpty()
                        && resources.requests().whyNotServing().isEmpty())));
    return table;
  }

  private static void addKeys(MethodTable table, KvService keys) {
    table.large("kv/range", RangeRequest.getDefaultInstance(), READ_KEYS, keys::range);
    table.add(
        null, Method.streamed(RangeRequest.getDefaultInstance(), READ_KEYS, keys::rangeStream));
    table.large("kv/put", PutRequest.getDefaultInstance(), WRITE_KEYS, keys::put);
    table.large(
        "kv/deleterange", DeleteRangeRequest.getDefaultInstance(), WRITE_KEYS, keys::delete);
    table.add(
        "kv/txn",
        Method.single(TxnRequest.getDefaultInstance(), KvService::needed, keys::transact));
  }

  private static void addLeases(MethodTable table, LeaseService leases) {
    table.unary("lease/grant", LeaseGrantRequest.getDefaultInstance(), WRITE_KEYS, leases::grant);
    table.streaming(
        "lease/keepalive", LeaseKeepAliveRequest.getDefaultInstance(), WRITE_KEYS, leases::renew);
    table.unary(
        "lease/revoke", LeaseRevokeRequest.getDefaultInstance(), WRITE_KEYS, leases::revoke);
    table.large(
        "lease/timetolive",
        LeaseTimeToLiveRequest.getDefaultInstance(),
        READ_KEYS,
        leases::timeToLive);
    table.large("lease/leases", LeaseLeasesRequest.getDefaultInstance(), READ_KEYS, leases::list);
    // Some clients still use these legacy paths.
    for (String path : List.of("lease/revoke", "lease/timetolive", "lease/leases")) {
      table.alias("kv/" + path, path);
    }
  }

  private static void addLocks(MethodTable table, LockService locks) {
    table.waiting("lock/lock", LockRequest.getDefaultInstance(), WRITE_KEYS, locks::lock);
    table.unary("lock/unlock", UnlockRequest.getDefaultInstance(), WRITE_KEYS, locks::unlock);
    ElectionService elections = new ElectionService(locks);
    table.waiting(
        "election/campaign", CampaignRequest.getDefaultInstance(), WRITE_KEYS, elections::campaign);
    table.unary(
        "election/proclaim", ProclaimRequest.getDefaultInstance(), WRITE_KEYS, elections::proclaim);
    table.large(
        "election/leader", LeaderRequest.getDefaultInstance(), READ_KEYS, elections::leader);
    table.streaming(
        "election/observe", LeaderRequest.getDefaultInstance(), READ_KEYS, elections::observe);
    table.unary(
        "election/resign", ResignRequest.getDefaultInstance(), WRITE_KEYS, elections::resign);
  }

  private static void addMaintenance(MethodTable table, MaintenanceService node) {
    table.unary("kv/compaction", CompactionRequest.getDefaultInstance(), COMPACT, node::compact);
    table.unary("maintenance/status", StatusRequest.getDefaultInstance(), DISCOVER, node::status);
    table.add(
        "maintenance/alarm",
        Method.single(
            AlarmRequest.getDefaultInstance(),
            request -> request.getAction() == AlarmRequest.AlarmAction.GET ? DISCOVER : ADMIN,
            (request, call) -> node.alarm(request, call).thenApply(ReservedResponse::new)));
    table.unary(
        "maintenance/defragment", DefragmentRequest.getDefaultInstance(), ADMIN, node::defragment);
    table.unary("maintenance/hashkv", HashKVRequest.getDefaultInstance(), INSPECT, node::hashAt);
    table.unary("maintenance/hash", HashRequest.getDefaultInstance(), INSPECT, node::hash);
    table.streaming(
        "maintenance/snapshot", SnapshotRequest.getDefaultInstance(), BACKUP, node::snapshot);
    table.unary(
        "maintenance/transfer-leadership",
        MoveLeaderRequest.getDefaultInstance(),
        ADMIN,
        node::moveLeader);
  }

  private static void addCluster(MethodTable table, ClusterService cluster) {
    table.unary(
        "cluster/member/list", MemberListRequest.getDefaultInstance(), DISCOVER, cluster::list);
    table.unary("cluster/member/add", MemberAddRequest.getDefaultInstance(), MEMBERS, cluster::add);
    table.unary(
        "cluster/member/remove",
        MemberRemoveRequest.getDefaultInstance(),
        MEMBERS,
        cluster::remove);
    table.unary(
        "cluster/member/promote",
        MemberPromoteRequest.getDefaultInstance(),
        MEMBERS,
        cluster::promote);
    table.unary(
        "cluster/member/update",
        MemberUpdateRequest.getDefaultInstance(),
        MEMBERS,
        cluster::update);
  }

  private static HealthCheckResponse health(boolean isReady) {
    return HealthCheckResponse.newBuilder()
        .setStatus(isReady ? ServingStatus.SERVING : ServingStatus.NOT_SERVING)
        .build();
  }
}
