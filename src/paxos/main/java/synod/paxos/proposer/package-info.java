/**
 * The proposer: elections, both phases of Paxos, and the confirmation of reads.
 *
 * <p>Internal API: may change in any release.
 */
package synod.paxos.proposer;
