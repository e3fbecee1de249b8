/**
 * Linearizable reads that need neither a slot nor the leader. {@link synod.paxos.read.QuorumReads}
 * asks the acceptors whether a replica is up to date.
 *
 * <p>Internal API: may change in any release.
 */
package synod.paxos.read;
