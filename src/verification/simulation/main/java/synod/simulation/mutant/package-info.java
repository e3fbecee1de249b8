/**
 * Deliberately injected bugs, which the simulator must detect.
 *
 * <p>Internal API: may change in any release.
 */
package synod.simulation.mutant;
