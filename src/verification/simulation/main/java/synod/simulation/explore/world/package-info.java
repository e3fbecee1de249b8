/**
 * The small clusters that the model checker explores, with their states and transitions.
 *
 * <p>Internal API: may change in any release.
 */
package synod.simulation.explore.world;
