/**
 * The simulated world: its nodes, with their roles, disks, configuration and network.
 *
 * <p>The simulator has its own copy of three things, so only the simulation of real actors checks
 * their originals:
 *
 * <ul>
 *   <li>The handlers of the acceptor, the proposer and the gateway, each of which passes a message
 *       to its core. The learner's handlers are shared, and only the choice among them is copied.
 *   <li>The start and restart of a role, and the publishing of its facts.
 *   <li>The execution of the membership core's effects.
 * </ul>
 *
 * <p>Internal API: may change in any release.
 */
package synod.simulation.node;
