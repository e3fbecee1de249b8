/**
 * The peer transport: the peer port, the channels that carry all messages needed to serve requests,
 * and the event loop that serves them.
 *
 * <p>Internal API: may change in any release.
 */
package synod.node.peer.channel;
