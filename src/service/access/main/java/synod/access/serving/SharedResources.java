package synod.access.serving;

import java.util.function.LongSupplier;
import synod.access.Store;
import synod.access.log.AuditLog;
import synod.access.loop.ClientSurge;
import synod.access.loop.EventLoop;
import synod.access.memory.MemoryBudget;
import synod.access.memory.MemoryPools;
import synod.access.memory.ParserQueue;
import synod.access.metrics.ClientTraffic;
import synod.access.users.Authenticator;
import synod.access.users.CorsPolicy;
import synod.model.internal.Principal;
import synod.model.internal.RequestLimits;
import synod.node.NodeApi;
import synod.node.config.NodeConfig;
import synod.node.health.Limit;

/**
 * The resources that a node's client APIs share, so that an additional API needs no additional
 * memory.
 *
 * @param nodeApi only for the administration and the wiring, whose modules can see the node
 * @param loop the thread that serves all connections
 * @param node what an API may know about this node
 * @param store reads, writes and watches the keys
 * @param authenticator identifies the sender of a request
 * @param cors decides which web pages may send requests
 * @param pools the memory of the clients
 * @param parsers parses large and compressed requests
 * @param readiness checks whether the node serves linearizable requests
 * @param traffic counts requests and watches
 * @param surge says whether clients arrive faster than the node can serve them
 */
public record SharedResources(
    NodeApi nodeApi,
    EventLoop loop,
    ServingNode node,
    Store store,
    Authenticator authenticator,
    CorsPolicy cors,
    MemoryPools pools,
    ParserQueue parsers,
    Readiness readiness,
    ClientTraffic traffic,
    ClientSurge surge) {

  public static SharedResources create(
      NodeApi nodeApi, EventLoop loop, AuditLog audit, ClientTraffic traffic) {
    NodeConfig config = nodeApi.config();
    MemoryPools pools = MemoryPools.of(loop, config.admission().heap(), nodeApi.monitor().limits());
    ClientSurge surge = new ClientSurge(loop);
    Store store =
        new Store(
            config,
            nodeApi.requests().forClients(nodeApi.threads().loops(), loop, surge::gather),
            nodeApi.views(),
            nodeApi.monitor(),
            nodeApi.threads().readers(),
            loop,
            pools.responses());
    return new SharedResources(
        nodeApi,
        loop,
        new ServingNode(nodeApi),
        store,
        new Authenticator(nodeApi, store, loop::next, audit),
        new CorsPolicy(config, nodeApi.monitor()::members),
        pools,
        new ParserQueue(loop::next, nodeApi.threads().readers().longReads()),
        new Readiness(
            nodeApi.monitor(),
            (read, timeout) -> store.ask(Principal.NODE, read, timeout),
            System::nanoTime),
        traffic,
        surge);
  }

  /** The memory for large responses. */
  public MemoryBudget answers() {
    return pools.responses();
  }

  /** Reports the pending lease renewals in the metrics, which may read them on any thread. */
  public void trackRenewals(LongSupplier pending, long max) {
    pools.limits().track(Limit.RENEWALS, pending, max);
  }

  /** Like {@link #trackRenewals}, for the watches that wait for the end of a {@link #surge}. */
  public void trackDeferredWatches(LongSupplier waiting) {
    pools.limits().trackWaiting(Limit.REPLAY, waiting);
  }

  /** The limits on the size of a request. */
  public RequestLimits limits() {
    return nodeApi.config().admission().requests();
  }
}
