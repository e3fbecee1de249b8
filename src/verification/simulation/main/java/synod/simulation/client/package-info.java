/**
 * The simulated clients and their workloads.
 *
 * <p>Internal API: may change in any release.
 */
package synod.simulation.client;
