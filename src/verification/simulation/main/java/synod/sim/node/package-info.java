/**
 * The simulated world: its nodes, with their roles, disks, configuration and network.
 *
 * <p>Internal API: may change in any release.
 */
package synod.sim.node;
