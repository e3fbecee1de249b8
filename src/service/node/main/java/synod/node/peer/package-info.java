/**
 * Connects a node's actors to other nodes: the transport over the peer channel, the choice between
 * that channel and Akka, and the relay of the live view.
 *
 * <p>Internal API: may change in any release.
 */
package synod.node.peer;
