/**
 * The virtual time, the trace and the random parameters of a run.
 *
 * <p>Internal API: may change in any release.
 */
package synod.simulation.base;
