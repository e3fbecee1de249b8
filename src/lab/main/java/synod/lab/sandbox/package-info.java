/**
 * A cluster in memory whose acceptors and proposers are the production cores, and in which one rule
 * of Paxos can be broken, to show what the rule is for.
 */
package synod.lab.sandbox;
