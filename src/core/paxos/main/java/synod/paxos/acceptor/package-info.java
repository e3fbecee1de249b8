/**
 * The extensions of the paper's {@link synod.paxos.simple.Acceptor}: its log, trimming, epochs and
 * flow control. {@link synod.paxos.acceptor.GatedAcceptor} combines them.
 *
 * <p>Internal API: may change in any release.
 */
package synod.paxos.acceptor;
