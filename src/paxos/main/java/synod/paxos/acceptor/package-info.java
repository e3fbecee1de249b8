/**
 * The acceptor role, which makes promises, accepts values, and decides whether the node may vote
 * with its current disk.
 *
 * <p>Internal API: may change in any release.
 */
@NullMarked
package synod.paxos.acceptor;

import org.jspecify.annotations.NullMarked;
