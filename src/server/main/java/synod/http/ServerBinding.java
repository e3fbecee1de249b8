package synod.http;

import java.net.InetSocketAddress;
import synod.server.SharedResources;

/**
 * A running HTTP server.
 *
 * @param localAddress the address at which it listens
 * @param resources for further interfaces
 */
public record ServerBinding(InetSocketAddress localAddress, SharedResources resources) {}
