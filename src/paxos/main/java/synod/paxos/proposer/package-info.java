/** The proposer: elections, both phases of Paxos, and the confirmation of reads. */
package synod.paxos.proposer;
