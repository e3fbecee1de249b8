/**
 * The acceptor: it makes promises, accepts values, and decides whether its disk may vote.
 *
 * <p>Internal API: may change in any release.
 */
package synod.paxos.acceptor;
