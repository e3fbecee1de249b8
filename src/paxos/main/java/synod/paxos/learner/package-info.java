/** The learner: it delivers chosen values in slot order, and catches up from logs or snapshots. */
package synod.paxos.learner;
