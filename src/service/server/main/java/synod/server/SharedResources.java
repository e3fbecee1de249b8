package synod.server;

import synod.model.internal.Principal;
import synod.model.internal.RequestLimits;
import synod.node.NodeApi;
import synod.node.config.HeapBudget;
import synod.node.config.NodeConfig;
import synod.node.health.NotReadyReasons;
import synod.node.request.RequestService;
import synod.node.runtime.ReaderThreads;
import synod.node.state.AuthState;
import synod.paxos.Role;
import synod.server.metrics.ClientTraffic;

/**
 * The resources that a node's client APIs share, so that an additional API needs no additional
 * memory.
 *
 * @param loop the thread that serves all connections
 * @param requests the node's request service, whose outcomes complete on the loop
 * @param authenticator identifies the sender of a request
 * @param cors decides which web pages may send requests
 * @param pools the memory of the clients
 * @param parsers parses large and compressed requests
 * @param streamer reads responses from views
 * @param readiness checks whether the node serves linearizable requests
 * @param traffic counts requests and watches
 */
public record SharedResources(
    NodeApi nodeApi,
    EventLoop loop,
    RequestService requests,
    Authenticator authenticator,
    CorsPolicy cors,
    MemoryPools pools,
    ParserQueue parsers,
    ResponseStreamer streamer,
    Readiness readiness,
    ClientTraffic traffic) {

  public static SharedResources create(
      NodeApi nodeApi, EventLoop loop, AuditLog audit, ClientTraffic traffic) {
    NodeConfig config = nodeApi.config();
    MemoryPools pools = MemoryPools.of(loop, config.admission().heap(), nodeApi.monitor().limits());
    RequestService requests = nodeApi.requests().forClients(nodeApi.threads().loops(), loop);
    ReaderThreads threads = nodeApi.threads().readers();
    return new SharedResources(
        nodeApi,
        loop,
        requests,
        new Authenticator(nodeApi, requests, loop::next, audit),
        new CorsPolicy(config, nodeApi.monitor()::members),
        pools,
        new ParserQueue(loop::next, threads.longReads()),
        new ResponseStreamer(
            loop,
            nodeApi.views(),
            requests::whyNotServing,
            threads,
            pools.responses(),
            config.budget(HeapBudget.KEY_INDEX_COPY)),
        new Readiness(
            nodeApi.monitor(),
            (read, timeout) -> requests.submit(Principal.NODE, read, null, timeout),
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

  /** Returns the error for a client whose request this node cannot serve or cannot authorize. */
  public String refusal() {
    String refusal =
        requests()
            .whyNotServing()
            .orElseGet(() -> NotReadyReasons.refusal(nodeApi().monitor().summary()));
    AuthState users = nodeApi.monitor().access();
    return nodeApi.config().has(Role.GATEWAY) && users.isOutdated()
        ? refusal
            + (users.hasMissedChange()
                ? ". This node has missed a change of the users"
                : ". This node cannot confirm its users without a quorum")
            + ", so ask another member, or present a token from this node's"
            + " synod.security.tokens-file or operator-tokens-file (docs/operate/security.md)"
        : refusal;
  }
}
