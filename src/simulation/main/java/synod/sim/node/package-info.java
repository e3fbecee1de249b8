/**
 * A simulated node, with its roles, disk and network.
 *
 * <p>Internal API: may change in any release.
 */
package synod.sim.node;
