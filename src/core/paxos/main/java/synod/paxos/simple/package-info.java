/**
 * The algorithm of Leslie Lamport's "Paxos Made Simple" (2001). These four classes are not a copy
 * for teaching: they make the decisions in every node. Read them in the order of the paper:
 *
 * <ol>
 *   <li>{@link synod.paxos.simple.Phase1}: a proposer asks for promises (§2.2, phase 1a).
 *   <li>{@link synod.paxos.simple.Acceptor}: acceptors promise, and later vote (phases 1b and 2b).
 *   <li>{@link synod.paxos.simple.Phase2}: the proposer, which is now the leader, proposes values
 *       and counts the votes (phase 2a).
 *   <li>{@link synod.paxos.simple.Learner}: learners find out which values are chosen (§2.3).
 * </ol>
 *
 * <p>The code calls a proposal number a <em>ballot</em>, and an instance of the algorithm a
 * <em>slot</em> (§3). A <em>vote</em> is a proposal that an acceptor has accepted, and an {@code
 * Entry} holds its slot, ballot and value. A <em>no-op</em> is the empty value. A <em>quorum</em>
 * is a majority of the acceptors, or any other size for which every quorum of phase 1 overlaps
 * every quorum of phase 2. {@code Invariant.check} stops a node if something happens that the paper
 * proves impossible.
 *
 * <p>The classes only take messages and return messages, and none of them is thread-safe. The other
 * packages send and repeat the messages, write the disk, elect a leader by timeouts (§2.4), and
 * give up a ballot that an acceptor has rejected (§2.2). They fetch missed values from other nodes,
 * instead of having them proposed again (§2.3). They limit the open slots, and change the set of
 * servers at once instead of α slots later (§3).
 *
 * <p>Most of these extensions only withhold a request or a reply. That looks like a lost message
 * here, so it cannot make the algorithm unsafe (§2.1). Trimming and changes of servers do more, and
 * {@code docs/learn/paxos.md} says why they are safe. This package uses only the messages {@code
 * Prepare}, {@code Promise}, {@code Accept}, {@code Accepted}, {@code Rejected} and {@code Chosen}.
 *
 * <p>Internal API: may change in any release.
 */
package synod.paxos.simple;
