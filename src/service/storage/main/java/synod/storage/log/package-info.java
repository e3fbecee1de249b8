/**
 * A node's log: the acceptor's promises and votes, and the values that the learner knows to be
 * chosen.
 *
 * <p>Internal API: may change in any release.
 */
package synod.storage.log;
