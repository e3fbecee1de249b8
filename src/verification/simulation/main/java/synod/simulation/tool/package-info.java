/**
 * The command that runs many schedules, and shrinks a failed one.
 *
 * <p>Internal API: may change in any release.
 */
package synod.simulation.tool;
