/**
 * The random faults, and the limits that keep them survivable.
 *
 * <p>Internal API: may change in any release.
 */
package synod.simulation.fault;
