/**
 * The server that accepts all client connections, on the clients' event loop. It speaks HTTP/1.1
 * and HTTP/2 through Netty's codecs, and limits the connections, the memory and the time that
 * clients can use. It knows no API: each request reaches a {@link synod.net.Dispatcher} as an
 * {@link synod.net.Exchange}.
 *
 * <p>All APIs enforce the limits with the same classes:
 *
 * <ul>
 *   <li>{@code Exchange} holds the request's head and its sender.
 *   <li>{@code RequestBody} buffers the body, and measures the sender's pace.
 *   <li>{@code Response} writes the response, and measures the reader's pace.
 *   <li>{@code RequestScope} holds the request's memory until its work is done, and limits its
 *       waits for memory.
 *   <li>{@code RequestPipeline} parses and checks an etcd request or a batch, reserves its memory,
 *       and executes it.
 *   <li>{@code StallDetector} decides which stalled client loses its exchange.
 * </ul>
 *
 * <p>Internal API: may change in any release.
 */
@NullMarked
package synod.net;

import org.jspecify.annotations.NullMarked;
