package synod.server;

import synod.model.internal.Principal;
import synod.model.internal.RequestLimits;
import synod.node.NodeApi;
import synod.node.config.NodeConfig;
import synod.server.metrics.ClientTraffic;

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
    ClientTraffic traffic) {

  public static SharedResources create(
      NodeApi nodeApi, EventLoop loop, AuditLog audit, ClientTraffic traffic) {
    NodeConfig config = nodeApi.config();
    MemoryPools pools = MemoryPools.of(loop, config.admission().heap(), nodeApi.monitor().limits());
    Store store =
        new Store(
            config,
            nodeApi.requests().forClients(nodeApi.threads().loops(), loop),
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
        traffic);
  }

  /** The memory for large responses. */
  public MemoryBudget answers() {
    return pools.responses();
  }

  /** The limits on the size of a request. */
  public RequestLimits limits() {
    return nodeApi.config().admission().requests();
  }
}
