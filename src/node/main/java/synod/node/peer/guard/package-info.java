/**
 * Protects a node from what strangers send to Akka's port if there is no TLS.
 *
 * <p>Internal API: may change in any release.
 */
package synod.node.peer.guard;
