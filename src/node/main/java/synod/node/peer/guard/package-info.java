/**
 * Protects a node from strangers who connect to Akka's port.
 *
 * <p>Internal API: may change in any release.
 */
package synod.node.peer.guard;
