package synod.api.etcd;

import static synod.access.users.Requirement.READ_KEYS;
import static synod.access.users.Requirement.WATCH;
import static synod.access.users.Requirement.WRITE_KEYS;

import java.time.Duration;
import java.util.List;
import java.util.function.Function;
import synod.access.serving.SharedResources;
import synod.api.etcd.kv.KvService;
import synod.api.etcd.kv.LeaseService;
import synod.api.etcd.kv.MemberIds;
import synod.api.etcd.kv.ViewResponses;
import synod.api.etcd.lock.ElectionService;
import synod.api.etcd.lock.LockService;
import synod.api.etcd.rpc.CallHandler;
import synod.api.etcd.rpc.Method;
import synod.api.etcd.rpc.MethodTable;
import synod.api.etcd.rpc.RpcResponder;
import synod.api.etcd.watch.ReplicaChanges;
import synod.api.etcd.watch.ServerWatchStream;
import synod.api.etcd.watch.WatchDispatcher;
import synod.etcd.messages.CampaignRequest;
import synod.etcd.messages.DeleteRangeRequest;
import synod.etcd.messages.LeaderRequest;
import synod.etcd.messages.LeaseGrantRequest;
import synod.etcd.messages.LeaseKeepAliveRequest;
import synod.etcd.messages.LeaseLeasesRequest;
import synod.etcd.messages.LeaseRevokeRequest;
import synod.etcd.messages.LeaseTimeToLiveRequest;
import synod.etcd.messages.LockRequest;
import synod.etcd.messages.ProclaimRequest;
import synod.etcd.messages.PutRequest;
import synod.etcd.messages.RangeRequest;
import synod.etcd.messages.ResignRequest;
import synod.etcd.messages.TxnRequest;
import synod.etcd.messages.UnlockRequest;
import synod.etcd.messages.WatchRequest;
import synod.etcd.messages.WatchResponse;

/** Lists the RPC methods of the store, each with its permission and its handler. */
public final class Methods {
  private Methods() {}

  /**
   * @param progressInterval the interval between progress notifications on an idle watch
   */
  public static MethodTable create(
      SharedResources resources,
      KvService keys,
      ViewResponses views,
      MemberIds ids,
      Duration progressInterval) {
    WatchDispatcher dispatcher =
        new WatchDispatcher(
            new ReplicaChanges(resources),
            resources.pools().open(),
            resources.traffic().watches(),
            progressInterval);
    resources.trackDeferredWatches(dispatcher::deferred);
    LeaseService leases = new LeaseService(resources, keys, views, ids);
    Function<RpcResponder<WatchResponse>, CallHandler<WatchRequest>> watching =
        answers ->
            new ServerWatchStream(
                dispatcher, resources.answers(), ids::header, resources.store()::users, answers);

    MethodTable table = new MethodTable();
    addKeys(table, keys);
    table.streaming("watch", WatchRequest.getDefaultInstance(), WATCH, watching);
    addLeases(table, leases);
    addLocks(table, new LockService(keys, leases, watching));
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
    // etcd's JSON API has a second path for these methods, and etcd3gw revokes leases through it.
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
}
