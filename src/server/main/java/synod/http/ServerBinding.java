package synod.http;

import java.net.InetSocketAddress;
import synod.server.SharedResources;

/**
 * A running HTTP server.
 *
 * @param localAddress the address on which it listens
 * @param resources the resources that other APIs can share
 */
public record ServerBinding(InetSocketAddress localAddress, SharedResources resources) {}
