/**
 * The peer transport: the peer port, and the channels that carry all messages needed to serve
 * requests.
 *
 * <p>Internal API: may change in any release.
 */
package synod.node.peer.channel;
