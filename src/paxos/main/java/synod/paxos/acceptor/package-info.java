/**
 * The acceptor: it makes promises, accepts values, and decides whether its disk may vote.
 *
 * <p>Internal API: may change in any release.
 */
@NullMarked
package synod.paxos.acceptor;

import org.jspecify.annotations.NullMarked;
