/**
 * The simulation of complete nodes, with their real actors, supervisors and timers.
 *
 * <p>Internal API: may change in any release.
 */
package synod.simulation.actors;
