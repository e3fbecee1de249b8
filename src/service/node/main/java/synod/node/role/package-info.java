/**
 * The proposer, acceptor, learner and gateway actors, and the chaos scheduler that stops them.
 *
 * <p>Internal API: may change in any release.
 */
package synod.node.role;
