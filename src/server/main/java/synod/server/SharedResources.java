package synod.server;

import io.vertx.core.http.HttpServerRequest;
import java.util.function.Consumer;
import synod.node.service.ClientGateway;
import synod.node.service.NodeServices;

/**
 * The resources that a node's interfaces for clients have in common, so that another interface
 * takes no more memory.
 *
 * @param loop the thread that serves all connections
 * @param callers finds out who sends a request
 * @param requests for the bytes of requests
 * @param answers for large answers
 * @param http answers a request of HTTP/1.1 that came to another port, as if it had come to the
 *     node's own for HTTP
 * @param monitoring like {@code http}, but serves only metrics and health probes, to anyone
 */
public record SharedResources(
    NodeServices services,
    EventLoop loop,
    ClientGateway gateway,
    Authenticator callers,
    RequestMemory requests,
    MemoryBudget answers,
    Consumer<HttpServerRequest> http,
    Consumer<HttpServerRequest> monitoring) {}
