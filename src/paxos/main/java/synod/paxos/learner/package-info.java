/**
 * The learner role, which delivers chosen values in slot order and catches up from logs or
 * snapshots.
 *
 * <p>Internal API: may change in any release.
 */
package synod.paxos.learner;
