/**
 * The invariants that the simulator checks after every step.
 *
 * <p>Internal API: may change in any release.
 */
package synod.simulation.rule;
