/**
 * Protection against a disk that has been set back to an older copy, which "Paxos Made Simple"
 * excludes. An acceptor attaches {@link synod.paxos.rollback.ReplyConditions} to its replies, and a
 * proposer's {@link synod.paxos.rollback.Tally} counts a reply only if they hold.
 *
 * <p>Internal API: may change in any release.
 */
package synod.paxos.rollback;
