/**
 * The extensions of the paper's {@link synod.paxos.simple.Phase1} and {@link
 * synod.paxos.simple.Phase2}: elections, batches, timeouts and the confirmation of reads. {@link
 * synod.paxos.proposer.Proposer} combines them.
 *
 * <p>Internal API: may change in any release.
 */
package synod.paxos.proposer;
