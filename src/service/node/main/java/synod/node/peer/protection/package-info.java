/**
 * Protects a node from unauthenticated clients who connect to Akka's port, and from sockets that
 * stall.
 *
 * <p>Internal API: may change in any release.
 */
package synod.node.peer.protection;
