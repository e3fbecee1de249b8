/**
 * The proposer: elections, both phases of Paxos, and the confirmation of reads.
 *
 * <p>Internal API: may change in any release.
 */
@NullMarked
package synod.paxos.proposer;

import org.jspecify.annotations.NullMarked;
