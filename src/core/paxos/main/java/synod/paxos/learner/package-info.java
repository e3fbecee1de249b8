/**
 * The extensions of the paper's {@link synod.paxos.simple.Learner}, which catch up from logs or
 * snapshots. {@link synod.paxos.learner.FetchingLearner} combines them.
 *
 * <p>Internal API: may change in any release.
 */
package synod.paxos.learner;
