package synod.server;

import io.vertx.core.http.HttpServerRequest;
import java.util.function.Consumer;
import synod.model.internal.RequestLimits;
import synod.node.service.ClientGateway;
import synod.node.service.NodeServices;
import synod.server.metrics.ClientTraffic;

/**
 * The resources that a node's client APIs share, so that an additional API needs no additional
 * memory.
 *
 * @param loop the thread that serves all connections
 * @param authenticator identifies the sender of a request
 * @param requests the memory for requests
 * @param answers the memory for large responses
 * @param reader reads responses from views
 * @param watches the memory that open watches retain
 * @param traffic counts requests and watches
 * @param http handles an HTTP/1.1 request from another port as if it had arrived on the node's HTTP
 *     port
 * @param monitoring like {@code http}, but serves only metrics and health probes, without
 *     authentication
 */
public record SharedResources(
    NodeServices services,
    EventLoop loop,
    ClientGateway gateway,
    Authenticator authenticator,
    RequestMemory requests,
    MemoryBudget answers,
    ViewReader reader,
    RequestMemory watches,
    ClientTraffic traffic,
    Consumer<HttpServerRequest> http,
    Consumer<HttpServerRequest> monitoring) {
  /** The limits on the size of a request. */
  public RequestLimits limits() {
    return services.config().admission().requests();
  }
}
