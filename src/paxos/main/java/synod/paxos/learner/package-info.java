/**
 * The learner role, which delivers chosen values in slot order and catches up from logs or
 * snapshots.
 *
 * <p>Internal API: may change in any release.
 */
@NullMarked
package synod.paxos.learner;

import org.jspecify.annotations.NullMarked;
