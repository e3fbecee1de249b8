/**
 * The simulated clients and operators, and their workloads.
 *
 * <p>Internal API: may change in any release.
 */
package synod.sim.client;
