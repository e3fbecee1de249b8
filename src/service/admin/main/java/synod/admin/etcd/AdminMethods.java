package synod.admin.etcd;

import static synod.access.users.Requirement.ADMIN;
import static synod.access.users.Requirement.BACKUP;
import static synod.access.users.Requirement.COMPACT;
import static synod.access.users.Requirement.DISCOVER;
import static synod.access.users.Requirement.INSPECT;
import static synod.access.users.Requirement.MEMBERS;
import static synod.access.users.Requirement.NONE;

import synod.access.serving.SharedResources;
import synod.api.etcd.Methods;
import synod.api.etcd.kv.KvService;
import synod.api.etcd.kv.MemberIds;
import synod.api.etcd.kv.ViewResponses;
import synod.api.etcd.rpc.Method;
import synod.api.etcd.rpc.Method.ReservedResponse;
import synod.api.etcd.rpc.MethodTable;
import synod.etcd.messages.AlarmRequest;
import synod.etcd.messages.CompactionRequest;
import synod.etcd.messages.DefragmentRequest;
import synod.etcd.messages.HashKVRequest;
import synod.etcd.messages.HashRequest;
import synod.etcd.messages.HealthCheckRequest;
import synod.etcd.messages.MemberAddRequest;
import synod.etcd.messages.MemberListRequest;
import synod.etcd.messages.MemberPromoteRequest;
import synod.etcd.messages.MemberRemoveRequest;
import synod.etcd.messages.MemberUpdateRequest;
import synod.etcd.messages.MoveLeaderRequest;
import synod.etcd.messages.SnapshotRequest;
import synod.etcd.messages.StatusRequest;

/** Lists the RPC methods of the administration, each with its permission and its handler. */
public final class AdminMethods {
  private AdminMethods() {}

  /** Returns all methods of etcd's API: those of the store, and these. */
  public static MethodTable withStore(SharedResources resources, EtcdOptions options) {
    MemberIds ids = new MemberIds(resources.node());
    ViewResponses views = new ViewResponses(resources.store());
    KvService keys = new KvService(resources, views, ids);
    MethodTable table = Methods.create(resources, keys, views, ids, options.progressInterval());
    addMaintenance(table, new MaintenanceService(resources, keys, views, ids));
    addCluster(table, new ClusterService(resources, ids, options));
    AuthMethods.addTo(table, new AuthService(resources, ids));
    HealthService health = new HealthService(resources);
    table.unary(null, HealthCheckRequest.getDefaultInstance(), NONE, health::check);
    table.streaming(null, HealthCheckRequest.getDefaultInstance(), NONE, health::watch);
    return table;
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
}
