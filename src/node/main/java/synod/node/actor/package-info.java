/** The proposer, acceptor, learner and gateway actors, and the chaos scheduler that stops them. */
package synod.node.actor;
