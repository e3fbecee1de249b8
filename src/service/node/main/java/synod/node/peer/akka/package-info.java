/**
 * Carries small Paxos messages through Akka's remoting, and finds their receivers through Akka's
 * cluster.
 *
 * <p>Internal API: may change in any release.
 */
package synod.node.peer.akka;
