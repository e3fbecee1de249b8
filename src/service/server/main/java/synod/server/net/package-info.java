/**
 * The server that accepts all client connections, on the clients' event loop. It speaks HTTP/1.1
 * and HTTP/2 through Netty's codecs, and limits the connections, the memory and the time that
 * clients can use. It knows no API: each request reaches a {@link synod.server.net.Dispatcher} as
 * an {@link synod.server.net.Exchange}.
 *
 * <p>Internal API: may change in any release.
 */
@NullMarked
package synod.server.net;

import org.jspecify.annotations.NullMarked;
