/**
 * Multi-Paxos, as in Lamport's "Paxos Made Simple". This package holds what all roles share:
 * ballots, quorums, messages and effects. The paper's algorithm is in {@link synod.paxos.simple},
 * and the other subpackages extend it. Each role is a deterministic state machine: it takes a
 * message and the time, and returns effects for its caller to carry out.
 *
 * <p>Internal API: may change in any release.
 */
package synod.paxos;
