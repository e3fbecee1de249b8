package synod.server;

import synod.model.internal.Principal;
import synod.model.internal.RequestLimits;
import synod.node.config.HeapBudget;
import synod.node.config.NodeConfig;
import synod.node.runtime.ReaderThreads;
import synod.node.service.ClientGateway;
import synod.node.service.LocalGateway;
import synod.node.service.NodeServices;
import synod.server.metrics.ClientTraffic;

/**
 * The resources that a node's client APIs share, so that an additional API needs no additional
 * memory.
 *
 * @param loop the thread that serves all connections
 * @param authenticator identifies the sender of a request
 * @param origins decides which web pages may send requests
 * @param requests the memory for requests
 * @param parsers parses large and compressed requests
 * @param answers the memory for large responses
 * @param reader reads responses from views
 * @param watches the memory that open watches retain
 * @param readiness checks whether the node serves linearizable requests
 * @param traffic counts requests and watches
 */
public record SharedResources(
    NodeServices services,
    EventLoop loop,
    ClientGateway gateway,
    Authenticator authenticator,
    Origins origins,
    RequestMemory requests,
    ParserQueue parsers,
    MemoryBudget answers,
    ViewReader reader,
    RequestMemory watches,
    Readiness readiness,
    ClientTraffic traffic) {

  public static SharedResources create(
      NodeServices services, EventLoop loop, AuditLog audit, ClientTraffic traffic) {
    NodeConfig config = services.config();
    MemoryBudget answers = new MemoryBudget(loop, config.budget(HeapBudget.RESPONSES));
    ClientGateway gateway = new ClientGateway(new LocalGateway(services, loop), services.status());
    ReaderThreads threads = ReaderThreads.of(services.system());
    return new SharedResources(
        services,
        loop,
        gateway,
        new Authenticator(services, gateway, loop::next, audit),
        new Origins(config, services.members()),
        new RequestMemory(config.budget(HeapBudget.REQUESTS)),
        new ParserQueue(loop::next, threads.longReads()),
        answers,
        new ViewReader(
            loop, services.views(), threads, answers, config.budget(HeapBudget.KEY_INDEX_COPY)),
        new RequestMemory(config.budget(HeapBudget.WATCHES)),
        new Readiness(
            services.status(),
            (read, timeout) -> gateway.submit(Principal.NODE, read, null, timeout),
            System::nanoTime),
        traffic);
  }

  /** The limits on the size of a request. */
  public RequestLimits limits() {
    return services.config().admission().requests();
  }
}
