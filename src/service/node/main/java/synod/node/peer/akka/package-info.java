/**
 * Carries small Paxos messages through Akka's remoting, and finds their receivers through Akka's
 * cluster. Other packages use only {@link synod.node.peer.akka.AkkaTransport}. Two more classes are
 * public, because Akka creates them by their names in {@code actor-system.conf}.
 *
 * <p>Internal API: may change in any release.
 */
package synod.node.peer.akka;
