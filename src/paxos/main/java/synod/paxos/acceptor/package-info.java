/**
 * The acceptor role, which makes promises, accepts values, and decides whether the node may vote
 * with its current disk.
 *
 * <p>Internal API: may change in any release.
 */
package synod.paxos.acceptor;
